//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"
	"time"
)

// Most wake-ups of an idle program find nothing to do, and they would cost most of a run. So a poll times out late, as on a slow
// host. A poll is a wait for files, or for a futex at which the thread has been woken before. Any other wait is a sleep, and keeps
// its length. An event still ends a poll at once.

// After idleTimeouts polls of up to shortWait in a row without a result, such a poll takes idleWait. This needs no Config.Shortcuts.
const idleTimeouts, shortWait, idleWait = 50, 5 * milli, 20 * milli

// With Config.Shortcuts a poll lasts for a part of the time since the latest news of its machine; see Machine.Stir.
const (
	quietShare = 4
	// A program may count its polls to measure time. So a poll grows only to idleWait while records are in progress, and else to
	// a multiple of its timeout, or to longWait.
	mostGrowth, longWait = 5, 500 * milli
	// Records that have not advanced for blockedAfter wait for something else, and are not in progress.
	blockedAfter = 60 * second
)

// quiet is the state of a machine since its latest news.
type quiet struct {
	since int64
	late  []*thread // whose polls have been made longer
}

// lengthenPoll may move the deadline of a poll that begins.
func (t *thread) lengthenPoll() {
	s, m := t.s, t.p.m
	timeout := t.deadline - s.now
	if timeout <= 0 || t.deadline == never || s.cfg.Punctual {
		return
	}
	if timeout <= shortWait {
		t.timeouts++
		if t.timeouts > idleTimeouts {
			t.deadline = s.now + idleWait
		}
	}
	length := (s.now - m.quiet.since) / quietShare
	if !s.cfg.Shortcuts || s.now+length <= t.deadline {
		return
	}
	longest, l := idleWait, m.leeway()
	if l.Records == 0 || s.now > max(m.progress, m.busySince)+blockedAfter {
		longest = max(longest, min(timeout+int64(l.Late), max(mostGrowth*timeout, longWait)))
	}
	if late := l.limit(t.deadline, s.now+min(length, longest)); late > t.deadline {
		t.due, t.deadline = t.deadline, late
		if !slices.Contains(m.quiet.late, t) {
			m.quiet.late = append(m.quiet.late, t)
		}
	}
}

func (l Leeway) limit(due, late int64) int64 {
	return int64(l.Limit(time.Duration(due), time.Duration(late)))
}

func (m *Machine) leeway() (l Leeway) {
	if m.cfg.Leeway != nil {
		l = m.cfg.Leeway()
	}
	if l.Records == 0 {
		m.busySince = never
	} else {
		m.busySince = min(m.busySince, m.s.now)
	}
	return l
}

// Stir tells the machine of news that may cause work. Its polls get their own timeouts back.
//
// The supervisor itself calls it at Progress, when a process prints or changes a file, when a connection opens or ends, and when
// one that is not Chatty carries data.
func (m *Machine) Stir() {
	for _, t := range m.quiet.late {
		t.restoreDeadline()
	}
	clear(m.quiet.late)
	m.quiet = quiet{since: m.s.now, late: m.quiet.late[:0]}
}

// restoreDeadline gives a wait that has been made longer its own timeout back.
func (t *thread) restoreDeadline() {
	if t.inCall && t.due != 0 {
		t.deadline, t.due = t.due, 0
		if t.timer.place != 0 && t.deadline < t.timer.at {
			t.s.timers.set(&t.timer, t.deadline)
		}
	}
}

// mostPolled bounds the futexes that count as polled for a thread.
const mostPolled = 4

// futexPlace is the same for the two futexes of a condition variable of glibc.
func futexPlace(at uint64) uint64 { return at >> 3 }

// wokenAt notes that another thread has ended a wait for a futex.
func (t *thread) wokenAt(at uint64) {
	if t.polledFutex(at) {
		t.timeouts = 0
	} else if t.deadline != never {
		copy(t.polledAt[1:], t.polledAt[:])
		t.polledAt[0] = futexPlace(at)
	}
}

func (t *thread) polledFutex(at uint64) bool {
	return t.s.cfg.Shortcuts && slices.Contains(t.polledAt[:], futexPlace(at))
}
