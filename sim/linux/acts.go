package linux

import (
	"bytes"
	"net"
	"regexp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/sim/cluster/run"
)

// Act is something that a program does, as its traffic and its output show it. Each act is a moment for faults.
type Act struct {
	faults.RequestFault
	Node      string             // that gets the request or the statement, or whose call has timed out
	Key       int16              // of a Kafka request; NoKey for other acts
	Statement *wiretap.Statement // nil for other acts
}

// NoKey is the Key of an act that is no Kafka request.
const NoKey = -1

func newAct(when faults.Moment, kind faults.RequestKind, text string) Act {
	return Act{RequestFault: faults.RequestFault{When: when, Kind: kind, Text: text}, Key: NoKey}
}

// did passes an act to World.OnAct. Faults that wait for the act begin or end in the next sync.
func (n *Node) did(a Act) {
	if n.machine == nil {
		return
	}
	if n.w.OnAct != nil {
		n.w.OnAct(n.machine, a)
	}
	n.machine.sendsWithinGuards(a)
	if n.awaits(a.Kind) {
		n.later(func() { n.reach(a) })
	}
}

func (n *Node) reach(a Act) { run.Reached(n.w.live.Stage(), n.name, a.RequestFault) }

func (n *Node) awaits(kind faults.RequestKind) bool {
	return slices.ContainsFunc(run.Awaited(n.w.live.Stage(), n.name), func(m faults.RequestFault) bool { return m.Kind == kind })
}

// Acknowledged starts the faults that wait for a client to learn that its write succeeded.
func (w *World) Acknowledged() {
	for _, n := range w.nodes {
		if n.machine != nil && n.awaits(faults.Acknowledged) {
			w.later(func() { n.reach(newAct(faults.After, faults.Acknowledged, "")) })
		}
	}
}

// retried counts what a program does while a fault waits until it gives up.
func (n *Node) retried() {
	if n.machine == nil {
		return
	}
	givesUp := n.net.Retried()
	if givesUp {
		n.later(n.net.GiveUp)
	}
}

// endedByItself is called between two events, after the node has left.
func (m *Machine) endedByItself() {
	exit := newAct(faults.After, faults.Exited, "")
	if m.w.OnAct != nil {
		m.w.OnAct(m, exit)
	}
	m.reach(exit)
	m.net.GiveUp()
}

// statementSent is wiretap.Stores.OnStatement.
func (w *World) statementSent(s *wiretap.Statement) {
	if i := slices.IndexFunc(w.nodes, func(n *Node) bool { return n.name == s.Machine }); i >= 0 {
		a := newAct(faults.After, faults.StatementSent, s.Text)
		a.Node, a.Statement = s.Server, s
		w.nodes[i].did(a)
	}
}

// requestActs returns the acts of a Kafka request. Their texts are the name of its API, and then the topic of a Produce request or
// the result of a transaction.
func (l *link) requestActs(when faults.Moment, request kmsg.Request) (list []Act) {
	add := func(detail string) {
		a := newAct(when, faults.NamedRequest, kmsg.NameForKey(request.Key())+detail)
		a.Node, _, _ = net.SplitHostPort(l.kafka.broker)
		a.Key = request.Key()
		list = append(list, a)
	}
	switch req := request.(type) {
	case *kmsg.ProduceRequest:
		for _, t := range req.Topics {
			add(" " + l.n.w.tap.TopicName(t.Topic, t.TopicID))
		}
	case *kmsg.EndTxnRequest:
		add(map[bool]string{true: " commit", false: " abort"}[req.Commit])
	default:
		add("")
	}
	return list
}

// sendsRequest is called before a Kafka request is queued.
func (l *link) sendsRequest(x *wiretap.Exchange[struct{}]) {
	if !x.Silent {
		l.await(kmsg.NameForKey(x.Request.Key()))
	}
	for _, a := range l.requestActs(faults.Before, x.Request) {
		l.n.did(a)
	}
}

// getsResponse is called between two events, before a program gets the response to a Kafka request. A fault may end the node.
func (l *link) getsResponse(x *wiretap.Exchange[struct{}]) {
	l.awaited = l.awaited[min(1, len(l.awaited)):]
	if l.n.awaits(faults.NamedRequest) {
		for _, a := range l.requestActs(faults.After, x.Request) {
			l.n.reach(a)
		}
	}
}

var requestLine = regexp.MustCompile(`^([A-Z]{3,7} /\S*) HTTP/1\.[01]\r?$`)

// methodAndPath returns the method and the path with which some bytes begin, or "".
func methodAndPath(b []byte) string {
	first, _, _ := bytes.Cut(b[:min(len(b), longestLine)], []byte("\n"))
	if m := requestLine.FindSubmatch(first); m != nil {
		return string(m[1])
	}
	return ""
}

// writesCall is called before a program writes to another node than a broker.
func (l *link) writesCall(b []byte) {
	if l.wire.Callee == "" || len(l.awaited) > 0 && l.awaited[0].written {
		return
	}
	l.awaited = append(l.awaited[:0], awaited{l.wire.Callee, l.n.w.Now(), true})
	l.n.retried()
	if request := methodAndPath(b); request != "" {
		a := newAct(faults.Before, faults.NamedRequest, request)
		a.Node = l.wire.Callee
		l.n.did(a)
	}
}

// awaited is a connection that is not open yet, or a request without a response.
type awaited struct {
	name    string // of the node, or of the API of a Kafka request
	since   time.Duration
	written bool // it is a call
}

func (l *link) await(name string) {
	l.awaited = append(l.awaited, awaited{name: name, since: l.n.w.Now()})
}

// A program that closes a connection after so long a wait has timed out. Brokers hold a fetch until they have records.
const leastTimeout, leastFetchTimeout = 200 * time.Millisecond, 10 * time.Second

// closedByProgram notices a timeout.
func (l *link) closedByProgram() {
	if m := l.n.machine; m == nil || m.stopping || len(l.awaited) == 0 {
		return
	}
	oldest, least := l.awaited[0], leastTimeout
	if oldest.name == kmsg.Fetch.Name() || oldest.name == kmsg.ShareFetch.Name() {
		least = leastFetchTimeout
	}
	if l.n.w.Now() >= oldest.since+least {
		a := newAct(faults.After, faults.TimedOut, oldest.name)
		a.Node = l.wire.Callee
		l.n.did(a)
	}
}
