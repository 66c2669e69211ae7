//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// uptime is the monotonic clock at the start of the run. Go's runtime rejects 0.
const uptime = 1000 * second

// isWall reports whether a clock shows the date.
func isWall(clock int) bool {
	return clock == unix.CLOCK_REALTIME || clock == unix.CLOCK_REALTIME_COARSE || clock == unix.CLOCK_REALTIME_ALARM || clock == unix.CLOCK_TAI
}

// offset returns by how much a clock of the machine is ahead of the virtual time.
func (m *Machine) offset(clock uint64) int64 {
	if isWall(int(int32(clock))) {
		return m.s.epoch + m.s.jumped + m.skew
	}
	return uptime + m.s.jumped - m.lag
}

func (m *Machine) wall() int64      { return m.offset(unix.CLOCK_REALTIME) + m.s.now }
func (m *Machine) monotonic() int64 { return m.offset(unix.CLOCK_MONOTONIC) + m.s.now }

// cpuClock returns the processor time that a clock shows, or nil if it is another clock. A negative clock has the id of a thread or a process.
func (t *thread) cpuClock(clock int) *int64 {
	const perThread, kinds = 4, 3
	switch id := ^clock >> 3; {
	case clock == unix.CLOCK_PROCESS_CPUTIME_ID:
		return &t.p.cpu
	case clock == unix.CLOCK_THREAD_CPUTIME_ID:
		return &t.cpu
	case clock >= 0 || clock&kinds == kinds:
	case clock&perThread != 0 && t.sibling(id) != nil:
		return &t.sibling(id).cpu
	case clock&perThread == 0 && t.process(id) != nil:
		return &t.process(id).cpu
	}
	return nil
}

// readClock returns what a clock shows. ok is false if there is no such clock.
func (t *thread) readClock(clock int) (ns int64, ok bool) {
	if used := t.cpuClock(clock); used != nil {
		return *used, true
	}
	return t.s.now + t.p.m.offset(uint64(clock)), clock >= 0 && clock <= unix.CLOCK_BOOTTIME_ALARM || clock == unix.CLOCK_TAI
}

// charge adds virtual time to the processor time of the thread. That is the time of its calls and readings of the clock, and of
// the rests that stand for a busy loop.
func (t *thread) charge(d int64) {
	t.cpu += d
	t.p.cpu += d
	t.p.endLongNap(false)
}

// cpuTime returns the processor time of the process; see charge.
func (p *Process) cpuTime() int64 { return p.cpu }

// The following calls are for programs that do not use the library of vdso, and for rare clocks.

func (t *thread) clockGettime() int64 {
	ns, ok := t.readClock(t.int(0))
	if !ok {
		return fail(unix.EINVAL)
	}
	t.rest()
	return t.storeTime(t.required(t.arg[1]), ns, 1)
}

func (t *thread) gettimeofday() int64 {
	t.rest()
	t.store64(t.arg[1], 0)
	return t.storeTime(t.arg[0], t.p.m.wall(), micro)
}

func (t *thread) time() int64 {
	t.rest()
	t.store64(t.arg[0], uint64(t.p.m.wall()/second))
	return t.p.m.wall() / second
}

func (t *thread) clockGetres() int64 {
	if _, ok := t.readClock(t.int(0)); !ok {
		return fail(unix.EINVAL)
	}
	return t.storeTime(t.arg[1], 1, 1)
}

// adjustClock is adjtimex. It only tells that the clock is right.
func (t *thread) adjustClock(at uint64) int64 {
	if t.load32(t.required(at)) != 0 {
		return t.refuse("a change of the clock", unix.EPERM)
	}
	t.store(at, bytesOf(&unix.Timex{Status: unix.STA_PLL, Precision: 1, Tick: 10_000, Time: unix.NsecToTimeval(t.p.m.wall())}))
	return unix.TIME_OK
}

// tick is the unit of the call times.
const tick = 10 * milli

func (t *thread) times() int64 {
	t.rest()
	t.store64(t.arg[0], uint64(t.p.cpu/tick), 0, uint64(t.p.childrenCPU/tick), 0)
	return t.p.m.monotonic() / tick
}

func (t *thread) getrusage() int64 {
	cpu, known := map[int]int64{unix.RUSAGE_SELF: t.p.cpu, unix.RUSAGE_THREAD: t.cpu, unix.RUSAGE_CHILDREN: t.p.childrenCPU}[t.int(0)]
	if !known {
		return fail(unix.EINVAL)
	}
	t.rest()
	t.storeUsage(t.required(t.arg[1]), cpu)
	return 0
}

func (t *thread) storeUsage(at uint64, cpu int64) {
	const residentKB = 64 << 10 // the real figure differs between runs
	t.store(at, bytesOf(&unix.Rusage{Utime: unix.NsecToTimeval(cpu), Maxrss: residentKB}))
}

// instant returns the time of the run for a duration, or for an absolute value of a clock.
func (m *Machine) instant(d int64, absolute bool, clock uint64) int64 {
	switch {
	case d >= never:
		return never
	case absolute:
		return d - m.offset(clock)
	}
	return min(m.s.now+d, never)
}

// setDeadline ends the call after a duration, or at an absolute value of a clock.
func (t *thread) setDeadline(d int64, absolute bool, clock uint64) {
	t.deadline, t.followsWall = t.p.m.instant(d, absolute, clock), absolute && isWall(int(int32(clock)))
}

// waitAtMost sets the deadline of the call, when its handler runs for the first time.
func (t *thread) waitAtMost(d int64) {
	if t.first {
		t.setDeadline(d, false, 0)
	}
}

func (t *thread) expired() bool { return t.s.now >= t.deadline }

// loadTime reads a timespec (unit 1) or a timeval (unit 1000). It returns never for a null pointer. A wrong value makes the call
// fail with EINVAL.
func (t *thread) loadTime(at uint64, unit int64) int64 {
	if at == 0 {
		return never
	}
	b := t.load(at, 16)
	whole, part := int64(le.Uint64(b)), int64(le.Uint64(b[8:]))
	t.invalid = t.invalid || t.first && (whole < 0 || part < 0 || unit == 1 && part >= second)
	return parseTime(b, unit)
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

// sleep is nanosleep and clock_nanosleep.
func (t *thread) sleep(clock, flags, at, left uint64) int64 {
	absolute := flags&unix.TIMER_ABSTIME != 0
	if t.first {
		if _, ok := t.readClock(int(int32(clock))); !ok {
			return fail(unix.EINVAL)
		} else if t.cpuClock(int(int32(clock))) != nil {
			return t.refuse("a sleep by a clock of processor time", unix.EINVAL)
		}
		t.setDeadline(t.loadTime(t.required(at), 1), absolute, clock)
		if t.deadline < t.s.now+20*micro { // a loop with such sleeps is a poll
			t.stalled = max(t.stalled, t.deadline)
			return t.yield()
		}
		t.lengthenNap()
	}
	if t.expired() {
		return 0
	}
	if !absolute && t.pending|t.p.signals.pending != 0 {
		t.storeTime(left, t.deadline-t.s.now, 1)
	}
	return blocked
}
