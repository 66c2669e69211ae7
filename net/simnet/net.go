package simnet

import (
	"fmt"

	"trial/clock"
	"trial/clock/virtual"
	"trial/engine"
)

// Net has all machines and the links between them.
type Net struct {
	tl      *virtual.Timeline
	pool    *engine.Pool
	seed    uint64
	limits  Limits
	climate Climate        // of new links
	draw    *engine.Stream // for choices that belong to no link

	machines []*Machine
	links    [][]*link // by index of sender and receiver; see link
	addrs    map[string]address
	holds    []*hold
	alters   []*alter
	captures []*capture
	pieces   [][]piece // recycled

	lastCapture uint16
	linkChanges int // counts added machines and changed timing profiles

	// OnLinux, if not nil, selects the nodes whose connections have at least Linux's timeouts, at both ends.
	OnLinux func(engine.NodeID) bool
	// OnSend, if not nil, is called for each frame that leaves a machine, with the time of its arrival, or 0 if a
	// fault holds it up.
	OnSend func(e *End, frame []byte, arrives clock.Instant)
}

type address struct {
	m *Machine
	l engine.ListenerID
}

// hold delays matching frames.
type hold struct {
	match func(from, to engine.NodeID, frame []byte) bool
	delay clock.Duration
	until clock.Instant // if not zero, frames wait until this time, and delay is not used
}

// alter changes frames.
type alter struct {
	change func(from, to engine.NodeID, frame []byte)
}

// Spec is the configuration of a machine.
type Spec struct {
	ID        engine.NodeID
	Listeners []string // addresses
	MaxFrame  int      // bytes; 0: no limit
	Budget    Budget
	Host      Host
}

// New returns a network without machines. Every link starts with the given timing profile.
func New(tl *virtual.Timeline, pool *engine.Pool, seed uint64, climate Climate, limits Limits) *Net {
	return &Net{
		tl: tl, pool: pool, seed: seed, limits: limits, climate: climate, addrs: map[string]address{},
		draw: engine.NewStream(seed, "net.reset"),
	}
}

// Diverge changes all random choices from now on: delays, and what a reset cuts off.
func (n *Net) Diverge(salt uint64) {
	n.seed ^= salt
	n.draw.Diverge(salt)
	for _, row := range n.links {
		for _, l := range row {
			if l != nil {
				l.draw.Diverge(salt)
			}
		}
	}
}

// Add adds a machine that is switched on and has no process yet. This is possible at any time.
func (n *Net) Add(s Spec) *Machine {
	m := &Machine{
		net: n, id: s.ID, index: len(n.machines), name: fmt.Sprintf("n%d", s.ID), host: s.Host,
		maxFrame: s.MaxFrame, budget: s.Budget, powered: true,
	}
	for _, addr := range s.Listeners {
		m.AddListener(addr)
	}
	n.machines = append(n.machines, m)
	n.links = append(n.links, nil)
	n.linkChanges++
	return m
}

// link returns the link between two machines. It is created when it is used, because most pairs of machines never
// exchange data.
func (n *Net) link(from, to int) *link {
	if l := n.used(from, to); l != nil {
		return l
	}
	if missing := to + 1 - len(n.links[from]); missing > 0 {
		n.links[from] = append(n.links[from], make([]*link, missing)...)
	}
	l := n.newLink(n.machines[from], n.machines[to])
	n.links[from][to] = l
	return l
}

// used returns the link between two machines, or nil if it is as at the start.
func (n *Net) used(from, to int) *link {
	if to < len(n.links[from]) {
		return n.links[from][to]
	}
	return nil
}

func (n *Net) newLink(from, to *Machine) *link {
	l := &link{from: from, to: to, draw: engine.NewStream(n.seed, fmt.Sprintf("net.link.%d.%d", from.id, to.id))}
	l.setClimate(n.climate)
	return l
}

// Alias lets a second address reach a listener.
func (n *Net) Alias(alias, addr string) {
	target, known := n.addrs[addr]
	if known {
		n.addrs[alias] = target
	}
}

// Dial starts a connection. The end has its first event later.
func (m *Machine) Dial(addr string, at clock.Instant) *End {
	n := m.net
	e := &End{m: m, state: stateDialing}
	m.add(e)
	target, ok := n.addrs[addr]
	if !ok {
		// An end needs a peer. This one is on its own machine and never responds.
		e.connect(&End{m: m, state: stateDead})
		e.fail(engine.ErrBadAddress)
		return e
	}
	e.connect(&End{m: target.m, state: stateOpen, synPending: true, accepted: true, window: 1, Listener: target.l})
	e.out.transmit(packet{kind: packetSYN}, e.out.link.serialize(frameOverhead, at))
	e.out.expireAfter(n.limits.DialTimeout)
	return e
}

// connect connects two ends.
func (e *End) connect(peer *End) {
	n := e.m.net
	e.peer, peer.peer = peer, e
	e.out = pipe{from: e, to: peer, link: n.link(e.m.index, peer.m.index)}
	peer.out = pipe{from: peer, to: e, link: n.link(peer.m.index, e.m.index)}
}

// gather copies the buffers of a frame into one buffer and lists the pieces of the frame. If plain
// is true, the frame has no regions, and the buffer is the complete frame.
func (n *Net) gather(parts []engine.Part) (o outgoing, plain bool) {
	plain = true
	bytes := 0
	for i := range parts {
		if parts[i].Buf != nil {
			bytes += len(parts[i].Buf.B)
		} else if parts[i].Len > 0 {
			plain = false
		}
	}
	o.b = n.pool.Get(bytes)
	if k := len(n.pieces); k > 0 {
		o.pieces = n.pieces[k-1][:0]
		n.pieces = n.pieces[:k-1]
	}
	for i := range parts {
		pc := piece{file: parts[i].File, pos: parts[i].Pos, n: parts[i].Len}
		if b := parts[i].Buf; b != nil {
			pc = piece{n: len(b.B)}
			o.b.B = append(o.b.B, b.B...)
		} else if pc.n <= 0 {
			continue
		}
		o.pieces = append(o.pieces, pc)
		o.n += pc.n
	}
	return o, plain
}

// recycle releases the memory of a queued frame.
func (n *Net) recycle(o outgoing) {
	n.pool.Put(o.b)
	if o.pieces != nil {
		n.pieces = append(n.pieces, o.pieces)
	}
}

// held returns when a frame is sent that would be sent at a given time without holds.
func (n *Net) held(from, to engine.NodeID, frame []byte, at clock.Instant) clock.Instant {
	left := at
	for _, h := range n.holds {
		if h.match(from, to, frame) {
			left = max(left, at.Add(h.delay), h.until)
		}
	}
	return left
}
