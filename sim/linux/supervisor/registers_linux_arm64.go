package supervisor

import "golang.org/x/sys/unix"

// registers are those of a stopped thread.
type registers struct {
	unix.PtraceRegs
	nr, _ int32 // of the current call, or -1; the kernel reads x8 only when a call begins
}

// extendedSets are the register sets of ptrace beside the general-purpose one, such as the vector registers.
var extendedSets = [...]uintptr{unix.NT_PRFPREG, unix.NT_ARM_TLS}

const (
	instructionSize = 4
	// hidden is the register that ptrace can neither read nor write at the end of a call. It shows the kind of the stop instead.
	hidden = 7
	// numberRegister has the number of a call that begins.
	numberRegister = 8
	// zeroRegister is the number of xzr in an instruction. As the base of an address it is sp.
	zeroRegister = 31
)

func (t *thread) getRegs(r *registers) {
	t.transferRegs(unix.PTRACE_GETREGSET, r)
	t.s.tape.keep(askPtrace, bytesOf(r))
}

func (t *thread) setRegs(r *registers) { t.transferRegs(unix.PTRACE_SETREGSET, r) }

func (t *thread) transferRegs(request int, r *registers) {
	t.registerSet(request, unix.NT_PRSTATUS, bytesOf(&r.PtraceRegs))
	t.registerSet(request, unix.NT_ARM_SYSTEM_CALL, bytesOf(&r.nr))
}

func (r *registers) pc() uint64         { return r.Pc }
func (r *registers) sp() uint64         { return r.Sp }
func (r *registers) result() int64      { return int64(r.Regs[0]) }
func (r *registers) inCall() bool       { return r.nr >= 0 }
func (r *registers) jump(pc, sp uint64) { r.Pc, r.Sp = pc, sp }

// get and set take the number of a register from the lowest bits of an instruction's field.
func (r *registers) get(field uint32) uint64 {
	if n := field & 31; n != zeroRegister {
		return r.Regs[n]
	}
	return 0
}

func (r *registers) set(field uint32, value uint64) {
	if n := field & 31; n != zeroRegister {
		r.Regs[n] = value
	}
}

func (r *registers) call() (nr uint64, args [6]uint64) { return uint64(r.nr), [6]uint64(r.Regs[:]) }

func (r *registers) setCall(nr uint64, a [6]uint64) {
	r.nr = int32(nr)
	copy(r.Regs[:], a[:])
}

// startCall makes the thread execute the instruction for a system call at an address.
func (r *registers) startCall(code, nr uint64, a [6]uint64) {
	r.setCall(noCall, a)
	r.Pc, r.Regs[numberRegister] = code, nr
}

// finish ends the current call with a result, which replaces its first argument.
func (r *registers) finish(ret int64) { r.Regs[0], r.nr = uint64(ret), -1 }

// rewind makes the thread repeat the current call. The registers must be those of its beginning.
func (r *registers) rewind() { r.nr, r.Pc = -1, r.Pc-instructionSize }

// beginProgram is called for the registers with which the kernel has loaded a program.
func (r *registers) beginProgram() {
	r.finish(0)
	r.Regs[hidden] = 0
}

// takeHidden completes registers from the end of a call with those from its beginning.
func (r *registers) takeHidden(begun *registers) { r.Regs[hidden] = begun.Regs[hidden] }

// setHidden writes the hidden register at the stop of a call that it then skips.
func (t *puppet) setHidden(r registers) {
	r.startCall(sharedAt+syscallOff, unix.SYS_GETPID, [6]uint64{})
	t.runToFilter(&r)
	t.setRegs(&r)
	t.result(1)
}

func (t *thread) instruction(at uint64) uint32 { return le.Uint32(t.peek(at, instructionSize)) }

// interruptedCall returns the system call in which a signal has stopped the thread, if there is one. The kernel has already
// prepared its repetition.
func (t *thread) interruptedCall(r *registers) (nr uint64, ok bool) {
	return r.Regs[numberRegister], t.instruction(r.Pc) == svc
}

// readCounter emulates a reading of the counter or of its frequency. It returns false if another instruction has faulted.
func (t *thread) readCounter() bool {
	r, c := &t.regs, t.s.shared.clock
	t.getRegs(r)
	switch code := t.instruction(r.Pc); code &^ 31 {
	case mrsCounter, mrsOrderedCounter:
		c.now += clockTakes
		r.set(code, uint64(c.now))
	case mrsFrequency:
		r.set(code, uint64(second))
	default:
		return false
	}
	r.Pc += instructionSize
	t.setRegs(r)
	return true
}

// readRandom emulates nothing, because programs are told that the processor has no random numbers.
func (t *thread) readRandom() bool { return false }
