// Package audit decodes the frames between clients and brokers of a simulated cluster, and tells the checker of
// access (checks/access) what each response shows: who was authenticated, what was allowed or denied, and who was throttled.
// It works for any client, because it reads only frames.
//
// # Invariants
//
//   - it does not change a run
//   - the permissions of each API follow Kafka's documentation, and share no code with the engine
//
// Not here: the rules, and requests between nodes.
package audit

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/access"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim"
	"trial/sim/cluster/world"
)

// Audit follows the connections of all clients.
type Audit struct {
	w       *world.Cluster
	checker *access.Checker
	conns   map[connKey]*conn
	pairs   wiretap.Pairs[connKey, *exchange]
	topics  map[[16]byte]string
	clients []Client
}

type connKey struct {
	broker      engine.NodeID
	incarnation engine.Incarnation
	id          engine.ConnID
}

// conn is a connection of a client. A broker processes its requests one at a time.
type conn struct {
	certificate string // empty on the listener with SASL
	session     access.Session
}

// exchange is a request, and later its response.
type exchange struct {
	a *Audit
	access.Request
	client  engine.NodeID
	body    kmsg.Request
	arrived clock.Instant
	now     clock.Instant
}

// New returns an Audit that reports to a checker.
func New(w *world.Cluster, c *access.Checker) *Audit {
	return &Audit{w: w, checker: c, conns: map[connKey]*conn{}, topics: map[[16]byte]string{}}
}

// OnFact processes a fact of a broker or controller.
func (a *Audit) OnFact(node engine.NodeID, inc engine.Incarnation, f engine.Fact) {
	if f, ok := f.(view.PartitionRegistered); ok {
		a.topics[f.ID] = f.Topic
	}
	a.checker.OnFact(node, inc, f)
}

func isBroker(id engine.NodeID) bool { return id < world.FirstClientID }

// OnFrame processes a frame that a node receives.
func (a *Audit) OnFrame(f sim.Frame) {
	if f.Response || isBroker(f.From) || !isBroker(f.To) {
		return
	}
	key := connKey{f.To, a.w.Incarnation(f.To), f.Accepted}
	call, _ := a.pairs.Request(key, f.Data, func(api kmsg.Key) bool { return api != kmsg.ApiVersions })
	if call == nil || call.Silent {
		return
	}
	c := a.conns[key]
	if c == nil {
		c = &conn{certificate: a.w.Certificate(f.To, f.Accepted)}
		a.conns[key] = c
	}
	x, hdr := &exchange{a: a, client: f.From, body: call.Request, arrived: f.At}, call.Header
	if x.API, x.Client = kmsg.NameForKey(hdr.Key), a.w.NodeName(f.From); hdr.ClientID != nil {
		x.ClientID = *hdr.ClientID
	}
	a.checker.Arrived(&x.Request, f.To, forwarded(kmsg.Key(hdr.Key)))
	call.Note = x
}

// OnSend processes a frame that a node has sent.
func (a *Audit) OnSend(f sim.Frame) {
	if !f.Response || isBroker(f.To) {
		return
	}
	key := connKey{f.From, a.w.Incarnation(f.From), f.Accepted}
	if call, _ := a.pairs.Response(key, f.Data); call != nil {
		call.Note.now = f.At
		call.Note.answered(a.conns[key], call.Response)
	}
}

// answered checks a response.
func (x *exchange) answered(c *conn, resp kmsg.Response) {
	checker, certificate, s := x.a.checker, c.certificate, &c.session
	sasl := x.a.w.Plan.Secured() && certificate == ""
	switch x.Principal = s.Principal; {
	case certificate != "":
		x.Principal = "User:" + certificate
	case x.Principal == "":
		x.Principal = "User:ANONYMOUS"
	}
	switch resp := resp.(type) {
	case *kmsg.SASLHandshakeResponse:
		if resp.ErrorCode == 0 {
			s.Begin(x.body.(*kmsg.SASLHandshakeRequest).Mechanism)
		}
	case *kmsg.SASLAuthenticateResponse:
		if resp.ErrorCode == 0 || resp.ErrorCode == authenticationFailed {
			checker.Step(s, &x.Request, x.now, string(x.body.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes), string(resp.SASLAuthBytes), resp.ErrorCode == 0)
		}
		if resp.ErrorCode != 0 {
			x.deny(resp.ErrorCode)
		}
	default:
		if sasl {
			checker.Served(s, &x.Request, x.arrived, x.now)
		}
		if ms := throttleTime(resp); ms > 0 {
			x.throttle(clock.Ms(int64(ms)))
		}
		x.records(resp)
		x.groups(resp)
		x.shares(resp)
		x.transactions(resp)
		x.administration(resp)
		x.changes(resp)
	}
}

func throttleTime(resp kmsg.Response) (ms int32) {
	if t, ok := resp.(kmsg.ThrottleResponse); ok {
		ms, _ = t.Throttle()
	}
	return ms
}

// forwarded reports whether brokers pass an API to the controller.
func forwarded(key kmsg.Key) bool {
	switch key {
	case kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions, kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.IncrementalAlterConfigs,
		kmsg.AlterClientQuotas, kmsg.AlterUserSCRAMCredentials, kmsg.ElectLeaders, kmsg.AlterPartitionAssignments:
		return true
	}
	return false
}
