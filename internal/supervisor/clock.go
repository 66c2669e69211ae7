//go:build linux && amd64

package supervisor

import "golang.org/x/sys/unix"

// uptime is the monotonic clock at the start of the run. Go's runtime rejects 0.
const uptime = 1000 * second

// offset returns what a clock shows at the start of the run.
func (s *Supervisor) offset(clock uint64) int64 {
	if int32(clock) == unix.CLOCK_REALTIME || int32(clock) == unix.CLOCK_REALTIME_COARSE {
		return s.epoch
	}
	return uptime
}

func (s *Supervisor) wall() int64 { return s.epoch + s.now }

// instant returns the time of the run for a duration, or for an absolute value of a clock.
func (s *Supervisor) instant(d int64, absolute bool, clock uint64) int64 {
	switch {
	case d >= never:
		return never
	case absolute:
		return d - s.offset(clock)
	}
	return min(s.now+d, never)
}

// waitAtMost sets the deadline of the call, when its handler runs for the first time.
func (t *thread) waitAtMost(d int64) {
	if t.first {
		t.deadline = t.s.instant(d, false, 0)
	}
}

func (t *thread) expired() bool { return t.s.now >= t.deadline }

// loadTime reads a timespec (unit 1) or a timeval (unit 1000). It returns never for a null pointer.
func (t *thread) loadTime(at uint64, unit int64) int64 {
	if at == 0 {
		return never
	}
	return parseTime(t.load(at, 16), unit)
}

func parseTime(b []byte, unit int64) int64 {
	if s := int64(le.Uint64(b)); s < never/second {
		return max(s*second+int64(le.Uint64(b[8:]))*unit, 0)
	}
	return never
}

func (t *thread) storeTime(at uint64, ns, unit int64) int64 {
	t.store64(at, uint64(ns/second), uint64(ns%second/unit))
	return 0
}

func (t *thread) sleep(clock, flags, at, rest uint64) int64 {
	absolute := flags&unix.TIMER_ABSTIME != 0
	if t.first {
		if t.deadline = t.s.instant(t.loadTime(at, 1), absolute, clock); t.deadline < t.s.now+20*micro {
			return t.yield() // a loop with such sleeps is a poll
		}
	}
	if t.expired() {
		return 0
	}
	if !absolute && t.pending != 0 {
		t.storeTime(rest, t.deadline-t.s.now, 1)
	}
	return blocked
}

// interval is a timer of a program, which may repeat.
type interval struct {
	s       *Supervisor
	timer   timer
	clock   uint64
	period  int64
	expired func(times int64)
}

func (s *Supervisor) newInterval(clock uint64, expired func(times int64)) *interval {
	v := &interval{s: s, clock: clock, expired: expired}
	v.timer.fire = func() {
		times := int64(1)
		if v.period > 0 && v.period < never {
			times += (s.now - v.timer.at) / v.period
			s.timers.set(&v.timer, v.timer.at+times*v.period)
		}
		v.expired(times)
	}
	return v
}

func (v *interval) stop()       { v.s.timers.stop(&v.timer) }
func (v *interval) left() int64 { return when(v.timer.place != 0, max(v.timer.at-v.s.now, micro)) }

func (v *interval) set(first, period int64, absolute bool) {
	if v.stop(); first != 0 {
		v.s.timers.set(&v.timer, v.s.instant(first, absolute, v.clock))
	}
	v.period = period
}

// exchange stores the setting of a timer at old, and reads its new setting at next. Each may be null.
func (t *thread) exchange(v *interval, next, old uint64, unit int64, absolute bool) int64 {
	if v == nil {
		return fail(unix.EINVAL)
	}
	period, left := v.period, v.left()
	if next != 0 {
		v.set(t.loadTime(next+16, unit), t.loadTime(next, unit), absolute)
	}
	if old != 0 {
		t.storeTime(old, period, unit)
		t.storeTime(old+16, left, unit)
	}
	return 0
}

// The timers of setitimer have negative ids.
func (p *Process) itimer(which int) *interval {
	id := -1 - which
	if p.timers[id] == nil {
		p.timers[id] = p.m.s.newInterval(unix.CLOCK_MONOTONIC, func(int64) {
			if which == unix.ITIMER_REAL { // the others count processor time, which does not pass
				p.signal(siginfo{signal: int32(unix.SIGALRM), code: sentByKernel})
			}
		})
	}
	return p.timers[id]
}

func (t *thread) alarm() int64 {
	v := t.p.itimer(unix.ITIMER_REAL)
	left := v.left()
	v.set(int64(uint32(t.arg[0]))*second, 0, false)
	return (left + second - 1) / second
}

// timerCreate reads a struct sigevent.
func (t *thread) timerCreate() int64 {
	const notifyNone, notifyThread = 1, 4
	p, id := t.p, t.p.timerIDs
	info, notify, to := siginfo{signal: int32(unix.SIGALRM), code: sentByTimer, pid: int32(id), value: uint64(id)}, uint32(0), 0
	if t.arg[1] != 0 {
		b := t.load(t.arg[1], 20)
		info.value, info.signal, notify, to = le.Uint64(b), int32(le.Uint32(b[8:])), le.Uint32(b[12:]), int(le.Uint32(b[16:]))
	}
	clock := t.int(0)
	silent := notify == notifyNone || clock < 0 || clock == unix.CLOCK_PROCESS_CPUTIME_ID || clock == unix.CLOCK_THREAD_CPUTIME_ID
	if !silent && (info.signal < 1 || info.signal > lastSignal) {
		return fail(unix.EINVAL)
	}
	p.timerIDs++
	p.timers[id] = t.s.newInterval(t.arg[0], func(int64) {
		if target := p.m.thread(to); !silent && notify == notifyThread && target != nil {
			target.signal(info)
		} else if !silent && notify != notifyThread {
			p.signal(info)
		}
	})
	t.store32(t.arg[2], uint32(id))
	return 0
}

func (t *thread) timerDelete() int64 {
	v := t.p.timers[t.int(0)]
	if v == nil {
		return fail(unix.EINVAL)
	}
	v.stop()
	delete(t.p.timers, t.int(0))
	return 0
}
