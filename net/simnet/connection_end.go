package simnet

import (
	"trial/clock"
	"trial/engine"
)

type endState uint8

const (
	stateDialing endState = iota + 1 // no response to the SYN yet
	stateOpen
	stateFailing // the program still has to get Closed, and nothing else
	stateClosing // the program called Close; queued frames are still being sent
	stateDead
)

// EventKind is the kind of an event that an end delivers to its program.
type EventKind uint8

// The events of an end.
const (
	Accepted EventKind = iota + 1
	Opened
	Frame
	Closed
)

// Event is one event for the program of an end.
type Event struct {
	Kind EventKind
	Buf  *engine.Buf // of Frame; belongs to the program
	Err  error       // of Closed
}

// End is one end of a connection. The exported fields belong to the machine.
type End struct {
	ID       engine.ConnID
	Handler  engine.ConnHandler
	Listener engine.ListenerID // of an accepted connection

	m              *Machine
	peer           *End
	out            pipe
	state          endState
	accepted       bool
	synPending     bool // the SYN has not arrived yet
	broken         bool // reset by Net.Reset: nothing can be sent any more
	queued         bool // Host.Ready was called, and Take has not followed yet
	waitsForBudget bool // waits for the machine's budget
	eventTaken     bool // the program has got an event of it
	unread         bool // received data stays unread, see SetReading

	recv       ring[Event]
	finished   bool // Closed is in recv
	window     int
	unanswered ring[int] // sizes of frames that the program has taken and not responded to
}

// Peer returns the name of the machine at the other end.
func (e *End) Peer() string { return e.peer.m.name }

// PeerID returns the node at the other end.
func (e *End) PeerID() engine.NodeID { return e.peer.m.id }

// PeerGone reports whether the other end has ended the connection, even if this has not arrived
// here yet.
func (e *End) PeerGone() bool {
	return e.peer.state == stateClosing || e.peer.state == stateFailing || e.peer.state == stateDead
}

// Dialed returns the end that has opened the connection: this one or the other one.
func (e *End) Dialed() *End {
	if e.accepted {
		return e.peer
	}
	return e
}

// AcceptedID returns the ID of the end that has accepted the connection.
func (e *End) AcceptedID() engine.ConnID {
	if e.accepted {
		return e.ID
	}
	if e.peer == nil {
		return 0
	}
	return e.peer.ID
}

// Machine returns the machine of this end.
func (e *End) Machine() *Machine { return e.m }

// arrive handles a packet from the network.
func (e *End) arrive(k packet) {
	if e.synPending && k.kind != packetSYN {
		// The SYN was lost in transit: no connection exists.
		e.synPending, e.state = false, stateDead
		return
	}
	switch k.kind {
	case packetSYN:
		e.arriveSYN()
	case packetSYNACK:
		if e.state != stateDialing {
			if e.state == stateDead && !e.out.ending {
				e.out.transmit(packet{kind: packetRST}, e.m.net.tl.Now())
			}
			break
		}
		e.state = stateOpen
		e.out.opened()
		e.deliver(Event{Kind: Opened})
		e.out.pump(e.m.net.tl.Now())
	case packetRefuse:
		e.fail(engine.ErrRefused)
	case packetFrame:
		e.arriveFrame(k.b)
	case packetFIN:
		if e.state == stateOpen && !e.finished {
			e.finished = true
			e.deliver(Event{Kind: Closed, Err: engine.ErrClosed})
		}
	case packetRST:
		if e.state == stateOpen && !e.finished {
			e.finished = true
			e.out.clear()
			e.deliver(Event{Kind: Closed, Err: engine.ErrReset})
		} else if e.state != stateOpen {
			e.fail(engine.ErrReset)
		}
	case packetRSTFlush:
		e.fail(engine.ErrReset)
	}
}

// arriveSYN does the work of the operating system: it accepts the connection if the listener is
// open, even if the process is paused.
func (e *End) arriveSYN() {
	e.synPending = false
	if !e.m.alive || !e.m.open[e.Listener] {
		e.state = stateDead
		e.out.transmit(packet{kind: packetRefuse}, e.m.net.tl.Now())
		return
	}
	e.state = stateOpen
	e.m.add(e)
	e.out.transmit(packet{kind: packetSYNACK}, e.m.net.tl.Now())
	e.deliver(Event{Kind: Accepted})
}

func (e *End) arriveFrame(b *engine.Buf) {
	if e.state == stateOpen && !e.finished {
		e.deliver(Event{Kind: Frame, Buf: b})
		return
	}
	e.m.net.pool.Put(b)
	if e.state != stateClosing && !e.out.ending && !e.broken {
		// There is no connection at this end: the operating system responds with a reset.
		e.out.transmit(packet{kind: packetRST}, e.m.net.tl.Now())
	}
}

func (e *End) deliver(ev Event) {
	e.recv.push(ev)
	e.wake()
}

// wake notifies the machine if it can take an event.
func (e *End) wake() {
	if !e.queued && e.mayTake() {
		e.queued = true
		e.m.host.Ready(e)
	}
}

// mayTake reports whether the next event can be delivered. On an accepted connection, frames and
// the end of the connection wait for the request window and for the budget of the machine.
func (e *End) mayTake() bool {
	if e.recv.n == 0 {
		return false
	}
	if e.unread && e.state == stateOpen && e.recv.at(0).Kind != Accepted {
		return false
	}
	if !e.accepted || e.state != stateOpen || e.recv.at(0).Kind == Accepted {
		return true
	}
	if e.unanswered.n >= e.window {
		return false
	}
	if e.m.Over() {
		e.m.awaitBudget(e)
		return false
	}
	return true
}

// Take returns the next event, or false if there is none any more. The caller calls it once for
// every Host.Ready, and Next after it has handled the event.
func (e *End) Take() (Event, bool) {
	e.queued = false
	if !e.mayTake() {
		return Event{}, false
	}
	ev := e.recv.pop()
	e.eventTaken = true
	switch ev.Kind {
	case Frame:
		return e.takeFrame(ev)
	case Closed:
		e.out.clearQueue()
		e.discard()
	}
	return ev, true
}

func (e *End) takeFrame(ev Event) (Event, bool) {
	n := len(ev.Buf.B)
	if e.accepted && e.m.maxFrame > 0 && n > e.m.maxFrame { // responses have no limit (NetworkClient)
		e.m.net.pool.Put(ev.Buf)
		e.resetPeer()
		e.discard()
		return Event{Kind: Closed, Err: engine.ErrFrameSize}, true
	}
	if e.accepted {
		e.unanswered.push(n)
		e.m.in += int64(n)
	}
	p := &e.peer.out
	p.link.lastRead = e.m.net.tl.Now()
	p.inFlight = max(0, p.inFlight-int64(n))
	if p.full && p.pumping == 0 {
		p.schedulePump(e.m.net.tl.Now().Add(e.out.link.latency()))
	}
	return ev, true
}

// Next requests the next event after the last one was handled.
func (e *End) Next() {
	if e.recv.n > 0 {
		e.wake()
	}
}

// freeWindow frees one place in the request window.
func (e *End) freeWindow() {
	if e.unanswered.n > 0 {
		e.m.in -= int64(e.unanswered.pop())
		e.m.resumeReading()
		e.wake()
	}
}

// fail ends the connection on this side: the program gets err as soon as it is free, and no other
// event. Data that was sent and has not arrived is lost.
func (e *End) fail(err error) {
	e.out.clear()
	e.dropEventsExcept(err)
}

// dropEventsExcept drops all events except err. If the program has closed the connection, or does not know
// it yet, it gets no event at all.
func (e *End) dropEventsExcept(err error) {
	if e.state == stateFailing {
		return // a busy or paused program has not taken the first error yet
	}
	if e.state != stateOpen && e.state != stateDialing || e.accepted && !e.eventTaken {
		e.discard()
		return
	}
	e.dropRecv()
	e.state = stateFailing
	e.finished = true
	e.deliver(Event{Kind: Closed, Err: err})
}

// abort fails this side and resets the other one, after the packets in flight.
func (e *End) abort(err error) {
	e.resetPeer()
	e.dropEventsExcept(err)
}

// resetPeer resets the other side.
func (e *End) resetPeer() {
	e.out.clearQueue()
	e.out.transmit(packet{kind: packetRST}, e.m.net.tl.Now())
}

func (e *End) dropRecv() {
	for e.recv.n > 0 {
		if ev := e.recv.pop(); ev.Buf != nil {
			e.m.net.pool.Put(ev.Buf)
		}
	}
}

// discard ends this side of the connection: no event follows.
func (e *End) discard() {
	if e.state == stateDead {
		return
	}
	e.state = stateDead
	e.dropRecv()
	for e.unanswered.n > 0 {
		e.m.in -= int64(e.unanswered.pop())
	}
	e.out.clearTimeout()
	e.m.drop(e)
	e.m.resumeReading()
}

// Send transmits b at the given time.
func (e *End) Send(b *engine.Buf, at clock.Instant) {
	pool := e.m.net.pool
	if e.accepted {
		e.freeWindow()
	}
	if !e.maySend() {
		pool.Put(b)
		return
	}
	if pool.Poison { // a sender that still uses b must see that
		c := pool.Get(len(b.B))
		c.B = append(c.B, b.B...)
		pool.Put(b)
		b = c
	}
	e.out.put(outgoing{b: b, n: len(b.B)}, at)
}

// SendParts transmits a frame that consists of buffers and file regions.
func (e *End) SendParts(parts []engine.Part, at clock.Instant) {
	if len(parts) == 1 && parts[0].Buf != nil {
		e.Send(parts[0].Buf, at)
		return
	}
	pool := e.m.net.pool
	if e.accepted {
		e.freeWindow()
	}
	o, plain := e.m.net.gather(parts)
	for i := range parts {
		if parts[i].Buf != nil {
			pool.Put(parts[i].Buf)
		}
	}
	if !e.maySend() {
		e.m.net.recycle(o)
		return
	}
	if plain {
		o.pieces = nil
	}
	e.out.put(o, at)
}

// maySend reports whether a frame can still be sent.
func (e *End) maySend() bool {
	if e.state != stateOpen && e.state != stateDialing {
		return false
	}
	if e.broken {
		e.peer.out.speedUpReset()
		return false
	}
	return !e.out.ending
}

// Queued returns the number of bytes in buffers that wait to be transmitted.
func (e *End) Queued() int64 { return e.out.queued }

// Unmute frees one place in the request window without a response.
func (e *End) Unmute() {
	if e.accepted {
		e.freeWindow()
	}
}

// SetWindow sets the request window: how many frames without a response can be delivered.
func (e *End) SetWindow(n int) {
	e.window = max(1, n)
	e.wake()
}

// SetReading sets whether frames, and a clean end of the connection after them, are delivered. If
// not, they stay unread, and the TCP window fills up. A reset is always delivered.
func (e *End) SetReading(on bool) {
	e.unread = !on
	e.wake()
}

// Close ends the connection after queued frames have been sent. The program gets no more events.
func (e *End) Close(at clock.Instant) {
	switch e.state {
	case stateDialing:
		e.cancelDial()
	case stateOpen:
		e.dropRecv()
		if e.finished || e.broken { // the other side has already ended it
			e.out.clearQueue()
			e.discard()
			return
		}
		e.state = stateClosing
		e.out.flushing = true
		e.out.ending = true
		e.out.pump(at)
	case stateFailing:
		e.dropRecv()
		e.discard()
	}
}

// cancelDial drops a connection that is not open yet. For the listener it may open and then end.
func (e *End) cancelDial() {
	e.resetPeer()
	e.discard()
}

// Refuse ends an accepted connection that the program has rejected.
func (e *End) Refuse() {
	if e.state == stateOpen {
		e.resetPeer()
		e.discard()
	}
}
