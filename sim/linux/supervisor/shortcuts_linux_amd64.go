package supervisor

import (
	"slices"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

const routineSize, stubSize, jumpReach = 0x80, 16, 1 << 31

// shortCalls are the calls that have a routine.
var shortCalls = []uint64{unix.SYS_FUTEX, unix.SYS_EPOLL_WAIT, unix.SYS_EPOLL_PWAIT, unix.SYS_GETPID}

const shortensGetpid = true

// site is the code of a system call in a program.
type site struct {
	nr, at uint64 // of the instruction for the system call
	load   string // an instruction between that for the number and it, or ""
}

func (t *thread) siteAt(at uint64) (site, bool) {
	here, ok := parseSite(string(t.peek(at-10, 10)), t.nr, at)
	return here, ok && slices.Contains(shortCalls, t.nr)
}

// parseSite recognizes the ten bytes before the instruction for a system call.
func parseSite(code string, nr, at uint64) (s site, ok bool) {
	const loadFirst = "\x8b\x7c\x24" // mov edi, [rsp + one byte]
	s = site{nr: nr, at: at}
	if last := code[len(code)-4:]; strings.HasPrefix(last, loadFirst) {
		s.load = last
	}
	number := string(le.AppendUint32([]byte{0xb8}, uint32(nr))) // mov eax, nr
	before, ok := strings.CutSuffix(code, number+s.load)
	mayBePrefix := before[len(before)-1]&0xf0 == 0x40 // of another register
	return s, ok && !mayBePrefix
}

func (t *thread) writeStub(of site, off int) {
	entry := t.s.shared.assembleRoutine(of.nr)
	a := &assembler{image: t.s.shared.mem[:off]}
	a.op([]byte(of.load)...)
	a.rel(int(of.at)-sharedAt, 0x4c, 0x8d, 0x1d) // lea r11, [the system call]
	a.rel(entry, 0xe9)                           // jmp routine
}

func (t *thread) leadToStub(from site, stub uint64) {
	const numberSize = 5 // of mov eax, NUMBER
	next := from.at - uint64(len(from.load))
	t.poke(next-numberSize, le.AppendUint32([]byte{0xe9}, uint32(stub-next))) // jmp stub
}

// assembleRoutine writes the routine of a call, and returns the offset of its entry. It uses only rax, rcx and r11, which a system
// call changes too.
func (s *shared) assembleRoutine(nr uint64) (entry int) {
	const now, until, emptyEpoll, waiters, awaited = clockOff, hintsOff, hintsOff + 8, hintsOff + 12, hintsOff + 16
	const overflow, equal, notEqual, negative, notLess, notGreater = 0x70, 0x74, 0x75, 0x78, 0x7d, 0x7e
	stop := routinesOff + routineSize*slices.Index(shortCalls, nr)
	a := &assembler{image: s.mem[:stop]}
	stopIf := func(condition byte) { a.op(condition, byte(stop-len(a.image)-2)) }

	a.op(le.AppendUint32([]byte{0xb8}, uint32(nr))...) // mov eax, nr
	a.op(0x41, 0xff, 0xe3)                             // jmp r11

	entry = len(a.image)
	if nr == unix.SYS_GETPID {
		a.rel(hintsOff+int(unsafe.Offsetof(hints{}.pid)), 0x8b, 0x05) // mov eax, [pid]
		a.op(0x49, 0x83, 0xc3, 2, 0x41, 0xff, 0xe3)                   // jmp r11 + 2
		return entry
	}
	a.rel(now, 0x48, 0x8b, 0x05)   // mov rax, [now]
	a.rel(until, 0x48, 0x3b, 0x05) // cmp rax, [until]
	stopIf(notLess)
	switch nr {
	case unix.SYS_FUTEX:
		a.op(0x81, 0xfe, futexOpWake|futexPrivate, 0, 0, 0) // cmp esi, FUTEX_WAKE_PRIVATE
		stopIf(notEqual)
		a.op(0x40, 0xf6, 0xc7, 3) // test dil, 3
		stopIf(notEqual)
		a.rel(waiters, 0x8b, 0x0d)         // mov ecx, [waiters]
		a.rel(awaited, 0x48, 0x8d, 0x05)   // lea rax, [awaited]
		a.op(0xe3, 9)                      // for ; rcx > 0; rcx--
		a.op(0x48, 0x3b, 0x7c, 0xc8, 0xf8) //   cmp rdi, [rax + 8*rcx - 8]
		stopIf(equal)
		a.op(0xe2, 0xf7)
	case unix.SYS_EPOLL_PWAIT:
		a.op(0x4d, 0x85, 0xc0) // test r8, r8: the signal mask
		stopIf(notEqual)
		fallthrough
	case unix.SYS_EPOLL_WAIT:
		a.op(0x45, 0x85, 0xd2) // test r10d, r10d: the timeout
		stopIf(notEqual)
		a.op(0x6b, 0xca, epollEventSize) // imul ecx, edx, size: the room for events
		stopIf(overflow)
		a.op(0x85, 0xd2) // test edx, edx
		stopIf(notGreater)
		a.op(0x85, 0xff) // test edi, edi
		stopIf(negative)
		a.rel(emptyEpoll, 0x3b, 0x3d) // cmp edi, [emptyEpoll]
		stopIf(notEqual)
		a.rel(hintsOff+int(unsafe.Offsetof(hints{}.looks)), 0xff, 0x0d) // dec [looks]
		stopIf(negative)
	}
	a.op(le.AppendUint32([]byte{0xb8}, uint32(callTakes))...) // mov eax, callTakes
	a.rel(now, 0x48, 0x01, 0x05)                              // add [now], rax
	a.op(0x31, 0xc0, 0x49, 0x83, 0xc3, 2, 0x41, 0xff, 0xe3)   // eax = 0; jmp r11 + 2
	return entry
}
