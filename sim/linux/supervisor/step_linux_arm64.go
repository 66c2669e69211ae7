package supervisor

import "golang.org/x/sys/unix"

// Without the atomic instructions of Armv8.1, a program changes shared memory by an exclusive load and an exclusive store. That store
// fails after each stop, and the program tries again. So in single steps each such update would look like a loop that waits.
// Therefore one step takes the whole sequence, and the supervisor executes its store. No other thread runs in between.

// longestExclusive bounds the instructions of such a sequence.
const longestExclusive = 16

// exclusive reports whether an instruction is of the family of ldxr, or of that of stxr.
func exclusive(code uint32) (loads, stores bool) {
	const loadBit = 1 << 22
	is := code&0x3fa0_0000 == 0x0800_0000 || code&0xbfa0_0000 == 0x8820_0000 // of one register; of a pair
	return is && code&loadBit != 0, is && code&loadBit == 0
}

// state returns all that the next instructions of a stopped thread depend on, except its memory. ok is false if the thread
// must not execute a single instruction: at a system call, or at an exclusive store.
func (t *thread) state() (state string, ok bool) {
	var r registers
	t.getRegs(&r)
	code := t.instruction(r.Pc)
	if _, stores := exclusive(code); r.inCall() || code == svc || stores {
		return "", false
	}
	floats := t.registerSet(unix.PTRACE_GETREGSET, unix.NT_PRFPREG, make([]byte, 32*16))
	r.Pstate &= 0xf000_0000 // the arithmetic flags
	return string(bytesOf(&r)) + string(floats), true
}

func (t *thread) singleStep() unix.WaitStatus {
	var r registers
	t.getRegs(&r)
	begin, store := r.Pc, t.findExclusiveStore(r.Pc)
	status := t.advance(unix.PTRACE_SINGLESTEP, 0)
	for last := begin; store != 0 && status.StopSignal() == unix.SIGTRAP; last = r.Pc {
		t.getRegs(&r)
		if r.Pc == store {
			t.storeExclusive(r)
		}
		if r.Pc <= last || r.Pc >= store {
			break
		}
		status = t.advance(unix.PTRACE_SINGLESTEP, 0)
	}
	return status
}

// findExclusiveStore returns the address of the store that ends a sequence, or 0 if none begins at pc.
func (t *thread) findExclusiveStore(pc uint64) uint64 {
	b := t.peek(pc, longestExclusive*instructionSize)
	begins, _ := exclusive(le.Uint32(b))
	for i := instructionSize; begins && i < len(b); i += instructionSize {
		code := le.Uint32(b[i:])
		if loads, stores := exclusive(code); stores {
			return pc + uint64(i)
		} else if loads || code == svc {
			break
		}
	}
	return 0
}

// storeExclusive executes the store at which the thread is, unless it would fault.
func (t *thread) storeExclusive(r registers) {
	const pairBit = 1 << 21
	code := t.instruction(r.Pc)
	size, first, base, other, result := 1<<(code>>30), code, code>>5, code>>10, code>>16
	b := words(r.get(first))[:size]
	if code&pairBit != 0 {
		b = append(b, words(r.get(other))[:size]...)
	}
	at := r.get(base) + when(base&31 == zeroRegister, r.Sp)
	n := t.scatter(b, span{at, uint64(len(b))})
	if n == len(b) {
		r.set(result, 0)
		r.Pc += instructionSize
		t.setRegs(&r)
	}
}
