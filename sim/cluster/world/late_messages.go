package world

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim"
	"trial/sim/cluster/plan"
)

var (
	_ faults.Changer   = Target{}
	_ faults.Abandoner = (*capturedMessages)(nil)
)

// messageClass finds the requests or the responses of a class.
type messageClass struct {
	key int16
	// memberKeys replace key for the requests of clients, unless they are nil.
	memberKeys []int16
	answer     bool
	fetch      func(frame []byte) bool // nil, or which fetch requests belong to the class
	// pending are the requests whose responses belong to the class.
	pending map[pendingRequest]bool

	foreign string // the name of a class of another protocol, which has no key
	plan    *plan.Plan
}

type pendingRequest struct {
	client      engine.NodeID
	conn        engine.ConnID
	correlation uint32
}

// newMessageClass returns false if there is no class with this name.
func newMessageClass(p *plan.Plan, name string) (*messageClass, bool) {
	c := &messageClass{key: -1, plan: p}
	name, c.answer = strings.CutSuffix(name, "-answer")
	switch name {
	case plan.ZooKeeperWriteClass, plan.PeerClass, plan.CallClass, plan.StoreWriteClass:
		c.foreign = name
	case plan.HeartbeatClass:
		if !c.answer {
			c.memberKeys = plan.MemberHeartbeats
		}
	case plan.ReplicationClass:
		c.key, c.fetch = int16(kmsg.Fetch), isReplicaFetch
	case plan.QuorumFetchClass:
		c.key, c.fetch = int16(kmsg.Fetch), func(frame []byte) bool { return !isReplicaFetch(frame) }
	}
	for _, h := range plan.RequestClasses {
		if h.Name == name {
			c.key = h.Key
		}
	}
	if c.answer {
		c.pending = map[pendingRequest]bool{}
	}
	return c, c.key >= 0 || c.foreign != ""
}

// hasKey reports whether the class has the requests of a node with this API key.
func (c *messageClass) hasKey(from engine.NodeID, key int16) bool {
	if c.memberKeys != nil && from >= FirstClientID {
		return slices.Contains(c.memberKeys, key)
	}
	return key == c.key
}

// has reports whether a frame belongs to the class. It must be called for every frame.
func (c *messageClass) has(f *sim.Frame) bool {
	if ofService(f.From, f.To) {
		return f.Response == c.answer && c.hasCall(f.From, f.To, f.Data)
	}
	if c.foreign != "" {
		return c.hasForeign(f)
	}
	if f.Response {
		if len(c.pending) == 0 || len(f.Data) < 4 {
			return false
		}
		return c.answers(pendingRequest{f.To, f.Conn, binary.BigEndian.Uint32(f.Data)})
	}
	if len(f.Data) < 8 || !c.hasKey(f.From, int16(binary.BigEndian.Uint16(f.Data))) || c.fetch != nil && (f.From >= FirstClientID || !c.fetch(f.Data)) {
		return false
	}
	if c.answer {
		c.pending[pendingRequest{f.From, f.Conn, binary.BigEndian.Uint32(f.Data[4:])}] = true
	}
	return !c.answer
}

// answers reports whether a request of the class waits for its response, and forgets it.
func (c *messageClass) answers(p pendingRequest) bool {
	found := c.pending[p]
	delete(c.pending, p)
	return found
}

// capturedMessages are messages that a fault keeps in flight.
type capturedMessages struct {
	t        Target
	class    string
	capture  sim.Capture
	watch    *sim.Capture // waits for the retry after Abandon, and captures nothing
	n        int
	from     engine.NodeID // sender of the first one, if there is one
	brokers  bool          // both ends of the first one are brokers
	counted  bool          // in Cluster.capturing
	released bool
}

// Capture implements faults.Changer.
func (t Target) Capture(nodes []string, class string, first func(from, to string)) (faults.Captured, bool) {
	c, ok := newMessageClass(t.Plan, class)
	if !ok {
		return nil, false
	}
	ids := xslices.Map(nodes, t.NodeID)
	m := &capturedMessages{t: t, class: class}
	m.capture = t.CaptureFrames(func(f sim.Frame) bool {
		if !c.has(&f) || !slices.Contains(ids, f.From) || IsHarness(f.To) {
			return false
		}
		if m.n++; m.n == 1 {
			from, to := f.From, f.To
			t.Soon(func() { m.begin(from, to, first) })
		}
		return true
	})
	return m, true
}

// begin is called after the event that sent the first message.
func (m *capturedMessages) begin(from, to engine.NodeID, first func(from, to string)) {
	if m.released {
		return
	}
	m.from, m.brokers = from, from < FirstClientID && to < FirstClientID
	if first != nil {
		first(m.t.NodeName(from), m.t.NodeName(to))
	}
	if m.released {
		return
	}
	m.counted = true
	if m.brokers {
		m.t.capturing++
	}
	e := m.t.FaultLog.event(noteKinds["slow"], from, 0, "sent a message ("+m.class+") to "+m.t.NodeName(to)+" that arrived late")
	e.Late = true
	m.t.FaultLog.Emit(e)
}

// Seal implements faults.Captured.
func (m *capturedMessages) Seal() { m.capture.Seal() }

// Abandon implements faults.Abandoner.
func (m *capturedMessages) Abandon(retried func()) (why string) {
	c, _ := newMessageClass(m.t.Plan, m.class)
	if c.answer {
		return "only requests are sent again"
	}
	if !m.capture.Abandon() {
		return "its connection has ended"
	}
	seen := false
	watch := m.t.CaptureFrames(func(f sim.Frame) bool {
		if !seen && f.From == m.from && c.has(&f) {
			seen = true
			m.t.Soon(retried)
		}
		return false
	})
	m.watch = &watch
	return ""
}

// Release implements faults.Captured.
func (m *capturedMessages) Release(after faults.ChangeKind) int {
	if m.released {
		return 0
	}
	m.released = true
	m.capture.Release()
	if m.watch != nil {
		m.watch.Release()
	}
	if m.counted {
		if m.brokers {
			m.t.capturing--
		}
		m.t.FaultLog.Note(m.from, 0, "recovered")
	}
	if after != "" {
		m.t.Probe(plan.LateProbe(m.class, after))
	}
	return m.n
}
