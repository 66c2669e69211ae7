//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"unsafe"

	"golang.org/x/sys/unix"
)

// puppet is a real thread that only executes calls of the supervisor, while an image or a copy is made. It blocks all signals.
type puppet struct {
	thread
	work uint64 // the address of a page for arguments
}

func (p *Process) puppet(real int, work uint64) *puppet {
	t := &puppet{thread{s: p.m.s, p: p, id: p.id, real: real}, work}
	t.getRegs(&t.regs)
	t.regs.jump(0, 0) // sigaltstack depends on the stack pointer
	return t
}

// perform makes a system call that must succeed.
func (t *puppet) perform(nr uint64, args ...uint64) uint64 {
	var a [6]uint64
	copy(a[:], args)
	return t.must(callName(nr), t.syscallAt(sharedAt+syscallOff, nr, a))
}

// argument copies bytes into the process, and returns their address. The next call overwrites them.
func (t *puppet) argument(b []byte) uint64 {
	t.store(t.work, b)
	return t.work
}

// fork returns the id of a stopped copy of the process, with one thread.
func (t *puppet) fork() int { return t.spawn(unix.CLONE_PARENT|uint64(unix.SIGCHLD), 0) }

// addThread returns the id of a new thread, which is stopped.
func (t *puppet) addThread(clearTID uint64) int {
	const shares = unix.CLONE_VM | unix.CLONE_FS | unix.CLONE_FILES | unix.CLONE_SIGHAND | unix.CLONE_THREAD | unix.CLONE_SYSVSEM
	return t.spawn(shares|unix.CLONE_CHILD_CLEARTID, clearTID)
}

func (t *puppet) spawn(flags, clearTID uint64) int {
	args := []uint64{flags, cloneChildTID: clearTID}
	real := int(t.perform(unix.SYS_CLONE, args...))
	wait(real)
	return real
}

// threadImage is what the kernel has of a stopped thread. A fork loses it.
type threadImage struct {
	first    bool // it has the id of its process
	atFilter bool // the filter has stopped it, and the kernel may still execute the call
	regs     registers
	extended [len(extendedSets)][]byte // the other registers
	mask     sigset
	altStack altStack
	robust   uint64
}

// altStack is stack_t: an address, flags and a size.
type altStack [3]uint64

func (s altStack) size() uint64 { return s[2] }

// capture makes a puppet of a thread, for good, and returns the state that it had. It lacks the alternate stack.
func (t *thread) capture() (*puppet, threadImage) {
	u := t.p.puppet(t.real, 0)
	im := threadImage{first: t.real == t.p.real, robust: t.robustList()}
	u.getRegs(&im.regs)
	for i, set := range extendedSets {
		im.extended[i] = u.registerSet(unix.PTRACE_GETREGSET, set, make([]byte, 16<<10))
	}
	u.query(unix.PTRACE_GETSIGMASK, 8, bytesOf(&im.mask))
	u.setMask(^sigset(0))
	var stop siginfo
	u.query(unix.PTRACE_GETSIGINFO, 0, bytesOf(&stop))
	switch stop.code {
	case int32(syscallStop):
		im.regs.takeHidden(&t.regs)
	case int32(unix.SIGTRAP) | unix.PTRACE_EVENT_SECCOMP<<8:
		im.atFilter = im.regs.inCall()
		u.regs.finish(0)
		u.setRegs(&u.regs)
		u.result(1)
	}
	return u, im
}

func (t *puppet) altStack() (stack altStack) {
	t.perform(unix.SYS_SIGALTSTACK, 0, t.work)
	t.gather(bytesOf(&stack), span{t.work, pageSize})
	return stack
}

// become makes the puppet the thread of an image, at the same kind of stop.
func (t *puppet) become(im *threadImage) {
	if im.robust != 0 {
		t.perform(unix.SYS_SET_ROBUST_LIST, im.robust, robustHeadSize)
	}
	if im.atFilter {
		again := im.regs
		again.rewind()
		t.runToFilter(&again)
	} else {
		t.setHidden(im.regs)
	}
	t.setRegs(&im.regs)
	for i, set := range extendedSets {
		t.registerSet(unix.PTRACE_SETREGSET, set, im.extended[i])
	}
	t.setMask(im.mask)
}

// runToFilter continues with registers that begin a system call, until the filter stops it.
func (t *puppet) runToFilter(r *registers) {
	t.setRegs(r)
	status := t.advance(unix.PTRACE_CONT, 0)
	if status.TrapCause() != unix.PTRACE_EVENT_SECCOMP {
		check(fmt.Errorf("a copy of %s has not returned to its system call", t.p.exe))
	}
}

func (t *puppet) setMask(mask sigset) { t.ptrace(unix.PTRACE_SETSIGMASK, 8, unsafe.Pointer(&mask)) }
