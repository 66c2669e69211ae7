//go:build linux && (amd64 || arm64)

package supervisor

import (
	"math/bits"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

type sigset uint64

type sigaction struct{ handler, flags uint64 }

// siginfo is siginfo_t. value is also the status of a child, and for a timer pid and uid are its id and its overruns.
type siginfo struct {
	signal, errno, code, _, pid, uid int32
	value                            uint64
	_                                [96]byte
}

const (
	lastSignal                   = 64
	firstRealTime                = 32 // signals from this one on are queued; the others merge
	sigDefault, sigIgnore        = 0, 1
	saNoChildStop, saNoChildWait = 1, 2
	saRestart, saResetHand       = 0x1000_0000, 0x8000_0000

	sentByKill, sentByKernel, sentByTimer, sentByTgkill = 0, 0x80, -2, -6
)

func bit(sig unix.Signal) sigset { return 1 << (sig - 1) }

func (s sigset) has(sig unix.Signal) bool { return s&bit(sig) != 0 }
func (s sigset) lowest() unix.Signal      { return unix.Signal(bits.TrailingZeros64(uint64(s)) + 1) }

var (
	// inconsequential are the signals that do nothing by default.
	inconsequential = bit(unix.SIGCHLD) | bit(unix.SIGURG) | bit(unix.SIGWINCH) | bit(unix.SIGCONT)
	// stopping are the signals that stop a process by default.
	stopping = bit(unix.SIGSTOP) | bit(unix.SIGTSTP) | bit(unix.SIGTTIN) | bit(unix.SIGTTOU)
	// unblockable are the signals that no mask or handler affects.
	unblockable = bit(unix.SIGKILL) | bit(unix.SIGSTOP)
	// traps are the signals that an instruction can cause.
	traps = bit(unix.SIGSEGV) | bit(unix.SIGBUS) | bit(unix.SIGFPE) | bit(unix.SIGILL) | bit(unix.SIGTRAP)
)

// signalQueue has the signals that a thread, or any thread of a process, has not received yet.
type signalQueue struct {
	pending sigset
	queued  []queuedSignal
}

type queuedSignal struct {
	siginfo
	sent bool // the kernel has it
}

// mostQueued is the number of signals that a queue holds.
const mostQueued = 1024

func (q *signalQueue) add(info siginfo) {
	sig := unix.Signal(info.signal)
	if len(q.queued) < mostQueued && sig >= firstRealTime || !q.pending.has(sig) {
		q.pending, q.queued = q.pending|bit(sig), append(q.queued, queuedSignal{siginfo: info})
	}
}

// take removes the lowest signal of a set. If the kernel has it already, received drops it.
func (q *signalQueue) take(set sigset) (info siginfo, ok bool) {
	if q.pending&set == 0 {
		return info, false
	}
	sig := (q.pending & set).lowest()
	same := func(s queuedSignal) bool { return s.signal == int32(sig) }
	i := slices.IndexFunc(q.queued, same)
	info = q.queued[i].siginfo
	q.queued = slices.Delete(q.queued, i, i+1)
	if !slices.ContainsFunc(q.queued, same) {
		q.pending &^= bit(sig)
	}
	return info, true
}

func (q *signalQueue) discard(set sigset) {
	q.pending &^= set
	q.queued = slices.DeleteFunc(q.queued, func(s queuedSignal) bool { return set.has(unix.Signal(s.signal)) })
}

// send passes the new signals to the kernel.
func (q *signalQueue) send(raise func(unix.Signal)) {
	for i := range q.queued {
		if s := &q.queued[i]; !s.sent {
			s.sent = true
			raise(unix.Signal(s.signal))
		}
	}
}

// discard drops pending signals of the process and of all its threads.
func (p *Process) discard(set sigset) {
	p.signals.discard(set)
	for _, t := range p.threads {
		t.signalQueue.discard(set)
	}
}

// mask returns the signals that the thread blocks now.
func (t *thread) mask() (mask sigset) {
	if t.inCall && t.waitMask != nil {
		return *t.waitMask &^ unblockable
	}
	t.query(unix.PTRACE_GETSIGMASK, 8, bytesOf(&mask))
	return mask
}

// maskWhileWaiting reads the mask that a call such as ppoll uses in place of the thread's.
func (t *thread) maskWhileWaiting(at uint64) {
	if at != 0 && t.first {
		t.waitMask = new(sigset(t.load64(at)))
	}
}

// ignores reports whether a signal has no effect. For process 1 signals have no default actions.
func (p *Process) ignores(sig unix.Signal) bool {
	h := p.actions[sig].handler
	return h == sigIgnore || h == sigDefault && (inconsequential.has(sig) || p.id == initID && !unblockable.has(sig))
}

// signal gives a signal to the first thread that accepts it. If all block it, it waits for the first one that unblocks it.
func (p *Process) signal(info siginfo) {
	if p.ended {
		return
	}
	p.noteSignal(info)
	sig := unix.Signal(info.signal)
	for _, t := range p.threads {
		if !t.mask().has(sig) {
			t.signal(info)
			return
		}
	}
	p.controlJob(sig)
	p.signals.add(info)
	p.signalled()
}

func (t *thread) signal(info siginfo) {
	p, sig := t.p, unix.Signal(info.signal)
	masked := t.mask().has(sig)
	p.controlJob(sig)
	switch {
	case !masked && p.ignores(sig):
	case sig == unix.SIGKILL || !masked && p.actions[sig].handler == sigDefault && (!p.stopped || stopping.has(sig)):
		p.defaultAction(sig)
	default:
		t.signalQueue.add(info)
		if t.inCall && !masked {
			t.wake()
		}
		p.signalled()
	}
}

// defaultAction stops or ends the process.
func (p *Process) defaultAction(sig unix.Signal) {
	if stopping.has(sig) {
		p.stop(sig)
	} else {
		p.end(unix.WaitStatus(sig))
	}
}

// signalled wakes the threads that wait for blocked signals.
func (p *Process) signalled() {
	p.wakeIn(unix.SYS_RT_SIGTIMEDWAIT)
	for _, f := range p.m.signalFiles {
		f.changed()
	}
}

// wakeIn wakes the threads that wait in one of some calls.
func (p *Process) wakeIn(calls ...uint64) {
	for _, t := range p.threads {
		if t.inCall && slices.Contains(calls, t.nr) {
			t.wake()
		}
	}
}

// sendSignals passes signals to the kernel just before the thread runs, so that they arrive at a known instruction.
func (t *thread) sendSignals() {
	if t.pending|t.p.signals.pending != 0 {
		t.signalQueue.send(t.raise)
		t.p.signals.send(t.p.raise)
	}
}

// interrupt returns the result of a waiting call that a signal ends, or blocked.
func (t *thread) interrupt() int64 {
	due, e := t.pending|t.p.signals.pending, t.s.calls.lookup(t.nr)
	if due == 0 || t.child != nil || t.io.waits || e.is(deaf) {
		return blocked
	}
	due &^= t.mask()
	if due == 0 {
		return blocked
	}
	t.leaveFutex()
	action := t.p.actions[due.lowest()]
	switch {
	case t.done > 0:
		return int64(t.done)
	case t.waitMask != nil: // the kernel runs the handler with this mask, and restores the thread's own afterwards
		t.sendSignals()
		t.syscall(unix.SYS_RT_SIGSUSPEND, t.s.shared.scratch(words(uint64(*t.waitMask))), 8)
	case t.futex.locks || e.is(restarts) && t.deadline == never && action.flags&saRestart != 0:
		t.regs.rewind()
		t.changed = true
		return handled
	}
	return fail(unix.EINTR)
}

// received decides about a signal that the kernel is about to deliver. It returns 0 to drop it.
func (t *thread) received(sig unix.Signal) unix.Signal {
	if sig == unix.SIGSTOP { // see Watch
		return 0
	}
	var info siginfo
	t.query(unix.PTRACE_GETSIGINFO, 0, bytesOf(&info))
	p := t.p
	switch ours := (info.code == sentByTgkill || info.code == sentByKill) && int(info.pid) == unix.Getpid(); {
	case ours:
		queue := &p.signals
		if info.code == sentByTgkill {
			queue = &t.signalQueue
		}
		given, pending := queue.take(bit(sig))
		if !pending || p.ignores(sig) {
			return 0
		}
		p.delivered(given)
		t.ptrace(unix.PTRACE_SETSIGINFO, 0, unsafe.Pointer(&given))
	case !traps.has(sig) || info.code <= 0:
		return 0 // its time is not reproducible
	case sig == unix.SIGSEGV && t.readCounter(), sig == unix.SIGILL && t.readRandom():
		return 0
	}
	a := &p.actions[sig]
	if a.handler <= sigIgnore {
		p.defaultAction(sig)
		return 0
	} else if a.flags&saResetHand != 0 {
		*a = sigaction{}
	}
	return sig
}

// Ignores reports whether a signal has no effect on the oldest process of the machine.
func (m *Machine) Ignores(sig unix.Signal) bool {
	return len(m.processes) > 0 && m.processes[0].ignores(sig)
}
