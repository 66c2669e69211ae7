//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"strings"

	"golang.org/x/sys/unix"
)

// Addresses must be equal in all runs, because programs hash and sort them. Docker's default profile forbids the personality
// that turns off their randomization. So the supervisor undoes it. This is possible before the first instruction, when only
// the stack contains addresses.
const (
	programAt    = 0x5000_0000_0000
	heapAt       = 0x5080_0000_0000
	loaderAt     = 0x5100_0000_0000
	trampolineAt = 0x5180_0000_0000 // the kernel's vDSO, with keepsKernelVDSO
	stackSize    = 8 << 20
	stackGuard   = 1 << 20 // on each side
	stackTop     = sharedAt - stackGuard
	// reservedSize is the size of the addresses that a program gets without asking for them.
	reservedSize = memoryEnd - sharedAt + stackSize

	anonymous = unix.MAP_PRIVATE | unix.MAP_ANONYMOUS | unix.MAP_FIXED | unix.MAP_NORESERVE
)

// Keys of the auxiliary vector.
const (
	atPhdr, atBase, atEntry                = 3, 7, 9
	atUID, atEUID, atGID, atEGID           = 11, 12, 13, 14
	atPlatform, atRandom, atExecFn, atVDSO = 15, 25, 31, 33
	atPhnum                                = 5
	atFeatures, atFeatures2, atSignalStack = 16, 26, 51
)

// loaded prepares a program before its first instruction. If the kernel has loaded only its loader, beside is the program.
func (t *thread) loaded(beside *binaryFile) {
	t.getRegs(&t.regs)
	t.regs.beginProgram()
	t.changed, t.replaced = true, true
	t.p.heapEnd, t.p.examined = heapAt, nil

	entry, name := t.regs.pc(), t.regs.sp()-64
	code := t.load(entry, len(syscallCode))
	t.poke(entry, []byte(syscallCode))
	t.s.tape.do(func() { t.store(name, []byte(pathOf(t.s.shared.file)+"\x00")) })
	fd := t.must("open of the clock", t.syscallAt(entry, unix.SYS_OPENAT, [6]uint64{cwdFD, name, unix.O_RDWR}))
	const all = unix.PROT_READ | unix.PROT_WRITE | unix.PROT_EXEC
	t.must("mmap of the clock", t.syscallAt(entry, unix.SYS_MMAP, [6]uint64{sharedAt, sharedSize, all, unix.MAP_SHARED | unix.MAP_FIXED, fd}))
	t.syscall(unix.SYS_CLOSE, fd)
	t.poke(entry, code)
	t.prepareProcessor()
	t.rewriteProgram()

	moved := t.moveProgram()
	t.must("mmap of the stack", t.syscall(unix.SYS_MMAP, stackTop-stackSize-stackGuard, stackSize+2*stackGuard, unix.PROT_NONE, anonymous))
	t.must("mprotect of the stack", t.syscall(unix.SYS_MPROTECT, stackTop-stackSize, stackSize, unix.PROT_READ|unix.PROT_WRITE))
	t.regs.jump(moved(entry), t.moveStack(moved, t.ownVector(beside)))
	t.countSelects()
	// The kernel looks for free addresses downwards from a random one, so everything above the shared pages is taken.
	t.must("mmap of unused addresses (is ulimit -v set?)",
		t.syscall(unix.SYS_MMAP, sharedAt+sharedSize, memoryEnd-sharedAt-sharedSize, unix.PROT_NONE, anonymous))
}

// moveProgram moves the program and its loader. It returns the function that translates their addresses.
func (t *thread) moveProgram() (moved func(uint64) uint64) {
	var shift [2]uint64 // of the program and of the loader
	moved = func(at uint64) uint64 {
		if at < programAt { // it is not position-independent
			return at
		}
		i := when(at > sharedAt, 1)
		if shift[i] == 0 {
			shift[i] = [2]uint64{programAt, loaderAt}[i] - at
		}
		return at + shift[i]
	}
	for line := range strings.Lines(t.kernelMaps()) {
		var from, to uint64
		_, _ = fmt.Sscanf(line, "%x-%x", &from, &to)
		if _, file, ok := strings.Cut(line, " /"); ok && !strings.HasPrefix(file, "memfd:") {
			file = "/" + strings.TrimSpace(file)
			t.s.lookAt(file)
			t.s.markRead(file)
		}
		moveTo := func(at uint64) {
			t.must("mremap", t.syscall(unix.SYS_MREMAP, from, to-from, to-from, unix.MREMAP_MAYMOVE|unix.MREMAP_FIXED, at))
		}
		switch {
		case keepsKernelVDSO && strings.HasSuffix(line, "[vdso]\n"):
			moveTo(trampolineAt)
		case from >= programAt && from != sharedAt && (!strings.HasSuffix(line, "]\n") || strings.HasSuffix(line, "[heap]\n")):
			moveTo(moved(from))
		}
	}
	return moved
}

// startLists reads the stack of a new program. vector is the address of the auxiliary vector.
func (t *thread) startLists() (args, env []uint64, vector uint64) {
	at := t.regs.sp() + 8
	args = t.loadPointers(at)
	env = t.loadPointers(at + 8*uint64(len(args)+1))
	return args, env, at + 8*uint64(len(args)+len(env)+2)
}

// moveStack copies the arguments, the environment and the auxiliary vector to the new stack. It returns the stack pointer.
// own replaces entries of the vector.
func (t *thread) moveStack(moved func(uint64) uint64, own map[uint64]uint64) uint64 {
	args, env, at := t.startLists()

	// The strings stay in one piece and in their order, because programs overwrite them to change their title.
	var text []byte
	var pointers []int // the elements of vector that are offsets in text
	vector := []uint64{uint64(len(args))}
	add := func(s string) {
		pointers, vector, text = append(pointers, len(vector)), append(vector, uint64(len(text))), append(text, s+"\x00"...)
	}
	for i, list := range [][]uint64{args, env} {
		begin := len(text)
		for k, pointer := range list {
			s := t.loadString(pointer)
			// What a program passes on stays as it is, except where code is found: a virtual environment's scripts have real paths.
			if !t.p.hasExecuted || i == 0 && k == 0 || i == 1 && searchPath.MatchString(s) {
				s = t.p.m.paths().fixedText(s)
			}
			add(s)
		}
		vector, t.p.strings[i] = append(vector, 0), string(text[begin:])
	}
	for ; t.load64(at) != 0; at += 16 {
		key, value := t.load64(at), t.load64(at+8)
		if value, ok := own[key]; ok {
			vector = append(vector, key, value)
			continue
		}
		switch vector = append(vector, key); key {
		case atPhdr, atBase, atEntry:
			vector = append(vector, moved(value))
		case atUID, atEUID:
			vector = append(vector, uint64(t.p.uid()))
		case atGID, atEGID:
			vector = append(vector, uint64(t.p.gid()))
		case atPlatform:
			add(t.loadString(value))
		case atExecFn:
			add(t.p.m.paths().Fixed(t.p.exe))
		case atRandom:
			add(string(t.p.m.randomBytes(16)))
		case atVDSO:
			vector = append(vector, sharedAt)
		default:
			vector = append(vector, value)
		}
	}
	// Whole pages for the strings keep the addresses in the stack when the environment changes a little.
	textAt := (stackTop - uint64(len(text))) &^ 0xffff
	for _, i := range pointers {
		vector[i] += textAt
	}
	b := words(append(vector, 0, 0)...)
	sp := (textAt - uint64(len(b))) &^ (pageSize - 1)
	t.store(textAt, text)
	t.store(sp, b)
	return sp
}

// brk replaces the kernel's heap, whose address is random.
func (t *thread) brk() int64 {
	p, pages := t.p, func(at uint64) uint64 { return (at + pageSize - 1) &^ (pageSize - 1) }
	end, now := pages(t.arg[0]), pages(p.heapEnd)
	switch {
	case t.arg[0] < heapAt || end > loaderAt:
		return int64(p.heapEnd)
	case end > now && t.syscall(unix.SYS_MMAP, now, end-now, unix.PROT_READ|unix.PROT_WRITE, anonymous) < 0:
		return int64(p.heapEnd)
	case end < now:
		t.syscall(unix.SYS_MUNMAP, end, now-end)
	}
	p.heapEnd = t.arg[0]
	return int64(p.heapEnd)
}
