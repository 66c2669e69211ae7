//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// interval is a timer of a program, which may repeat.
type interval struct {
	s        *Supervisor
	m        *Machine
	timer    timer
	clock    uint64
	cpu      *int64 // the processor time that it counts; nil if it counts virtual time
	due      int64  // in the time that it counts
	period   int64
	overruns int64 // of its latest expiry
	expired  func(times int64)

	followsWall bool // due is a value of the wall clock
}

func (m *Machine) newInterval(clock uint64, cpu *int64, expired func(times int64)) *interval {
	v := &interval{s: m.s, m: m, clock: clock, cpu: cpu, expired: expired}
	v.timer.fire, v.timer.of = v.fire, v
	return v
}

func (v *interval) now() int64 {
	if v.cpu != nil {
		return *v.cpu
	}
	return v.s.now
}

// arm waits until the timer can be due. Processor time passes more slowly than virtual time, so such a timer looks again and again.
func (v *interval) arm() {
	wait := max(v.due-v.now(), when(v.cpu != nil, tick))
	v.s.timers.set(&v.timer, min(v.s.now+wait, never-1))
}

func (v *interval) fire() {
	if v.now() < v.due {
		v.arm()
		return
	}
	v.overruns = 0
	if v.period > 0 && v.period < never {
		v.overruns = (v.now() - v.due) / v.period
		v.due += (1 + v.overruns) * v.period
		v.arm()
	}
	v.expired(1 + v.overruns)
}

func (v *interval) stop()       { v.s.timers.stop(&v.timer) }
func (v *interval) left() int64 { return when(v.timer.place != 0, max(v.due-v.now(), micro)) }

func (v *interval) set(first, period int64, absolute bool) {
	v.stop()
	v.period = period
	switch {
	case first == 0:
		return
	case v.cpu != nil:
		v.due = min(first+when(!absolute, *v.cpu), never)
	default:
		v.due, v.followsWall = v.m.instant(first, absolute, v.clock), absolute && isWall(int(int32(v.clock)))
	}
	v.arm()
}

// exchange stores the setting of a timer at old, and reads its new setting at next. Each may be null.
func (t *thread) exchange(v *interval, next, old uint64, unit int64, absolute bool) int64 {
	if v == nil {
		return fail(unix.EINVAL)
	}
	period, left := v.period, v.left()
	if next != 0 {
		newPeriod, first := t.loadTime(next, unit), t.loadTime(next+16, unit)
		if t.faulted || t.invalid {
			return fail(unix.EINVAL)
		}
		v.set(first, newPeriod, absolute)
	}
	if old != 0 {
		t.storeTime(old, period, unit)
		t.storeTime(old+16, left, unit)
	}
	return 0
}

// itimer returns a timer of setitimer, or nil. They have negative ids.
func (p *Process) itimer(which int) *interval {
	signals := [...]unix.Signal{unix.ITIMER_REAL: unix.SIGALRM, unix.ITIMER_VIRTUAL: unix.SIGVTALRM, unix.ITIMER_PROF: unix.SIGPROF}
	if which < 0 || which >= len(signals) {
		return nil
	}
	id := -1 - which
	if p.timers[id] == nil {
		p.timers[id] = p.m.newInterval(unix.CLOCK_MONOTONIC, when(which != unix.ITIMER_REAL, &p.cpu), func(int64) {
			p.signal(siginfo{signal: int32(signals[which]), code: sentByKernel})
		})
	}
	return p.timers[id]
}

func (t *thread) getitimer() int64 {
	t.rest() // a loop may wait for the timer
	return t.exchange(t.p.itimer(t.int(0)), 0, t.required(t.arg[1]), micro, false)
}

func (t *thread) alarm() int64 {
	v := t.p.itimer(unix.ITIMER_REAL)
	left := v.left()
	v.set(int64(uint32(t.arg[0]))*second, 0, false)
	return max((left+second/2)/second, when[int64](left > 0, 1))
}

// timerCreate reads a struct sigevent.
func (t *thread) timerCreate() int64 {
	const notifyNone, notifyThread = 1, 4
	p, id, clock, event, result := t.p, t.p.timerIDs, t.int(0), t.arg[1], t.required(t.arg[2])
	info, notify, to := siginfo{signal: int32(unix.SIGALRM), code: sentByTimer, pid: int32(id), value: uint64(id)}, uint32(0), 0
	if event != 0 {
		b := t.load(event, 20)
		info.value, info.signal, notify, to = le.Uint64(b), int32(le.Uint32(b[8:])), le.Uint32(b[12:]), int(le.Uint32(b[16:]))
	}
	if _, ok := t.readClock(clock); !ok || t.faulted || notify != notifyNone && (info.signal < 1 || info.signal > lastSignal) {
		return fail(unix.EINVAL)
	}
	p.timerIDs++
	p.timers[id] = t.p.m.newInterval(uint64(clock), t.cpuClock(clock), func(times int64) {
		queue, target := &p.signals, p.m.thread(to)
		if notify == notifyThread && target != nil {
			queue = &target.signalQueue
		}
		info.uid = int32(times - 1)
		switch {
		case notify == notifyNone || queue.overrun(info):
		case notify != notifyThread:
			p.signal(info)
		case target != nil:
			target.signal(info)
		}
	})
	t.store32(result, uint32(id))
	return 0
}

// overrun adds an expiry to the pending signal of the same timer. It reports whether there is one.
func (q *signalQueue) overrun(expiry siginfo) bool {
	for i := range q.queued {
		if s := &q.queued[i]; s.code == sentByTimer && s.pid == expiry.pid {
			s.uid += 1 + expiry.uid
			return true
		}
	}
	return false
}

// posixTimer returns the timer of timer_create that the first argument names, or nil.
func (t *thread) posixTimer() *interval { return when(t.int(0) >= 0, t.p.timers[t.int(0)]) }

// delivered notes the overruns of a timer whose signal the program gets.
func (p *Process) delivered(info siginfo) {
	if v := p.timers[int(info.pid)]; info.code == sentByTimer && v != nil {
		v.overruns = int64(info.uid)
	}
}

func (t *thread) timerOverruns() int64 {
	v := t.posixTimer()
	if v == nil {
		return fail(unix.EINVAL)
	}
	return v.overruns
}

func (t *thread) timerDelete() int64 {
	v := t.posixTimer()
	if v == nil {
		return fail(unix.EINVAL)
	}
	v.stop()
	delete(t.p.timers, t.int(0))
	return 0
}
