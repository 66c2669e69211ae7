package supervisor

import (
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor/internal/rdtsc"
)

// registers are those of a stopped thread.
type registers unix.PtraceRegs

// extendedSets are the register sets of ptrace beside the general-purpose one, such as the vector registers.
var extendedSets = [...]uintptr{unix.NT_X86_XSTATE}

func (t *thread) getRegs(r *registers) { t.query(unix.PTRACE_GETREGS, 0, bytesOf(r)) }
func (t *thread) setRegs(r *registers) { t.ptrace(unix.PTRACE_SETREGS, 0, unsafe.Pointer(r)) }

func (r *registers) pc() uint64         { return r.Rip }
func (r *registers) sp() uint64         { return r.Rsp }
func (r *registers) result() int64      { return int64(r.Rax) }
func (r *registers) inCall() bool       { return int64(r.Orig_rax) >= 0 }
func (r *registers) jump(pc, sp uint64) { r.Rip, r.Rsp = pc, sp }

func (r *registers) call() (nr uint64, args [6]uint64) {
	return r.Orig_rax, [6]uint64{r.Rdi, r.Rsi, r.Rdx, r.R10, r.R8, r.R9}
}

func (r *registers) setCall(nr uint64, a [6]uint64) {
	r.Orig_rax, r.Rdi, r.Rsi, r.Rdx, r.R10, r.R8, r.R9 = nr, a[0], a[1], a[2], a[3], a[4], a[5]
}

// startCall makes the thread execute the instruction for a system call at an address.
func (r *registers) startCall(code, nr uint64, a [6]uint64) {
	r.setCall(noCall, a)
	r.Rip, r.Rax = code, nr
}

// finish ends the current call with a result.
func (r *registers) finish(ret int64) { r.Rax, r.Orig_rax = uint64(ret), noCall }

// rewind makes the thread repeat the current call.
func (r *registers) rewind() {
	r.Rax, r.Orig_rax, r.Rip = r.Orig_rax, noCall, r.Rip-uint64(len(syscallCode))
}

// beginProgram is called for the registers with which the kernel has loaded a program.
func (r *registers) beginProgram() { r.finish(0) }

// This processor hides no register at the end of a call.
func (*registers) takeHidden(*registers) {}
func (*puppet) setHidden(registers)      {}

// interruptedCall returns the system call in which a signal has stopped the thread, if there is one.
func (*thread) interruptedCall(r *registers) (nr uint64, ok bool) { return r.Orig_rax, r.inCall() }

func (t *thread) singleStep() unix.WaitStatus { return t.advance(unix.PTRACE_SINGLESTEP, 0) }

// state returns all that the next instructions of a stopped thread depend on, except its memory. ok is false if the thread
// must not execute a single instruction: at a system call, or at pushf, which would show the trap flag.
func (t *thread) state() (state string, ok bool) {
	var r registers
	t.getRegs(&r)
	if code := t.peek(r.Rip, 2); r.inCall() || string(code) == syscallCode || code[0] == 0x9c {
		return "", false
	}
	var floats [512]byte
	t.query(unix.PTRACE_GETFPREGS, 0, floats[:])
	r.Eflags &= 0xcd5 // the arithmetic flags and the direction
	return string(bytesOf(&r)) + string(floats[32:416]), true
}

// originalCode returns n bytes of code, with the first instruction as it was before rewriteReaders.
func (t *thread) originalCode(at uint64, n int) string {
	code := string(t.peek(at, n))
	for _, x := range standIns {
		if rest, ok := strings.CutPrefix(code, x.faulting); ok && t.s.rewrites {
			return x.original + rest
		}
	}
	return code
}

// readCounter emulates rdtsc and rdtscp. It returns false if another instruction has faulted.
func (t *thread) readCounter() bool {
	r := &t.regs
	t.getRegs(r)
	shortened := t.shortenCounter(r.Rip)
	if shortened {
		return true
	}
	switch code := t.originalCode(r.Rip, 3); {
	case code[:2] == rdtsc.RDTSC:
		r.Rip += 2
	case code == rdtsc.RDTSCP:
		r.Rip, r.Rcx = r.Rip+3, 0
	default:
		return false
	}
	c := t.s.shared.clock
	c.now += clockTakes
	r.Rax, r.Rdx = uint64(uint32(c.now)), uint64(c.now>>32)
	t.setRegs(r)
	return true
}

// readRandom emulates a rewritten rdrand or rdseed. It returns false if another instruction has faulted.
func (t *thread) readRandom() bool {
	const carry, arithmeticFlags = 1, 0x8d5
	r := &t.regs
	t.getRegs(r)
	in, ok := rdtsc.DecodeRandom(t.peek(r.Rip, rdtsc.LongestRandom), randomStandIn)
	if !ok {
		return false
	}
	to := [...]*uint64{&r.Rax, &r.Rcx, &r.Rdx, &r.Rbx, &r.Rsp, &r.Rbp, &r.Rsi, &r.Rdi, &r.R8, &r.R9, &r.R10, &r.R11, &r.R12, &r.R13, &r.R14, &r.R15}[in.Register]
	kept := when(in.Bits == 16, *to&^0xffff)
	*to = kept | le.Uint64(t.p.m.randomBytes(8))>>(64-in.Bits)
	r.Rip, r.Eflags = r.Rip+uint64(in.Size()), r.Eflags&^arithmeticFlags|carry
	t.setRegs(r)
	return true
}
