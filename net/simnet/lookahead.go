package simnet

import "trial/clock"

// QuietUntil returns a time before which the network delivers nothing to the machine, if nothing
// else happens in the simulation before next. Packets in flight have known arrival times, and later
// packets take at least the smallest latency of a link. Timeouts of the machine's own connections
// are not included: they may happen at next. The time is also before the arrival of a connection that
// the machine opens, so a peer that is the same kind of machine can accept it in time.
func (m *Machine) QuietUntil(next clock.Instant) clock.Instant {
	if len(m.ends) == 0 {
		return clock.Never
	}
	quiet := next.Add(m.leastLatency())
	for _, e := range m.ends {
		if e.state == stateDialing && e.out.arrival != 0 {
			quiet = min(quiet, m.net.tl.At(e.out.arrival))
		}
		p := &e.peer.out
		if p.arrival == 0 {
			continue
		}
		at := m.net.tl.At(p.arrival)
		if p.flight.at(0).at < at { // it was sent again, and an end of the connection may make it arrive earlier
			at = min(at, next)
		}
		quiet = min(quiet, at)
	}
	return quiet
}

// leastLatency returns the smallest latency of a link to the machine.
func (m *Machine) leastLatency() clock.Duration {
	if m.leastAt == m.net.linkChanges {
		return m.least
	}
	m.leastAt = m.net.linkChanges
	for i, from := range m.net.machines {
		base := m.net.climate.Base
		if l := m.net.used(from.index, m.index); l != nil {
			base = l.climate.Base
		}
		if i == 0 || base < m.least {
			m.least = base
		}
	}
	return m.least
}

// Unsent returns the number of bytes that were sent on e and that the program at the other end has
// not taken yet.
func (e *End) Unsent() int64 {
	n := e.out.inFlight
	for i := range e.out.queue.n {
		n += int64(e.out.queue.at(i).n)
	}
	return n
}
