//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Process is a process of a machine.
type Process struct {
	m                *Machine
	id, real         int // the program sees only id
	group, session   int
	threads          []*thread
	exe              string
	strings          [2]string // the arguments and the environment
	hasExecuted      bool      // a program since its fork
	sharesMemory     bool      // with its parent, until it executes a program
	heapEnd          uint64
	resident         int64 // bytes of memory, when they were last measured
	inherited        int64 // bytes that it has shared with its parent at first, if the machine has a limit
	faults           int64 // of the real process, at its last stop
	overLimit        OverLimit
	limits           limits
	settings         map[uint64]uint64 // of prctl, by the option that reads them
	prefixes         []Prefix          // see Command
	agent            agentState
	classDirectories string // see noteClassDirectory
	openFiles
	account

	awaited  []uint64 // the address of a private futex for each of its waiters
	examined []uint64 // see addShortcut
	cpuAtNap int64    // see endLongNap
	monitor  *thread  // see lengthenNap
	turns    int64    // of its threads

	parent      *Process    // nil if Machine.Start has started it, or if its parent has ended
	creator     *thread     // of the parent; its end causes deathSignal
	exitSignal  unix.Signal // for the parent
	deathSignal unix.Signal // see PR_SET_PDEATHSIG
	reapsOthers bool        // see PR_SET_CHILD_SUBREAPER
	vforked     *thread     // waits until this process executes a program or ends
	watchers    []*file     // its pidfds

	actions [lastSignal + 1]sigaction
	signals signalQueue // that all threads block
	stopped bool        // by a signal
	held    []*thread   // ready, but stopped

	timers           map[int]*interval
	timerIDs         int
	cpu, childrenCPU int64 // see charge

	refusal      *refusal // the latest one
	sinceRefusal int      // timed calls

	ended      bool
	status     unix.WaitStatus // of its latest change
	unreported bool            // no wait has returned the status
	exited     func(Status)
	onSocket   func(Socket)
	lookups    *Lookups
	atEnd      []func() // see SignalService
}

// firstAfterInit is the id of a machine's first process, and initID that of its parent. Programs treat the id 1 in a special way.
const firstAfterInit, initID = 100, 1

func (m *Machine) newProcess(real int, parent *Process) *thread {
	id := m.firstID() + m.lastID
	p := &Process{m: m, id: id, real: real, group: id, session: id, parent: parent, limits: defaultLimits(), timers: map[int]*interval{}}
	p.account, p.reapsOthers = m.firstAccount(), id == initID
	if o := parent; o != nil {
		p.group, p.session, p.exe, p.strings, p.heapEnd = o.group, o.session, o.exe, o.strings, o.heapEnd
		p.actions, p.limits, p.settings, p.account = o.actions, o.limits, o.settings, o.account
		p.onSocket, p.lookups, p.prefixes, p.agent = o.onSocket, o.lookups, o.prefixes, o.agent.inherited()
	}
	p.inheritFiles(parent)
	m.processes = append(m.processes, p)
	return p.newThread(real)
}

func (p *Process) newThread(real int) *thread {
	t := &thread{s: p.m.s, p: p, id: p.m.firstID() + p.m.lastID, real: real}
	p.m.lastID++
	t.timer.fire = t.wake
	p.threads = append(p.threads, t)
	t.wake()
	return t
}

// Signal sends a signal to the process.
func (p *Process) Signal(sig syscall.Signal) {
	_ = p.m.s.guard(func() { p.signal(siginfo{signal: int32(sig), code: sentByKill, pid: initID, uid: userID}) }) // Step reports a failure
}

// exit ends a thread.
func (t *thread) exit() int64 {
	p := t.p
	if len(p.threads) == 1 {
		return t.exitGroup()
	}
	// An idle worker of this pool exits while the virtual thread or the task that has printed lives on.
	if t.printed > 0 && !strings.HasPrefix(t.name, "ForkJoinPool") {
		if p.m.threadExits == nil {
			p.m.threadExits = map[time.Duration]time.Duration{}
		}
		p.m.threadExits[t.printed] = t.s.Now()
	}
	t.abandonLocks()
	if t.real != p.real {
		t.advance(unix.PTRACE_CONT, 0)
	} else { // the first thread stays stopped, because the kernel would not report its end
		t.store32(t.clearTID, 0)
	}
	t.remove()
	p.threads = without(p.threads, t)
	p.m.wakeFutex(futexKey{p, t.clearTID}, 1, allBits)
	for _, c := range slices.Clone(p.m.processes) {
		if c.creator == t {
			c.loseCreator(p)
		}
	}
	return handled
}

func (t *thread) exitGroup() int64 {
	t.p.end(unix.WaitStatus(t.arg[0] & 255 << 8))
	return handled
}

func (t *thread) remove() {
	t.leaveFutex()
	t.park(never)
	t.gone = true
	t.unlock()
}

// end removes a process. Its parent sees the given status.
func (p *Process) end(status unix.WaitStatus) {
	if p.ended {
		return
	}
	p.ended, p.status = true, status
	if status != 0 && status.Signal() != unix.SIGKILL && status.Signal() != unix.SIGTERM {
		p.noteFailure()
	}
	p.killInKernel()
	for _, v := range p.timers {
		v.stop()
	}
	p.closeFiles()
	p.m.undoSemaphores(p)
	p.releaseParent()
	p.leaveChildren()
	for _, f := range p.watchers {
		f.changed()
	}
	p.reportEnd()
	for _, f := range p.atEnd {
		f()
	}
	if p.exited != nil {
		p.exited(Status{Code: max(status.ExitStatus(), 0), Signal: max(status.Signal(), 0), OverLimit: p.overLimit})
	}
}

// killInKernel ends the real threads, and waits for that.
func (p *Process) killInKernel() {
	for _, t := range p.threads {
		t.remove()
	}
	if len(p.mappings) > 0 && p.existsInKernel() { // without shared memory no other process has its locks
		for _, t := range p.threads {
			t.abandonLocks()
		}
	}
	p.destroy()
}

// leaveChildren gives the children of a process that has ended to the nearest ancestor that wants them.
func (p *Process) leaveChildren() {
	heir := p.parent
	for heir != nil && !heir.reapsOthers {
		heir = heir.parent
	}
	for _, c := range slices.Clone(p.m.processes) {
		if c.parent != p {
			continue
		}
		c.parent, c.exitSignal = heir, unix.SIGCHLD
		if c.ended {
			c.reportEnd()
		} else {
			c.loseCreator(heir)
		}
	}
}

// loseCreator is called when the thread that has started the process ends. A thread of heir, which may be nil, takes its place.
func (p *Process) loseCreator(heir *Process) {
	p.creator = nil
	if heir != nil {
		p.creator = heir.threads[0]
	}
	if p.deathSignal != 0 {
		p.signal(siginfo{signal: int32(p.deathSignal), code: sentByKill, uid: userID})
	}
}

// process returns the process with an id, with 0 the caller's, or nil.
func (t *thread) process(id int) *Process {
	if i := slices.IndexFunc(t.p.m.processes, func(p *Process) bool { return p.id == id }); i >= 0 {
		return t.p.m.processes[i]
	}
	return when(id == 0, t.p)
}

// sibling returns the thread of the machine with an id, with 0 the caller, or nil.
func (t *thread) sibling(id int) *thread {
	if id == 0 {
		return t
	}
	return t.p.m.thread(id)
}

func (p *Process) parentID() int {
	if p.parent == nil {
		return when(p.id != initID, initID)
	}
	return p.parent.id
}
