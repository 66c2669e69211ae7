//go:build linux && (amd64 || arm64)

package supervisor

import (
	"net/netip"
	"slices"
)

// A program that stands at a breakpoint must still respond to its debugger. So its machine can run alone while virtual time stands
// still: calls take no time, the clocks keep their values, and no timer fires.

// StepAlone runs one ready thread of the machine as Step does, but without time. It reports whether a thread was ready.
func (m *Machine) StepAlone() (ran bool, err error) {
	s := m.s
	err = s.guard(func() {
		s.checkInterrupt()
		isOwn := func(t *thread) bool { return t.p.m == m }
		others := slices.DeleteFunc(slices.Clone(s.ready), isOwn)
		s.ready, s.stands = slices.DeleteFunc(s.ready, func(t *thread) bool { return !isOwn(t) }), true
		defer func() {
			s.ready, s.stands = append(others, s.ready...), false
			s.activity.running.Store(nil)
		}()
		if s.last != nil && !isOwn(s.last) {
			s.last = nil
		}
		t := s.pick()
		if t == nil {
			return
		}
		ran = true
		before := t.stood
		s.step(t)
		if t.stood == before {
			t.stood = 0
		}
	})
	return ran, err
}

// After mostStood polls and readings of the clock in a row, a thread is taken to wait for time to pass. EndShortWaits allows it
// furtherStood more.
const mostStood, furtherStood = 10_000, 200

func (t *thread) restWithoutTime() {
	t.stood++
	if t.stood > mostStood {
		t.park(t.s.now + micro)
	}
}

// The longest wait with which a runtime backs off, as a JVM does on its way to a safepoint, and the longest rest that the supervisor
// gives to a loop.
const longestBackOff, longestRest = milli + 20*micro, 10 * milli

// EndShortWaits wakes the threads that only give way to others for a moment. Under StepAlone that moment would never end. It reports
// whether there were any.
func (m *Machine) EndShortWaits() (woke bool) {
	now := m.s.now
	for _, p := range m.processes {
		for _, t := range p.threads {
			switch waits := t.inCall && !t.first; {
			case t.timer.place == 0:
				continue
			case waits && !t.io.waits && t.deadline-t.began <= longestBackOff:
				t.deadline = now
			case !waits && t.timer.at-now <= longestRest:
				t.stalled, t.debt, t.stood = 0, debt{}, min(t.stood, mostStood-furtherStood)
			default:
				continue
			}
			t.wake()
			woke = true
		}
	}
	return woke
}

// tellOf calls Command.OnSocket.
func (p *Process) tellOf(s *socket) {
	if p.onSocket == nil || !s.isTCP() {
		return
	}
	x := Socket{Addr: s.remote, PID: p.id, Program: p.exe, Args: p.m.paths().Real(p.strings[0]), Forked: p.parent != nil && !p.hasExecuted, Ended: func() bool { return p.ended }}
	if s.state == listening {
		x.Addr, x.Accept = s.local, s.acceptFromOutside
	}
	p.onSocket(x)
}

// outsidePort is the port that a connection of Socket.Accept seems to come from.
const outsidePort = 65535

// acceptFromOutside is Socket.Accept.
func (s *socket) acceptFromOutside(c Conn) Peer {
	if s.state != listening {
		return nil
	}
	a := s.admit(netip.AddrPortFrom(loopback, outsidePort), s.local)
	a.conn = c
	a.established()
	return a
}
