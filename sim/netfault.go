package sim

import (
	"trial/clock"
	"trial/engine"
	"trial/net/simnet"
)

// pairs calls f for every ordered pair of a node in a and another one in b.
func (w *World) pairs(a, b []engine.NodeID, f func(from, to *node)) {
	for _, x := range a {
		for _, y := range b {
			if x != y {
				f(w.node(x), w.node(y))
			}
		}
	}
}

// Cut drops all traffic between the nodes of a and those of b, in both directions.
func (w *World) Cut(a, b []engine.NodeID) {
	w.CutOneWay(a, b)
	w.CutOneWay(b, a)
}

// CutOneWay drops all traffic from the nodes of a to those of b.
func (w *World) CutOneWay(a, b []engine.NodeID) {
	w.pairs(a, b, func(from, to *node) {
		w.fault(from.id, "cut", int64(to.id))
		w.net.Cut(from.index, to.index)
	})
}

// LastRead returns when the program of b last took a frame from a; 0 for never.
func (w *World) LastRead(a, b engine.NodeID) clock.Instant {
	return w.net.LastRead(w.node(a).index, w.node(b).index)
}

// LinkCut reports whether all traffic from a to b is dropped.
func (w *World) LinkCut(a, b engine.NodeID) bool { return w.net.Cuts(w.node(a).index, w.node(b).index) }

// HealAll ends every cut, clog, slow link, hold and alteration of the network. It also
// reports broken connections to the ends that have not noticed yet.
func (w *World) HealAll() {
	w.fault(0, "heal-all")
	for _, a := range w.nodes {
		for _, b := range w.nodes {
			w.net.Delay(a.index, b.index, 0)
			w.net.Heal(a.index, b.index)
			w.net.Unclog(a.index, b.index)
		}
	}
	for _, release := range w.holds {
		release()
	}
	w.holds = nil
	w.net.Enlighten()
}

// Clog stalls all traffic from the nodes of a to those of b. Connections survive, however
// long it lasts.
func (w *World) Clog(a, b []engine.NodeID) {
	w.pairs(a, b, func(from, to *node) {
		w.fault(from.id, "clog", int64(to.id))
		w.net.Clog(from.index, to.index)
	})
}

// Unclog undoes Clog.
func (w *World) Unclog(a, b []engine.NodeID) {
	w.pairs(a, b, func(from, to *node) {
		w.fault(from.id, "unclog", int64(to.id))
		w.net.Unclog(from.index, to.index)
	})
}

// DelayLink adds a delay to all traffic from a to b; 0 ends the fault.
func (w *World) DelayLink(a, b engine.NodeID, by clock.Duration) {
	w.fault(a, "delay-link", int64(b), int64(by))
	w.net.Delay(w.node(a).index, w.node(b).index, by)
}

// ResetConns breaks every connection between a and b, and returns their number.
func (w *World) ResetConns(a, b engine.NodeID) int {
	w.fault(a, "reset", int64(b))
	return w.net.Reset(w.node(a).index, w.node(b).index)
}

// HoldFrames delays every frame for which match returns true. It ends with HealAll or when
// the returned function is called. Later frames on the same connection wait as well. The
// result of match must depend only on its arguments.
func (w *World) HoldFrames(match func(from, to engine.NodeID, frame []byte) bool, delay clock.Duration) (release func()) {
	w.fault(0, "hold", int64(delay))
	return w.releasing(w.net.Hold(match, delay))
}

// HoldFramesUntil is like HoldFrames, but it delays frames until an instant, no matter
// when they were sent. HoldFrames delays each frame by the same duration.
func (w *World) HoldFramesUntil(match func(from, to engine.NodeID, frame []byte) bool, until clock.Instant) (release func()) {
	w.fault(0, "hold-until", int64(until))
	return w.releasing(w.net.HoldUntil(match, until))
}

func (w *World) releasing(once func()) (release func()) {
	w.holds = append(w.holds, once)
	return func() {
		w.fault(0, "release")
		once()
	}
}

// Capture is a fault that keeps frames in flight until an event.
type Capture struct {
	w *World
	c simnet.Capture
}

// CaptureFrames keeps every frame for which match returns true in flight, until Release or HealAll. Later frames on the
// same connection wait as well. match may read the frame during the call.
func (w *World) CaptureFrames(match func(Frame) bool) Capture {
	w.fault(0, "capture")
	c := w.net.Capture(func(e *simnet.End, frame []byte) bool {
		d := e.Dialed()
		return match(Frame{w.Now(), e.Machine().ID(), e.PeerID(), d.ID, d != e, frame, e.AcceptedID()})
	})
	w.holds = append(w.holds, c.Release)
	return Capture{w, c}
}

// Abandon fails the connection of the first captured frame at its sender. The frame can still arrive. It returns false if
// the connection has ended already.
func (c Capture) Abandon() bool {
	c.w.fault(0, "abandon")
	return c.c.Abandon()
}

// Seal ends the capture of further frames. Those that are captured stay in flight.
func (c Capture) Seal() {
	c.w.fault(0, "seal")
	c.c.Seal()
}

// Release lets the captured frames arrive.
func (c Capture) Release() {
	c.w.fault(0, "release")
	c.c.Release()
}

// AlterFrames passes every transmitted frame to change, which can modify its bytes. It
// ends with HealAll or when the returned function is called. If change needs random
// numbers, it must use a stream of its own.
func (w *World) AlterFrames(change func(from, to engine.NodeID, frame []byte)) (release func()) {
	w.fault(0, "alter")
	once := w.net.Alter(change)
	w.holds = append(w.holds, once)
	return func() {
		w.fault(0, "release")
		once()
	}
}

// MendOneWay ends CutOneWay from a to b. Other faults stay.
func (w *World) MendOneWay(a, b engine.NodeID) {
	w.fault(a, "mend", int64(b))
	w.net.Heal(w.node(a).index, w.node(b).index)
}
