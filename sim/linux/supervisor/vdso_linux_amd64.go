package supervisor

import (
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor/internal/rdtsc"
)

// The version of the library's symbols, with its ELF hash.
const vdsoVersion, vdsoVersionHash = "LINUX_2.6", 0x3ae75f6

// The places of the code for shortenGettid and shortenCounter.
const gettidOff, counterOff = 0x800, 0x880

func (a *assembler) op(b ...byte) { a.image = append(a.image, b...) }

// rel adds an instruction that ends with the distance to an offset.
func (a *assembler) rel(to int, b ...byte) {
	a.op(b...)
	a.image = le.AppendUint32(a.image, uint32(to-len(a.image)-4))
}

// vdso returns the library that replaces the kernel's. Its clock_gettime, gettimeofday and time read the clockPage.
func vdso() []byte {
	const now, limit, tid, offsets = clockOff, clockOff + 8, clockOff + 16, clockOff + 24
	const wall = offsets + 8*unix.CLOCK_REALTIME
	a := newLibrary()
	split := func() { a.op(0x31, 0xd2, 0xb9, 0x00, 0xca, 0x9a, 0x3b, 0x48, 0xf7, 0xf1) } // rax, rdx = rax / 1e9, rax % 1e9
	advance := func() {
		a.rel(now, 0x48, 0x8b, 0x05)                             // mov rax, [now]
		a.op(le.AppendUint32([]byte{0x48, 0x05}, clockTakes)...) // add rax, clockTakes
		a.rel(now, 0x48, 0x89, 0x05)                             // mov [now], rax
		a.op(0xc3)                                               // ret
	}

	const read = codeOff
	a.rel(now, 0x48, 0x8b, 0x05)                                   // mov rax, [now]
	a.rel(limit, 0x48, 0x3b, 0x05)                                 // cmp rax, [limit]
	a.op(0x7c, 7, 0xb8, unix.SYS_SCHED_YIELD, 0, 0, 0, 0x0f, 0x05) // if not less: sched_yield()
	advance()

	a.export("__vdso_clock_gettime")
	a.op(0x83, 0xff, quickClocks, 0x72, 8)                        // unless edi is below quickClocks:
	a.op(0xb8, unix.SYS_CLOCK_GETTIME, 0, 0, 0, 0x0f, 0x05, 0xc3) //   return clock_gettime()
	a.rel(read, 0xe8)                                             // call read
	a.rel(offsets, 0x48, 0x8d, 0x0d)                              // lea rcx, [offsets]
	a.op(0x89, 0xff, 0x48, 0x03, 0x04, 0xf9)                      // add rax, [rcx + 8*edi]
	split()
	a.op(0x48, 0x89, 0x06, 0x48, 0x89, 0x56, 8, 0x31, 0xc0, 0xc3) // [rsi], [rsi+8] = rax, rdx; return 0

	a.export("__vdso_gettimeofday")
	a.op(0x31, 0xc0, 0x48, 0x85, 0xff, 0x75, 1, 0xc3) // if rdi is null: return 0
	a.rel(read, 0xe8)
	a.rel(wall, 0x48, 0x03, 0x05)
	split()
	a.op(0x48, 0x89, 0x07, 0x89, 0xd0, 0x31, 0xd2, 0xb9, 0xe8, 3, 0, 0, 0xf7, 0xf1) // [rdi] = rax; eax = edx / 1000
	a.op(0x48, 0x89, 0x47, 8, 0x31, 0xc0, 0xc3)                                     // [rdi+8] = rax; return 0

	a.export("__vdso_time")
	a.rel(read, 0xe8)
	a.rel(wall, 0x48, 0x03, 0x05)
	split()
	a.op(0x48, 0x85, 0xff, 0x74, 3, 0x48, 0x89, 0x07, 0xc3) // if rdi is not null: [rdi] = rax; return rax

	a.skipTo(gettidOff)
	a.op(0x81, 0xff, unix.SYS_GETTID, 0, 0, 0, 0x75, 9, 0x41, 0x5b) // if edi is gettid: drop the return address
	a.rel(tid, 0x8b, 0x05)                                          //   mov eax, [tid]
	a.op(0xc3)                                                      //   ret
	a.op([]byte(syscallMoves + "\x10\xc3")...)                      // what shortenGettid has replaced; ret

	a.skipTo(counterOff)
	advance()
	return a.link()
}

// syscallMoves is the beginning of glibc's function syscall, without the last byte, which is an offset in the stack.
const syscallMoves = "\x48\x89\xf8\x48\x89\xf7\x48\x89\xd6\x48\x89\xca\x4d\x89\xc2\x4d\x89\xc8\x4c\x8b\x4c\x24"

func (t *thread) gettid() int64 {
	t.shortenGettid()
	return int64(t.id)
}

// shortenGettid makes glibc's syscall(SYS_gettid) read the clockPage. Half of the calls of a starting JVM are these.
func (t *thread) shortenGettid() {
	const code = syscallMoves + "\x08" + syscallCode
	if at := t.regs.Rip - uint64(len(code)); string(t.peek(at, len(code))) == code {
		jump := append([]byte{0x49, 0xbb}, words(sharedAt+gettidOff)...) // mov r11, address; call r11; nop ...
		t.poke(at, append(jump, "\x41\xff\xd3\x90\x90\x90\x90\x90\x90\x90\x90\x90\x90"...))
	}
}

// paddings are the beginnings of what compilers put between functions.
var paddings = []string{"\x66\x0f", "\x66\x2e", "\x66\x66", "\x66\x90", "\x0f\x1f", "\xcc\xcc"}

// shortenCounter makes an rdtsc.Function read the clockPage, and reports whether one is at the address. MySQL times every lock with
// it, and each trap costs as much as a system call.
func (t *thread) shortenCounter(at uint64) bool {
	rest, found := strings.CutPrefix(t.originalCode(at, len(rdtsc.Function)+2), rdtsc.Function)
	if !found || !slices.Contains(paddings, rest) {
		return false
	}
	t.poke(at, slices.Concat([]byte{0x48, 0xb8}, words(sharedAt+counterOff), []byte{0xff, 0xe0})) // mov rax, address; jmp rax
	return true
}
