package clientlink

import (
	"syscall"
	"time"

	"trial/checks/wiretap"
	"trial/engine"
	"trial/sim"
	"trial/sim/cluster/run"
	"trial/sim/linux/supervisor"
)

// Receiver gets what the network tells a link, within events of its node.
type Receiver interface {
	// Opened is called when a dial has succeeded.
	Opened()
	// Received gets a message whose bytes are valid only during the call.
	Received(Message)
	// Closed is the last call. The error is one of package engine.
	Closed(err error)
}

// Link is one end of a simulated connection.
type Link struct {
	Framing Framing
	// Callee is the node that this end has dialled, if what it writes counts as calls.
	Callee string

	n      *Node
	to     Receiver
	id     engine.ConnID // 0 without a connection
	opened bool
	store  *wiretap.StoreConn // nil until there is data of calls
	inCall bool               // it has written since the last data arrived
	writes WriteFinder
	owes   bool // the response to a write
}

// NewLink returns a link that Dial or Accept connects.
func (n *Node) NewLink(f Framing, to Receiver) *Link { return &Link{Framing: f, n: n, to: to} }

// Dial connects to an address. It needs an event of the node.
func (l *Link) Dial(addr string) { l.id = l.n.host().Dial(addr, handler{l}) }

// Accept returns the result of engine.Program.Accept that gives a connection to the link.
func (l *Link) Accept(id engine.ConnID) engine.ConnHandler {
	l.id, l.opened = id, true
	return handler{l}
}

// ID returns the connection of the link.
func (l *Link) ID() engine.ConnID { return l.id }

// Send sends a message. It needs an event of the node.
func (l *Link) Send(m Message) {
	m, passes := l.tap(m, (*wiretap.StoreConn).Sent)
	if !passes {
		return
	}
	if m.Kind == Data && l.n.stores != nil {
		m.Kind = l.kindOf(m.Data)
	}
	h := l.n.host()
	b := h.Buf(l.Framing.Size(m))
	b.B = l.Framing.encode(b.B, m)
	h.Send(l.id, b)
}

// kindOf returns write for data that completes a call which changes data, or that begins the response to one.
func (l *Link) kindOf(data []byte) Kind {
	isWrite := l.owes
	l.owes = false
	if l.store != nil {
		isWrite = l.writes.Sent(data) || l.store.AwaitsWrite()
	}
	if isWrite {
		return write
	}
	return Data
}

// tap shows the tap of the run the data of calls to other nodes, which may be statements for a database. It returns the
// message to pass on, which differs if a statement is refused.
func (l *Link) tap(m Message, read func(*wiretap.StoreConn, time.Duration, []byte) []byte) (_ Message, passes bool) {
	if l.Callee == "" || m.Kind != Data || len(m.Data) == 0 {
		return m, true
	}
	if l.store == nil {
		stores := l.n.stores
		if tap := run.TapOf(l.n.stage); stores == nil && tap.KeepBatches {
			stores = &tap.Stores
		}
		if stores == nil || l.Callee == l.n.name() {
			return m, true
		}
		l.store = stores.Open(l.n.name(), l.Callee)
	}
	m.Data = read(l.store, time.Duration(l.n.stage.Now()), m.Data)
	return m, len(m.Data) > 0
}

// Close ends the connection after the messages that were sent. It needs an event of the node.
func (l *Link) Close() { l.n.host().Close(l.id) }

// Unsent returns the number of bytes that were sent, and that the other side has not read yet.
func (l *Link) Unsent() int { return int(l.n.w.Unsent(l.n.id, l.id)) }

// SetReading stops or continues the calls of Received.
func (l *Link) SetReading(on bool) { l.n.w.SetReading(l.n.id, l.id, on) }

// Probe returns what would become of a packet that is sent now.
func (l *Link) Probe() (p supervisor.Probe) {
	p.Silent, p.Reset, p.InFlight = sim.ProbeConn(l.n.w, l.n.id, l.id)
	return p
}

// Errno returns what a program gets for the error of Closed; 0 for a normal close.
func (l *Link) Errno(err error) syscall.Errno { return supervisor.ConnErrno(err, l.opened) }

// handler is the link as an engine.ConnHandler.
type handler struct{ l *Link }

func (h handler) Opened(engine.ConnID) {
	h.l.opened = true
	h.l.to.Opened()
}

func (h handler) Frame(id engine.ConnID, b *engine.Buf) {
	host := h.l.n.host()
	host.Unmute(id) // a guest decides itself when it reads the next request
	m := h.l.Framing.decode(b.B)
	if m.Kind == write {
		m.Kind, h.l.owes = Data, true
	}
	m, passes := h.l.tap(m, (*wiretap.StoreConn).Received)
	if passes {
		h.l.to.Received(m)
	}
	host.Release(b)
}

func (h handler) Closed(_ engine.ConnID, err error) { h.l.to.Closed(err) }
