package world

import (
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim"
	"trial/sim/cluster/plan"
)

var _ faults.MessageWatcher = Target{}

// ForeignMark is the first byte of a frame in another protocol than Kafka's. No Kafka frame of a run begins with it.
const ForeignMark = 0xff

// Request is a request that has left a node.
type Request struct {
	At       clock.Instant
	Class    string // as faults name it
	From     string
	OfClient bool
}

// messageWatch is a trigger that waits for messages.
type messageWatch struct {
	class   *messageClass
	from    engine.NodeID // 0 for any node that is no client
	f       func(from, to string)
	stopped bool
}

// WatchMessages implements faults.MessageWatcher.
func (t Target) WatchMessages(e faults.Event, f func(from, to string)) (stop func()) {
	class, known := newMessageClass(t.Plan, e.Class)
	if !known {
		return func() {}
	}
	m := &messageWatch{class: class, f: f}
	if e.Of != "" {
		m.from = t.NodeID(e.Of)
	}
	t.messageWatches = append(t.messageWatches, m)
	return func() {
		m.stopped = true
		t.messageWatches = slices.DeleteFunc(t.messageWatches, func(x *messageWatch) bool { return x == m })
	}
}

// followMessages passes the frames that leave nodes to triggers, and to onRequest unless it is nil.
func (w *Cluster) followMessages(opt *sim.Options, onRequest func(Request)) {
	if !w.Triggers.on && onRequest == nil {
		return
	}
	next := opt.OnSend
	opt.OnSend = func(f sim.Frame, arrives clock.Instant) {
		if next != nil {
			next(f, arrives)
		}
		if IsHarness(f.From) || IsHarness(f.To) {
			return
		}
		w.notifyMessageWatches(&f)
		if onRequest == nil || f.Response {
			return
		}
		if class := requestClass(w.Plan, &f); class != "" {
			onRequest(Request{w.Now(), class, w.NodeName(f.From), f.From >= FirstClientID})
		}
	}
}

func (w *Cluster) notifyMessageWatches(f *sim.Frame) {
	from, to := f.From, f.To
	for _, m := range w.messageWatches {
		inClass := m.class.has(f)
		if inClass && (m.from == from || m.from == 0 && from < FirstClientID) {
			w.Soon(func() {
				if !m.stopped {
					m.f(w.NodeName(from), w.NodeName(to))
				}
			})
		}
	}
}

// requestClass returns the narrowest class of a request, or "" if it has none.
func requestClass(p *plan.Plan, f *sim.Frame) string {
	switch {
	case ofService(f.From, f.To):
		return ""
	case isForeign(f):
		return foreignClass(p, f)
	case len(f.Data) < 8 || p.Engine.IsEnsemble():
		return ""
	}
	key := int16(binary.BigEndian.Uint16(f.Data))
	if key == int16(kmsg.Fetch) && f.From < FirstClientID {
		if isReplicaFetch(f.Data) {
			return plan.ReplicationClass
		}
		return plan.QuorumFetchClass
	}
	if c := xslices.Find(plan.RequestClasses, func(c *plan.HoldClass) bool { return c.Key == key }); c != nil {
		return c.Name
	}
	return ""
}

func isForeign(f *sim.Frame) bool { return len(f.Data) > 1 && f.Data[0] == ForeignMark }

// zooKeeperWrites are the operations create, delete, setData, multi and create2.
var zooKeeperWrites = [...]uint32{1, 2, 5, 14, 15}

// foreignClass returns the class of a frame with the ForeignMark, or "". A request to ZooKeeper begins with its id and its operation.
func foreignClass(p *plan.Plan, f *sim.Frame) string {
	isServer := func(id engine.NodeID) bool { return id < FirstClientID && (!p.UsesZooKeeper() || p.IsVoter(int32(id))) }
	switch {
	case isServer(f.From) && isServer(f.To):
		return plan.PeerClass
	case p.UsesZooKeeper() && !f.Response && len(f.Data) >= 9 && slices.Contains(zooKeeperWrites[:], binary.BigEndian.Uint32(f.Data[5:])):
		return plan.ZooKeeperWriteClass
	}
	return ""
}

// hasForeign is has for the classes of other protocols.
func (c *messageClass) hasForeign(f *sim.Frame) bool {
	if !isForeign(f) {
		return false
	}
	inClass := foreignClass(c.plan, f) == c.foreign
	switch {
	case c.foreign == plan.PeerClass || !c.answer:
		return inClass && f.Response == c.answer
	case inClass:
		c.pending[pendingRequest{f.From, f.Conn, binary.BigEndian.Uint32(f.Data[1:])}] = true
	case f.Response && len(f.Data) >= 5:
		return c.answers(pendingRequest{f.To, f.Conn, binary.BigEndian.Uint32(f.Data[1:])})
	}
	return false
}
