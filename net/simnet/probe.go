package simnet

import "trial/clock"

// Passes reports whether a packet from machine a reaches the operating system of machine b now, and returns its usual
// latency. It draws no random number.
func (n *Net) Passes(a, b int) (latency clock.Duration, ok bool) {
	powered := n.machines[b].powered
	l := n.used(a, b)
	if l == nil {
		return n.climate.Base, powered
	}
	return l.climate.Base + l.delay, powered && !l.blocked()
}

// Probe tells what would become of a packet without data that e sends now, such as a probe of keepalive. It sends none.
// With silent no answer would come, and with reset a reset. inFlight says that frames of e have not reached the other machine.
func (e *End) Probe() (silent, reset, inFlight bool) {
	silent = e.out.link.blocked() || e.peer.out.link.blocked() || !e.peer.m.powered
	// The program still gets the end of the connection if that is on its way, or behind frames that it has not taken.
	forgotten := e.broken || e.peer.state == stateDead && e.peer.out.flight.n == 0
	return silent, !silent && forgotten && !e.finished && e.recv.n == 0, e.out.flight.n > 0
}
