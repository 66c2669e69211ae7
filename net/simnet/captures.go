package simnet

import (
	"slices"

	"trial/engine"
)

// capture keeps matching frames in flight until it is released. A hold delays a frame until a time that is known
// when the frame is sent; a capture ends with an event.
type capture struct {
	match   func(e *End, frame []byte) bool // nil: no further frames
	id      uint16
	first   *End    // the sender of the first frame
	stalled []*pipe // their first packet is a captured frame that would have arrived
}

// Capture is a fault that keeps frames in flight.
type Capture struct {
	n *Net
	c *capture
}

// Capture keeps every transmitted frame for which match returns true in flight, until Release. Later packets of its
// connection wait for it. match gets the sending end.
func (n *Net) Capture(match func(e *End, frame []byte) bool) Capture {
	n.lastCapture++
	c := &capture{match: match, id: n.lastCapture}
	n.captures = append(n.captures, c)
	return Capture{n, c}
}

// Seal ends the capture of further frames. Those that are captured stay in flight.
func (c Capture) Seal() { c.c.match = nil }

// Abandon fails the connection of the first captured frame at its sender. The frame stays in flight, and a reset follows
// it, as when a proxy drops one of its two connections. It returns false if the connection has ended already.
func (c Capture) Abandon() bool {
	e := c.c.first
	if e == nil || e.state != stateOpen || e.broken || e.finished {
		return false
	}
	e.abort(engine.ErrReset)
	return true
}

// Release lets the captured frames arrive after the latency of their links. Further calls have no effect.
func (c Capture) Release() {
	n := c.n
	n.captures = slices.DeleteFunc(n.captures, func(x *capture) bool { return x == c.c })
	stalled := c.c.stalled
	c.c.stalled = nil
	for _, p := range stalled {
		p.retransmit(0)
	}
}

// capturedBy returns the id of the first capture that matches a frame, or 0.
func (n *Net) capturedBy(e *End, frame []byte) uint16 {
	for _, c := range n.captures {
		if c.match != nil && c.match(e, frame) {
			if c.first == nil {
				c.first = e
			}
			return c.id
		}
	}
	return 0
}

// keep stalls a pipe whose first packet is a captured frame. It returns false if there is no such capture any more.
func (n *Net) keep(p *pipe, id uint16) bool {
	i := slices.IndexFunc(n.captures, func(c *capture) bool { return c.id == id })
	if i < 0 {
		return false
	}
	p.stalled = true
	n.captures[i].stalled = append(n.captures[i].stalled, p)
	return true
}
