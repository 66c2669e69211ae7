package supervisor

import "golang.org/x/sys/unix"

const stubSize, jumpReach, routineEntry = 32, 1 << 27, routinesOff + 0x100

const shortensGetpid = false

// site is the code of a system call in a program.
type site struct {
	at   uint64 // of the instruction for the system call
	move uint32 // the instruction before it, which the stub executes
}

func (t *thread) siteAt(at uint64) (site, bool) {
	code := t.instruction(at - instructionSize)
	return site{at, code}, isMove(code)
}

// isMove reports whether an instruction copies a constant or a register. It has the same effect at any address.
func isMove(code uint32) bool {
	return code&0x7f80_0000 == 0x5280_0000 || code&0x7fe0_ffe0 == 0x2a00_03e0
}

// writeStub uses ptrace, because the kernel then updates the cache of instructions.
func (t *thread) writeStub(of site, off int) {
	a, call := &assembler{image: make([]byte, off)}, int(of.at)-sharedAt
	a.op(of.move)
	a.op(0xa9bd7be9) // stp x9, x30, [sp, #-48]!: Go keeps a word just below sp
	a.branch(branchAndLink, routineEntry)
	for _, next := range []int{call, call + instructionSize} {
		a.op(0xa8c37be9) // ldp x9, x30, [sp], #48
		a.branch(branch, next)
	}
	t.poke(sharedAt+uint64(off), a.image[off:])
}

func (t *thread) leadToStub(from site, stub uint64) {
	at := from.at - instructionSize
	t.poke(at, le.AppendUint32(nil, branch|distance(int(stub-at))))
}

// gettid has a shortcut, too. Half of the calls of a starting JVM are these.
func (t *thread) gettid() int64 {
	t.addShortcut()
	return int64(t.id)
}

// shortcutRoutine adds the routine for all calls. If it answers one, it returns to the second exit of the stub. It changes no
// flag, because a system call changes only x0.
func (a *assembler) shortcutRoutine() {
	const tid, until = clockOff + 16, hintsOff
	a.skipTo(routinesOff)
	answered := len(a.image)
	a.op(0x910023de) // add x30, x30, #8
	stop := len(a.image)
	a.op(0xa9412fea) // ldp x10, x11, [sp, #16]
	a.op(0xd65f03c0) // ret

	nothing := len(a.image)
	a.advance(uint32(callTakes))
	a.op(0xd2800000) // mov x0, #0
	a.branch(branch, answered)

	gettid := len(a.image)
	a.rel(0x58000000, tid) // ldr x0, tid
	a.branch(branch, answered)

	futex := a.futexRoutine(nothing, stop)
	epoll := a.epollRoutine(nothing, stop)
	onCall := func(nr uint32, routine int) {
		a.op(0x51000109 | nr<<10)  // sub w9, w8, #nr
		a.rel(0x34000009, routine) // cbz w9, routine
	}
	a.skipTo(routineEntry)
	a.op(0xa9012fea) // stp x10, x11, [sp, #16]
	onCall(unix.SYS_GETTID, gettid)
	a.rel(0x58000009, clockOff) // ldr x9, clockOff
	a.rel(0x5800000a, until)    // ldr x10, until
	a.op(0xcb0a0129)            // sub x9, x9, x10
	a.op(0xd37ffd29)            // lsr x9, x9, #63
	a.rel(0xb4000009, stop)     // cbz x9, stop
	onCall(unix.SYS_FUTEX, futex)
	onCall(unix.SYS_EPOLL_PWAIT, epoll)
	a.branch(branch, stop)
}

// futexRoutine continues at nothing for a wake-up without a waiter.
func (a *assembler) futexRoutine(nothing, stop int) (entry int) {
	const waiters, awaited = hintsOff + 12, hintsOff + 16
	entry = len(a.image)
	a.op(0x51020429)           // sub w9, w1, #129: FUTEX_WAKE_PRIVATE
	a.rel(0x35000009, stop)    // cbnz w9, stop
	a.op(0x92400409)           // and x9, x0, #3
	a.rel(0xb5000009, stop)    // cbnz x9, stop
	a.rel(0x1800000b, waiters) // ldr w11, waiters
	a.rel(0x1000000a, awaited) // adr x10, awaited
	next := len(a.image)
	a.rel(0x3400000b, nothing) // cbz w11, nothing
	a.op(0x5100056b)           // sub w11, w11, #1
	a.op(0xf86b7949)           // ldr x9, [x10, x11, lsl #3]
	a.op(0xca000129)           // eor x9, x9, x0
	a.rel(0xb5000009, next)    // cbnz x9, next
	a.branch(branch, stop)
	return entry
}

// epollRoutine continues at nothing for a look at the empty instance. x4 is the signal mask, w3 the timeout, and w2 the room
// for events.
func (a *assembler) epollRoutine(nothing, stop int) (entry int) {
	const emptyEpoll = hintsOff + 8
	entry = len(a.image)
	a.rel(0xb5000004, stop)       // cbnz x4, stop
	a.rel(0x35000003, stop)       // cbnz w3, stop
	a.rel(0x34000002, stop)       // cbz w2, stop
	a.op(0x531b7c49)              // lsr w9, w2, #27: too much room
	a.op(0x2a407d29)              // orr w9, w9, w0, lsr #31: a negative descriptor
	a.rel(0x35000009, stop)       // cbnz w9, stop
	a.rel(0x1000000a, emptyEpoll) // adr x10, emptyEpoll
	a.op(0xb9400149)              // ldr w9, [x10]
	a.op(0x4a00012b)              // eor w11, w9, w0
	a.rel(0x3500000b, stop)       // cbnz w11, stop
	a.op(0x2a2903e9)              // mvn w9, w9: a loop of such calls must stop, and rest
	a.op(0xb9000149)              // str w9, [x10]
	a.branch(branch, nothing)
	return entry
}
