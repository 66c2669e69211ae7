//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// Computing takes no virtual time, so a retry loop without a pause costs seconds of real time for each virtual second. A thread in
// a loop without progress is therefore slowed down, as by a quota of processor time. Each short wait adds to its debt, and a long
// wait pays some back. With too much debt for too long, it continues late after each wait. Progress clears the debt.
const (
	// briefWait is the length of a wait that neither adds debt nor pays it back.
	briefWait = 50 * milli
	// The debt that a thread may have, and more of it for each record in progress.
	freeDebt, debtPerRecord = 2000, 50
	// loopTakes is how long the debt must have lasted.
	loopTakes = 3 * second
	// Each further wait makes the delay longer by delayGrowth.
	delayGrowth, longestDelay = milli / 2, 500 * milli
	// mostWritten bounds the checksums of written data that a machine keeps.
	mostWritten = 1024
)

// debt counts the short waits of a thread since the latest progress.
type debt struct {
	waits int64
	since int64
	until int64 // the thread is delayed up to this time
}

// Progress tells the machine that its work has advanced. That also counts for all machines that have no records in progress,
// since they may work for this one.
//
// The supervisor itself calls it when a process is started or gets a signal from outside, syncs a file, or sends data that the
// machine has not sent lately. Output, datagrams and Chatty connections do not count, because their data is never the same.
func (m *Machine) Progress() {
	m.Stir()
	m.progress = m.s.now
	m.s.Progress()
}

// Progress tells the machines without records in progress of work elsewhere.
func (s *Supervisor) Progress() {
	s.progress = s.now
	s.delayed = slices.DeleteFunc(s.delayed, func(t *thread) bool {
		if t.debt.until > s.now && t.hasProgressed(t.p.m.leeway()) {
			t.debt = debt{}
			t.wake()
		}
		return t.debt.until <= s.now
	})
}

func (t *thread) hasProgressed(l Leeway) bool {
	return t.p.m.progress >= t.debt.since || l.Records == 0 && t.s.progress >= t.debt.since
}

// slowsLoops reports whether the machine has this shortcut.
func (m *Machine) slowsLoops() bool { return m.s.cfg.Shortcuts && m.cfg.Leeway != nil }

// waited is called at the end of a call that has waited or rested for some time.
func (t *thread) waited(took int64) {
	s, d := t.s, &t.debt
	if !t.p.m.slowsLoops() || t.urgent {
		return
	}
	l := t.p.m.leeway()
	if d.waits == 0 || t.hasProgressed(l) {
		*d = debt{since: s.now}
	}
	d.waits = max(d.waits+1-took/briefWait, 0)
	excess := d.waits - freeDebt - debtPerRecord*int64(l.Records)
	if excess > 0 && s.now >= d.since+loopTakes {
		d.until = max(l.limit(s.now, s.now+l.delay(excess)), s.now+min(l.delay(excess), idleWait))
		if !slices.Contains(s.delayed, t) {
			s.delayed = append(s.delayed, t)
		}
	}
}

// A thread may start so many processes in a burst, and one more in each two forkTakes. After that each takes forkTakes.
const freeForks, forkTakes = 500, 10 * milli

// forked is called when a thread has started a process. That takes much real time, and would take almost no virtual time.
func (t *thread) forked() {
	if !t.p.m.slowsLoops() {
		return
	}
	now := t.s.now
	t.forksPaid = min(max(t.forksPaid, now)+2*forkTakes, now+2*forkTakes*(freeForks+1))
	if t.forksPaid > now+2*forkTakes*freeForks {
		t.stalled = max(t.stalled, now+forkTakes)
		t.waited(forkTakes)
	}
}

// delay returns how late a loop continues that has had some waits too many. A heartbeat may need two such delays.
func (l Leeway) delay(excess int64) int64 {
	return min(excess*delayGrowth, longestDelay, max(int64(l.Late)/2, idleWait))
}

// noteEffect looks for news and progress in a call that has ended. sum is the checksum of its data.
func (t *thread) noteEffect(sum uint32) {
	m := t.p.m
	switch {
	case !t.s.cfg.Shortcuts:
	case t.s.calls.lookup(t.nr).is(deaf): // a sync
		m.Progress()
	case t.data != nil && t.file(0) != nil:
		switch to := t.file(0).object.(type) {
		case *console:
			m.Stir()
		case *socket:
			if to.kind != unix.SOCK_STREAM || to.isChatty() { // such as a lookup of a name
				return
			} else if to.conn != nil {
				m.Stir()
			}
			m.sent(sum)
		default:
			m.sent(sum)
		}
	}
}

// sent counts data as progress, unless the machine has sent it lately.
func (m *Machine) sent(sum uint32) {
	if m.written[sum] {
		return
	} else if len(m.written) == mostWritten {
		clear(m.written)
	}
	m.written[sum] = true
	m.Progress()
}

func (s *socket) isChatty() bool {
	c, ok := s.conn.(Chatty)
	return ok && c.IsChatty()
}
