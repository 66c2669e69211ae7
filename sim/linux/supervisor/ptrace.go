//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"unsafe"

	"golang.org/x/sys/unix"
)

const traceOptions = unix.PTRACE_O_TRACESECCOMP | unix.PTRACE_O_TRACESYSGOOD | unix.PTRACE_O_EXITKILL |
	unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_TRACEFORK | unix.PTRACE_O_TRACEVFORK | unix.PTRACE_O_TRACEEXEC

// noCall is the number of a call that the kernel skips.
const noCall = ^uint64(0)

// syscallStop is the signal of a stop at the beginning or the end of a system call.
const syscallStop = unix.SIGTRAP | 0x80

// ptrace makes a request that has no answer.
func (t *thread) ptrace(request int, addr uintptr, data unsafe.Pointer) {
	if t.s.tape.replays() {
		return
	}
	_, _, no := unix.RawSyscall6(unix.SYS_PTRACE, uintptr(request), uintptr(t.real), addr, uintptr(data), 0, 0)
	if no == unix.ESRCH {
		t.lost()
	} else if no == unix.EPERM {
		check(&forbidden{fmt.Sprintf("ptrace request %#x", request), no})
	} else if no != 0 {
		check(fmt.Errorf("ptrace request %#x: %w", request, no))
	}
}

// query makes a request of ptrace that fills an answer.
func (t *thread) query(request int, addr uintptr, answer []byte) {
	t.ptrace(request, addr, unsafe.Pointer(&answer[0]))
	t.s.tape.keep(askPtrace, answer)
}

// lost ends the run, because the kernel has ended a thread that was stopped.
func (t *thread) lost() {
	t.stuck("The host may be out of memory: try fewer --jobs", "was killed from outside the simulation")
}

// registerSet reads or writes a set of registers, without the tape. It returns the part of b that they take.
func (t *thread) registerSet(request int, set uintptr, b []byte) []byte {
	v := unix.Iovec{Base: &b[0], Len: uint64(len(b))}
	t.ptrace(request, set, unsafe.Pointer(&v))
	return b[:v.Len]
}

func (t *thread) resume(request int, sig unix.Signal) {
	_, _, _ = unix.RawSyscall6(unix.SYS_PTRACE, uintptr(request), uintptr(t.real), 0, uintptr(sig), 0, 0) // wait reports an end
}

// advance lets the thread run until its next stop.
func (t *thread) advance(request int, sig unix.Signal) (status unix.WaitStatus) {
	t.s.tape.ask(askStop, bytesOf(&status), func() { status = t.nextStop(request, sig) })
	return status
}

func (t *thread) nextStop(request int, sig unix.Signal) unix.WaitStatus {
	which := t.real
	if sig != 0 { // it may end all threads, and the kernel reports the first thread only after the others
		which = t.relatives()
	}
	t.resume(request, sig)
	for {
		if id, status := t.p.wait(which); id == t.real || id < 0 {
			return status
		}
	}
}

// relatives returns the argument of wait for all threads of the process group. With -1 the parent of copies would take their
// stops from the supervisors that trace them.
func (t *thread) relatives() int {
	group, err := unix.Getpgid(t.real)
	if err != nil {
		return t.real
	}
	return -group
}

// advanceExec lets the thread run until it has a new program, or until its execve has failed.
func (t *thread) advanceExec() unix.WaitStatus {
	return taped(&t.s.tape, func() unix.WaitStatus {
		which := t.relatives()
		t.resume(unix.PTRACE_SYSCALL, 0)
		for {
			id, status := wait(which)
			if id < 0 || id == t.real || status.TrapCause() == unix.PTRACE_EVENT_EXEC {
				return status
			}
		}
	})
}

// newChild returns the id of the thread that a clone has just made, when that has stopped.
func (t *thread) newChild() int {
	var real int
	t.query(unix.PTRACE_GETEVENTMSG, 0, bytesOf(&real))
	t.s.tape.do(func() { wait(real) })
	return t.s.tape.id(real)
}

// wait returns the next stop or the end of a thread. It returns -1 if there is no such thread.
func wait(id int) (int, unix.WaitStatus) { return waitWithUsage(id, nil) }

// wait is the function wait for a thread of this process.
func (p *Process) wait(id int) (int, unix.WaitStatus) {
	if !p.m.isLimited() {
		return wait(id)
	}
	var usage unix.Rusage
	got, status := waitWithUsage(id, &usage)
	p.noteFaults(&usage)
	return got, status
}

func waitWithUsage(id int, usage *unix.Rusage) (int, unix.WaitStatus) {
	for {
		status := unix.WaitStatus(unix.SIGKILL)
		got, _, no := unix.Syscall6(unix.SYS_WAIT4, uintptr(id), uintptr(unsafe.Pointer(&status)), unix.WALL|unix.WNOTHREAD, uintptr(unsafe.Pointer(usage)), 0, 0)
		if no != unix.EINTR {
			return int(got), status
		}
	}
}

// syscall lets the kernel execute a system call in the thread. The first one takes the place of the call at which the
// thread has stopped. The program gets its own registers back when the thread continues.
func (t *thread) syscall(nr uint64, args ...uint64) int64 {
	var a [6]uint64
	copy(a[:], args)
	if t.replaced {
		return t.syscallAt(sharedAt+syscallOff, nr, a)
	}
	t.replace(nr, a)
	return t.result(1)
}

// same lets the kernel execute the call as it is, and returns the result.
func (t *thread) same() int64 { return t.syscall(t.nr, t.arg[:]...) }

// replace changes the call at which the thread has stopped.
func (t *thread) replace(nr uint64, a [6]uint64) {
	if t.replaced = true; nr != t.nr || a != t.arg {
		r := t.regs
		r.setCall(nr, a)
		t.setRegs(&r)
	}
}

// syscallAt executes the instruction for a system call at an address.
func (t *thread) syscallAt(code, nr uint64, a [6]uint64) int64 {
	r := t.regs
	r.startCall(code, nr, a)
	t.setRegs(&r)
	return t.result(2)
}

// result runs the thread to the end of a system call, which is the n-th stop of this kind.
func (t *thread) result(n int) (ret int64) {
	t.s.tape.ask(askResult, bytesOf(&ret), func() { ret = t.awaitResult(n) })
	return ret
}

func (t *thread) awaitResult(n int) int64 {
	for n > 0 {
		switch status := t.advance(unix.PTRACE_SYSCALL, 0); {
		case !status.Stopped():
			t.lost()
		case status.StopSignal() == syscallStop:
			n--
		}
	}
	var r registers
	t.getRegs(&r)
	return r.result()
}

// must returns the result of a system call that the supervisor needs.
func (t *thread) must(what string, ret int64) uint64 {
	if ret < 0 && ret > -4096 {
		check(fmt.Errorf("%s for %s: %w", what, t.p.exe, unix.Errno(-ret)))
	}
	return uint64(ret)
}
