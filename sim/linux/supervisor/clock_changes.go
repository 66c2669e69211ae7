//go:build linux && (amd64 || arm64)

package supervisor

import (
	"iter"
	"slices"
	"time"
)

// A wait whose deadline a jump has passed ends between these times after it. Data that arrives with the jump is then read before
// another thread notices a timeout.
const soonAfterJump, lateAfterJump = 100 * milli, second

// Jump advances the wall clocks and the monotonic clocks of all machines, while the virtual time stays. Waits and timers of
// programs end so much earlier, and a timer that repeats expires once for the whole jump.
func (s *Supervisor) Jump(by time.Duration) {
	s.jumped += int64(by)
	for _, m := range s.machines {
		m.moveDeadlines(func(at int64, _ bool) int64 {
			return max(min(at, s.now+lateAfterJump), at-int64(by), s.now+soonAfterJump)
		})
		for t := range m.liveThreads() {
			if t.hasDeadline() {
				t.cpuAtJump = t.cpu
			}
		}
	}
}

// longCatchUp is far more processor time than the work of one timer takes, because computing takes no time.
const longCatchUp = 10 * second

// CatchingUp returns an error if a thread has been busy since a jump has ended its wait. A timer wheel then repeats each tick that
// it has missed, and runs no new timer meanwhile. That does not happen when days really pass.
func (s *Supervisor) CatchingUp() error {
	for _, m := range s.machines {
		for t := range m.liveThreads() {
			if t.cpuAtJump != 0 && t.cpu-t.cpuAtJump >= longCatchUp {
				return t.stuckError("It may be repeating each tick that it has missed. Trial cannot simulate so long a time for such a program", "has been busy since the clocks jumped")
			}
		}
	}
	return nil
}

func (m *Machine) liveThreads() iter.Seq[*thread] {
	return func(yield func(*thread) bool) {
		for _, p := range m.processes {
			for _, t := range p.threads {
				if p.ended {
					break
				}
				more := yield(t)
				if !more {
					return
				}
			}
		}
	}
}

// hasDeadline reports whether a thread is blocked in a system call with a timeout, other than disk I/O.
func (t *thread) hasDeadline() bool { return t.inCall && t.deadline != never && !t.io.waits }

// SetClock sets how far the wall clock of the machine is ahead. As on Linux, a wait for an absolute value of that clock follows it.
func (m *Machine) SetClock(ahead time.Duration) {
	step := int64(ahead) - m.skew
	m.skew = int64(ahead)
	m.wallStepped(step)
}

// SetEpoch replaces Config.Epoch, which steps the wall clocks of all machines.
func (s *Supervisor) SetEpoch(epoch time.Time) {
	step := epoch.UnixNano() - s.epoch
	s.epoch += step
	for _, m := range s.machines {
		m.wallStepped(step)
	}
}

func (m *Machine) wallStepped(step int64) {
	m.moveDeadlines(func(at int64, followsWall bool) int64 { return min(at-when(followsWall, step), never-1) })
}

// moveDeadlines changes the deadlines of all waits and timers of the machine's programs.
func (m *Machine) moveDeadlines(moved func(at int64, followsWall bool) int64) {
	m.Stir()
	for t := range m.liveThreads() {
		if !t.hasDeadline() {
			continue
		}
		old := t.deadline
		t.deadline = moved(old, t.followsWall)
		if t.timer.place != 0 && t.timer.at == old && t.deadline != old {
			m.s.timers.set(&t.timer, t.deadline)
		}
	}
	for _, x := range slices.Clone(m.s.timers.heap) {
		if v := x.of; v != nil && v.m == m && v.cpu == nil && v.due < never {
			v.due = moved(v.due, v.followsWall)
			v.arm()
		}
	}
}
