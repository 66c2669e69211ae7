//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"hash/crc32"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// Computing takes no virtual time, but these things do.
const (
	callTakes = 2 * micro
	syncTakes = 2 * milli
	// clockTakes is the time of a reading of the clock. .NET makes a loop longer until it takes a microsecond.
	clockTakes = 1100
	// slice is the time after which a thread that only reads the clock lets others run.
	slice = 200 * micro
)

// Results of handlers that are not for the program.
const (
	blocked int64 = -10000 - iota // the thread waits; the handler is called again when something has changed
	native                        // the kernel executes the call, and the supervisor does not need the result
	handled                       // the handler has set the registers, or has ended the thread
)

func fail(no unix.Errno) int64 { return -int64(no) }

type thread struct {
	s         *Supervisor
	p         *Process
	id, real  int // the program sees only id
	name      string
	label     *label
	cpu       int64 // see charge
	cpuAtJump int64 // the value of cpu when a clock jump last shortened its wait; its next wait with a timeout resets it to 0
	regs      registers
	changed   bool // regs must be written before the thread continues
	isReady   bool
	gone      bool
	urgent    bool  // a compiler of the JVM; without it a loop without system calls would stay in the interpreter
	ownsFlags bool  // see AgentCall.Greet
	stalled   int64 // it does not run before this time
	timer     timer
	printed   time.Duration // when it last wrote to the standard output or error

	call
	idle      int                // polls and yields in a row that had no result
	stood     int                // the same while time stands still
	timeouts  int                // short waits in a row that had no result
	free      int                // calls in a row that took no time
	polledAt  [mostPolled]uint64 // see wokenAt
	epoll     int                // the descriptor of the instance for which it has waited last
	debt      debt
	forksPaid int64 // see forked
	spin      spin
	loop      loop
	clearTID  uint64 // see set_tid_address
	signalQueue

	nice, policy int
}

// call is the system call at which a thread has stopped.
type call struct {
	inCall   bool
	first    bool   // its handler is called for the first time
	isFree   bool   // it takes no time and is no event
	replaced bool   // the kernel has executed a call in its place
	faulted  bool   // it has used an address that the program does not have, so it fails with EFAULT
	invalid  bool   // it has a wrong value of time, so it fails with EINVAL
	named    string // the latest string that it has loaded
	nr       uint64
	arg      [6]uint64
	began    int64
	deadline int64
	due      int64  // the deadline that the program has asked for, if its poll has been made longer
	done     int    // bytes that it has moved so far
	data     []byte // that it has written
	waitMask *sigset
	futex    futexWait
	cloning  cloning
	child    *thread // of clone
	io       diskWait
	via      *crossing // over which it has reached its inode

	followsWall bool // its deadline is a value of the wall clock
}

func (t *thread) wake() {
	if !t.isReady && !t.gone {
		t.isReady = true
		t.s.timers.stop(&t.timer)
		t.s.ready = append(t.s.ready, t)
	}
}

// park takes the thread off the processor until a time, or until wake.
func (t *thread) park(until int64) {
	if t.isReady {
		t.isReady, t.s.ready = false, without(t.s.ready, t)
	}
	t.s.timers.set(&t.timer, until)
}

// rest lets a thread that polls or yields again and again sleep for longer and longer, up to two milliseconds. Else such
// a loop would need 500 calls for each millisecond.
func (t *thread) rest() {
	if t.s.stands {
		t.restWithoutTime()
		return
	}
	t.idle++
	if t.idle > 4 {
		d := micro << min(t.idle-2, 11)
		t.charge(d)
		t.park(t.s.now + d)
		t.waited(d)
	}
}

// pick returns the thread that runs next, or nil if all wait.
func (s *Supervisor) pick() *thread {
	for len(s.ready) > 0 {
		t := s.last
		if i := slices.IndexFunc(s.ready, func(t *thread) bool { return t.urgent }); i >= 0 {
			t = s.ready[i]
		} else if t == nil || !t.isReady || s.rand.IntN(s.odds) == 0 {
			t = s.ready[s.rand.IntN(len(s.ready))]
			s.last = t
		}
		switch m := t.p.m; {
		case m.paused:
			t.park(never)
			m.held = append(m.held, t)
		case t.p.stopped:
			t.park(never)
			t.p.held = append(t.p.held, t)
		case max(t.stalled, t.debt.until) > s.now:
			t.park(max(t.stalled, t.debt.until))
		default:
			return t
		}
	}
	return nil
}

// A thread that makes so many calls without time in a row may wait for a file. From then on it rests often.
const mostFree, freeBetweenRests = 50_000, 100

// step runs a thread until a system call that takes time, and handles that call. No other thread runs between the handler of a
// call without time and its execution by the kernel.
func (s *Supervisor) step(t *thread) {
	if t.inCall {
		if t.due != 0 && t.due <= s.now { // else signals could keep a poll from ever timing out
			t.deadline = t.due
		}
		s.serve(t)
		if !t.inCall && !s.stands {
			t.waited(s.now - t.began)
		}
		if t.inCall || !t.isReady || t.p.stopped || t.debt.until > s.now {
			return
		}
	}
	if t.stillSpins() {
		t.spun()
		return
	}
	s.shared.clock.limit = when(!s.stands, uptime+s.now+slice) // at 0 each reading stops, so all get one value
	for s.run(t) {
		killed := t.p.m.enforceLimit()
		if killed {
			return
		}
		t.getRegs(&t.regs)
		t.call = call{inCall: true, first: true, began: s.now, deadline: never}
		t.nr, t.arg = t.regs.call()
		if t.stopsOnlyForRewriting() {
			t.mapCode()
			continue
		}
		if t.free > mostFree && t.free%freeBetweenRests == 0 {
			t.free++
			t.park(s.now + t.loopRest())
			return
		}
		s.serve(t)
		if !t.isFree || t.inCall || !t.isReady {
			return
		}
		t.idle = 0
		t.free++
	}
}

// run lets a thread execute. It returns true if the thread has stopped at a system call.
func (s *Supervisor) run(t *thread) bool {
	if t.changed {
		t.setRegs(&t.regs)
		t.changed = false
	}
	t.sendSignals()
	c := s.shared.clock
	c.setFor(t)
	t.setHints()
	s.activity.begin(t)
	t.p.turns++
	turn := turn{t: t}
	for sig := unix.Signal(0); ; {
		s.checkHealth(t)
		status, spins := turn.run(sig)
		if !s.stands {
			t.charge(c.now - uptime - s.now)
			s.now = c.now - uptime
		}
		switch {
		case spins:
			t.spun()
			return false
		case status.Signal() == unix.SIGKILL: // the supervisor sends that only to threads that are stopped
			t.lost()
		case !status.Stopped():
			t.p.end(status)
			return false
		case status.TrapCause() == unix.PTRACE_EVENT_SECCOMP:
			return true
		}
		selects := status.StopSignal() == unix.SIGSEGV && t.leaveSelectStub()
		if selects {
			t.yield()
			return false
		}
		sig = t.received(status.StopSignal())
		if t.gone || t.p.stopped {
			return false
		}
	}
}

// checkHealth ends a run that was interrupted, or that would take too much of the host. It measures once for each tick of Watch.
func (s *Supervisor) checkHealth(t *thread) {
	s.checkInterrupt()
	if s.watch.ticked.Load() {
		s.watch.ticked.Store(false)
		s.tape.do(t.checkMemory)
		s.tape.do(t.checkLoop)
	}
}

// serve calls the handler of a thread's system call.
func (s *Supervisor) serve(t *thread) {
	if m := t.p.m; m.spare != nil && t.usesNetwork() {
		m.standBy()
		return
	}
	e, first := s.calls.lookup(t.nr), t.first
	s.served, t.isFree = t, e.is(free)
	ret := t.handle(e)
	t.first = false
	if (t.faulted || t.invalid) && ret != handled {
		t.leaveFutex()
		ret = fail(cmp.Or(when(t.faulted, unix.EFAULT), unix.EINVAL))
	}
	if first && (!t.isFree || ret == blocked) && !s.stands {
		s.now += callTakes
		t.charge(callTakes)
	}
	if ret == blocked {
		ret = t.interrupt()
	}
	if ret == blocked {
		t.idle, t.free = 0, 0
		if first && t.deadline != never {
			t.cpuAtJump = 0
		}
		t.park(t.deadline)
		t.alertMonitor()
		return
	}
	t.inCall = false
	if ret != native && ret != handled {
		t.regs.finish(ret)
		t.changed = true
	}
	if t.isFree {
		t.noteCheapCall()
		return
	}
	t.loop = loop{}
	if t.printsToConsole() { // a real path may be compiled into the program, and must not change the hash
		text := t.p.m.paths().fixedText(string(t.data))
		ret, t.data = ret+int64(len(text)-len(t.data)), []byte(text)
	}
	sum := crc32.ChecksumIEEE(t.data)
	s.record(t, ret, sum)
	t.noteEffect(sum)
	t.noteProgress()
	if !s.stands {
		t.p.m.worked(t)
	}
}

func (t *thread) printsToConsole() bool {
	if t.data == nil {
		return false
	}
	_, ok := objectOf[*console](t.file(0))
	return ok
}

// record adds a call to the hash. Addresses are left out, since they depend on the size of the environment.
func (s *Supervisor) record(t *thread, ret int64, sum uint32) {
	for _, v := range [...]uint64{uint64(s.now), uint64(t.p.m.index), uint64(t.id), t.nr, uint64(ret), uint64(sum)} {
		s.hash = (s.hash ^ v) * 0x9e3779b97f4a7c15
		s.hash ^= s.hash >> 29
	}
	if s.cfg.Trace != nil {
		if ret == native || ret == handled {
			ret = 0
		}
		s.cfg.Trace(Event{s.Now(), t.p.m.name, t.id, t.name, callName(t.nr), ret, t.data})
	}
}

func (t *thread) yield() int64 {
	if t.s.stands { // a sleep of microseconds ends at once, and a reading of the clock chooses no other thread
		t.stalled = 0
	} else {
		t.s.last = nil
	}
	t.rest()
	return 0
}

func without[T comparable](list []T, x T) []T {
	return slices.DeleteFunc(list, func(y T) bool { return x == y })
}

// when returns v if the condition holds, else zero.
func when[T any](yes bool, v T) (zero T) {
	if yes {
		return v
	}
	return zero
}
