package firstrun

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/client/ask"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

const askerID engine.NodeID = plan.AskerID

// respondsWithin is longer than the timeouts in the requests.
const respondsWithin = 10 * clock.Second

var (
	errSilent     = errors.New("there is no response")
	errClosed     = errors.New("the broker closes the connection")
	errRefused    = errors.New("nothing listens there")
	errUnreadable = errors.New("the response cannot be decoded")
)

// asker is the program of the node that asks. The session acts for it.
type asker struct{}

func (asker) Boot(engine.Host)                                                   {}
func (asker) Stop()                                                              {}
func (asker) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

func (s *session) start() {
	s.w.AddNode(sim.NodeSpec{ID: askerID, Factory: func() engine.Program { return asker{} }})
	s.w.Start(askerID)
	for id := range s.w.Plan.Brokers {
		s.w.Start(engine.NodeID(id + 1))
	}
	s.links = xslices.Map(s.w.Plan.Hosts(), func(id int32) *link { return &link{w: s.w, node: id} })
	s.via = s.links[0]
}

// link is the connection to one broker. Unlike a client, it hides no error by a retry. It implements engine.ConnHandler.
type link struct {
	w      *world.Cluster
	node   int32
	conn   engine.ConnID // 0: there is none
	opened bool
	done   bool // the latest request has its response, or its connection has ended
	frame  []byte
}

func (l *link) String() string { return plan.BrokerAddr(l.w.Plan.Engine, l.node) }

func (l *link) Opened(engine.ConnID) { l.opened = true }

func (l *link) Frame(_ engine.ConnID, b *engine.Buf) {
	l.frame, l.done = append([]byte{}, b.B...), true
	l.w.Host(askerID).Release(b)
}

func (l *link) Closed(c engine.ConnID, _ error) {
	if c == l.conn {
		l.conn, l.done = 0, true
	}
}

// exchange sends a request in its version, and runs the simulation until the response.
func (l *link) exchange(req kmsg.Request, limit clock.Duration) (kmsg.Response, error) {
	unanswered := !l.done
	l.done, l.frame = false, nil
	l.w.Call(askerID, func(h engine.Host) {
		if l.conn != 0 && unanswered {
			h.Close(l.conn)
			l.conn = 0
		}
		if l.conn == 0 {
			l.conn, l.opened = h.Dial(l.String(), l), false
		}
		b := h.Buf(0)
		b.B = wire.AppendRequest(b.B, req, 1, new("trial"))
		h.Send(l.conn, b)
	})
	for end := l.w.Now().Add(limit); !l.done && l.w.Now() < end && l.w.Violation() == nil; {
		l.w.RunUntil(l.w.Now().Add(clock.Millisecond / 2))
	}
	switch {
	case !l.opened:
		return nil, errRefused
	case !l.done:
		return nil, errSilent
	case l.frame == nil:
		return nil, errClosed
	}
	resp := req.ResponseKind()
	_, err := wire.ParseResponse(l.frame, resp)
	if err != nil {
		return nil, errUnreadable
	}
	return resp, nil
}

// newestUsed limits the requests whose later versions are for brokers, or have another form than the first run writes.
var newestUsed = ask.Versions{kmsg.AddPartitionsToTxn: 3, kmsg.EndTxn: 4, kmsg.OffsetFetch: 9, kmsg.OffsetCommit: 9, kmsg.TxnOffsetCommit: 4}

// send implements ask.Sender.
func (s *session) send(broker int32, req kmsg.Request) (kmsg.Response, error) {
	key, l := kmsg.Key(req.Key()), cmp.Or(s.byID[broker], s.via)
	if err := s.ended(); err != nil {
		return nil, err
	}
	s.sent = key
	req.SetVersion(min(s.Versions[key], cmp.Or(newestUsed[key], req.MaxVersion())))
	if !s.Versions.Has(key, 0) || req.GetVersion() < s.Oldest[key] {
		return nil, client.ErrNoVersion
	}
	resp, err := l.exchange(req, s.requestTimeout())
	if err == errUnreadable || err == errClosed {
		resp, err = s.sendOlder(l, req, err)
	}
	switch r := resp.(type) {
	case *kmsg.MetadataResponse:
		for _, b := range r.Brokers {
			s.advertised(b.NodeID, b.Host, b.Port)
		}
	case *kmsg.FindCoordinatorResponse:
		c := ask.Coordinator(r)
		s.coordinator = c.NodeID
		if c.ErrorCode == 0 && c.Host != "" {
			s.advertised(c.NodeID, c.Host, c.Port)
		}
	}
	return resp, cmp.Or(s.fatal, err)
}

// sendOlder looks for an older version of a request that works. Plans use that one if the newer one then fails again.
func (s *session) sendOlder(l *link, req kmsg.Request, failure error) (kmsg.Response, error) {
	key, newest := kmsg.Key(req.Key()), req.GetVersion()
	for v := newest - 1; v >= max(s.Oldest[key], ask.ForRecords[key]); v-- {
		req.SetVersion(v)
		resp, err := l.exchange(req, respondsWithin)
		if err == errUnreadable || err == errClosed {
			continue
		} else if err != nil {
			break
		}
		req.SetVersion(newest)
		_, err = l.exchange(req, respondsWithin)
		if err == failure {
			s.Versions[key] = v
			feature, why := fmt.Sprintf("%s above v%d", key.Name(), v), fmt.Sprintf("v%d is announced, but %v", newest, failure)
			s.lack(feature, why)
			s.noteBroken(fmt.Sprintf("%s-above-v%d", key.Name(), v), feature, why)
		}
		return resp, nil
	}
	return nil, failure
}

// advertised notes the address of a broker in a response.
func (s *session) advertised(id int32, host string, port int32) {
	addr := fmt.Sprint(host, ":", port)
	own, _ := plan.Ports(s.w.Plan.Engine)
	i := slices.IndexFunc(s.links, func(l *link) bool { return l.node == plan.BrokerAt(s.w.Plan, host) })
	switch {
	case i < 0:
		s.fatal = fmt.Errorf("%s of %s advertises broker %d at %q, which clients cannot reach. Each node must advertise {{.Host}}:{{.Port}}, such as %v, or its own IP address",
			s.sent.Name(), plan.NodeName(s.via.node), id, addr, s.via)
	case port != int32(own):
		s.fatal = fmt.Errorf("%s of %s advertises broker %d at %q, but {{.Port}} is %d. If the broker needs that port, write port: %d below node",
			s.sent.Name(), plan.NodeName(s.via.node), id, addr, own, port)
	case id < 0:
		s.fatal = fmt.Errorf("%s has the broker id %d, which clients take for no broker; give it {{.ID}}", host, id)
	default:
		s.byID[id] = s.links[i]
	}
}
