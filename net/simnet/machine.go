package simnet

import (
	"trial/clock"
	"trial/engine"
	"trial/internal/must"
)

// Host is the interface of the network to a machine.
type Host interface {
	// Ready reports that e has an event for its program. Call e.Take once when the program is free
	// to handle it, but never from within Ready.
	Ready(e *End)
	// ReadRegion fills b from an open file of the process.
	ReadRegion(file engine.FileID, pos int64, b []byte) error
}

// Budget limits the bytes that a machine may use for its programs; 0: no limit. Above a limit the
// machine stops reading from accepted connections.
type Budget struct {
	In      int64 // frames that the program has taken and not responded to
	Out     int64 // frames sent and not transmitted
	Appends int64 // disk writes in progress
}

// Machine is a node of the network.
type Machine struct {
	net      *Net
	id       engine.NodeID
	index    int
	name     string
	host     Host
	maxFrame int
	budget   Budget

	powered bool   // the operating system runs
	alive   bool   // a process runs
	open    []bool // listeners, by id

	ends             []*End  // with an open connection, in a deterministic order without meaning
	stalled          []*pipe // packets that wait for power
	waitingForBudget []*End

	in, out int64
	// Appends is the number of bytes of disk writes in progress. The owner of the machine updates
	// it.
	Appends int64

	least   clock.Duration // see leastLatency
	leastAt int            // Net.linkChanges when least was computed
}

// ID returns the node that the machine belongs to.
func (m *Machine) ID() engine.NodeID { return m.id }

// Boot starts a process on the machine. The machine is switched on if necessary. No listener is
// open.
func (m *Machine) Boot() {
	must.Hold(!m.alive, "simnet: node %d is running", m.id)
	m.alive = true
	if m.powered {
		return
	}
	m.powered = true
	stalled := m.stalled
	m.stalled = nil
	for _, p := range stalled {
		p.retransmit(m.net.limits.MaxBackoff)
	}
}

// Listen opens a listener.
func (m *Machine) Listen(l engine.ListenerID) {
	must.Hold(l >= 0 && int(l) < len(m.open), "simnet: node %d has no listener %d", m.id, l)
	m.open[l] = true
}

// AddListener adds an address to the machine. Connections to it are refused until Listen.
func (m *Machine) AddListener(addr string) engine.ListenerID {
	_, taken := m.net.addrs[addr]
	must.Hold(!taken, "simnet: address %q belongs to two listeners", addr)
	l := engine.ListenerID(len(m.open))
	m.net.addrs[addr] = address{m, l}
	m.open = append(m.open, false)
	return l
}

// Unlisten closes a listener. Its connections stay open.
func (m *Machine) Unlisten(l engine.ListenerID) { m.open[l] = false }

// Listens reports whether a process accepts connections at an address.
func (n *Net) Listens(addr string) bool {
	a, known := n.addrs[addr]
	return known && a.m.open[a.l]
}

// Exit ends the process cleanly. Its connections still send their queued frames, except for frames
// with regions of files.
func (m *Machine) Exit() {
	now := m.net.tl.Now()
	m.down()
	for _, e := range m.openEnds() {
		if e.out.regions > 0 {
			e.Refuse()
			continue
		}
		e.Close(now)
	}
}

// Kill ends the process. Transmitted data still arrives, queued data does not, and the operating
// system resets the connections.
func (m *Machine) Kill() {
	m.down()
	for _, e := range m.openEnds() {
		if e.state == stateFailing {
			e.discard()
			continue
		}
		e.out.clearQueue()
		reset := packet{kind: packetRST}
		if m.net.draw.Chance(1, 2) { // systems treat unread data in different ways
			reset.kind = packetRSTFlush
		}
		e.out.transmit(reset, m.net.tl.Now())
		e.discard()
	}
}

// PowerOff ends the process and the operating system. The other ends of its connections get no
// packet.
func (m *Machine) PowerOff() {
	m.down()
	m.powered = false
	for _, e := range m.openEnds() {
		e.out.clearQueue()
		e.discard()
	}
}

func (m *Machine) down() {
	m.alive = false
	clear(m.open)
}

// openEnds returns a copy of the list of ends, because ending one changes the list.
func (m *Machine) openEnds() []*End { return append([]*End(nil), m.ends...) }

// CutRegions resets every connection with a queued region for which match returns true.
func (m *Machine) CutRegions(match func(file engine.FileID, pos int64, n int) bool) {
	for _, e := range m.openEnds() {
		if e.out.regions > 0 && e.out.hasRegion(match) {
			e.abort(engine.ErrReset)
		}
	}
}

func (p *pipe) hasRegion(match func(file engine.FileID, pos int64, n int) bool) bool {
	for i := range p.queue.n {
		for _, pc := range p.queue.at(i).pieces {
			if pc.file != 0 && match(pc.file, pc.pos, pc.n) {
				return true
			}
		}
	}
	return false
}

func (m *Machine) add(e *End) { m.ends = append(m.ends, e) }

func (m *Machine) drop(e *End) {
	for i, x := range m.ends {
		if x == e {
			last := len(m.ends) - 1
			m.ends[i] = m.ends[last]
			m.ends[last] = nil
			m.ends = m.ends[:last]
			return
		}
	}
}

// Over reports whether one of the byte budgets is exhausted.
func (m *Machine) Over() bool {
	b := &m.budget
	return b.In > 0 && m.in >= b.In || b.Out > 0 && m.out >= b.Out || b.Appends > 0 && m.Appends >= b.Appends
}

func (m *Machine) awaitBudget(e *End) {
	if !e.waitsForBudget {
		e.waitsForBudget = true
		m.waitingForBudget = append(m.waitingForBudget, e)
	}
}

// resumeReading resumes connections that waited for the budget.
func (m *Machine) resumeReading() {
	if len(m.waitingForBudget) == 0 || m.Over() {
		return
	}
	starving := m.waitingForBudget
	m.waitingForBudget = nil
	for _, e := range starving {
		e.waitsForBudget = false
		e.wake()
	}
}

// Fed is called when Appends has decreased.
func (m *Machine) Fed() { m.resumeReading() }

// Connections returns the number of open connections.
func (m *Machine) Connections() int { return len(m.ends) }
