package supervisor

import "golang.org/x/sys/unix"

// The version of the library's symbols, with its ELF hash.
const vdsoVersion, vdsoVersionHash = "LINUX_2.6.39", 0x75fcb89

// Instructions, with zeros for their operands.
const (
	svc, branch, branchAndLink                  = 0xd4000001, 0x14000000, 0x94000000
	mrsFrequency, mrsCounter, mrsOrderedCounter = 0xd53be000, 0xd53be040, 0xd53be0c0 // cntfrq_el0, cntvct_el0, cntvctss_el0
)

func (a *assembler) op(code uint32) { a.image = le.AppendUint32(a.image, code) }

// rel adds an instruction that has the distance to an offset: adr, ldr, cbz or cbnz.
func (a *assembler) rel(code uint32, to int) {
	a.op(code | uint32((to-len(a.image))/instructionSize)&0x7ffff<<5)
}

// branch adds b or bl.
func (a *assembler) branch(code uint32, to int) { a.op(code | distance(to-len(a.image))) }

// distance returns the operand of b and bl.
func distance(bytes int) uint32 { return uint32(bytes/instructionSize) & 0x3ff_ffff }

func (a *assembler) syscall(nr uint32) {
	a.op(0xd2800008 | nr<<5) // mov x8, #nr
	a.op(svc)
}

// advance adds less than 4096 to the time. It leaves the new time in x9, and the address of the clockPage in x10.
func (a *assembler) advance(d uint32) {
	a.rel(0x1000000a, clockOff) // adr x10, clockOff
	a.op(0xf9400149)            // ldr x9, [x10]
	a.op(0x91000129 | d<<10)    // add x9, x9, #d
	a.op(0xf9000149)            // str x9, [x10]
}

// readClock leaves the seconds of the clock whose id is in w13 in x12, and the nanoseconds in x9.
func (a *assembler) readClock() {
	a.rel(0x1000000a, clockOff) // adr x10, clockOff
	a.op(0xa9402d49)            // ldp x9, x11, [x10]: now and limit
	a.op(0xeb0b013f)            // cmp x9, x11
	a.op(0x540000ab)            // b.lt #20: past the call
	a.op(0xaa0003ec)            // mov x12, x0
	a.syscall(unix.SYS_SCHED_YIELD)
	a.op(0xaa0c03e0) // mov x0, x12
	a.advance(clockTakes)
	a.op(0x9100614a) // add x10, x10, #24: the offsets
	a.op(0xf86d594b) // ldr x11, [x10, w13, uxtw #3]
	a.op(0x8b0b0129) // add x9, x9, x11
	a.op(0xd299400b) // mov x11, #0xca00
	a.op(0xf2a7734b) // movk x11, #0x3b9a, lsl #16: a second
	a.op(0x9acb092c) // udiv x12, x9, x11
	a.op(0x9b0ba589) // msub x9, x12, x11, x9
}

// vdso returns the library that replaces the kernel's. Its clock_gettime and gettimeofday read the clockPage.
func vdso() []byte {
	a := newLibrary()
	a.export("__kernel_clock_gettime")
	a.op(0x7100001f | quickClocks<<10) // cmp w0, #quickClocks
	a.op(0x54000083)                   // b.lo #16: past the ret
	a.syscall(unix.SYS_CLOCK_GETTIME)
	a.op(0xd65f03c0) // ret
	a.op(0x2a0003ed) // mov w13, w0
	a.readClock()
	a.op(0xa900242c) // stp x12, x9, [x1]
	succeed := len(a.image)
	a.op(0xd2800000) // mov x0, #0
	a.op(0xd65f03c0) // ret

	a.export("__kernel_gettimeofday")
	a.op(0xb4000041)           // cbz x1, #8
	a.op(0xf900003f)           // str xzr, [x1]: the time zone
	a.rel(0xb4000000, succeed) // cbz x0, succeed
	a.op(0x5280000d)           // mov w13, #0: CLOCK_REALTIME
	a.readClock()
	a.op(0xd2807d0b) // mov x11, #1000
	a.op(0x9acb0929) // udiv x9, x9, x11
	a.op(0xa900240c) // stp x12, x9, [x0]
	a.branch(branch, succeed)

	a.export("__kernel_clock_getres")
	a.syscall(unix.SYS_CLOCK_GETRES)
	a.op(0xd65f03c0) // ret

	a.shortcutRoutine()
	return a.link()
}
