//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"cmp"
	"debug/elf"
	"io"
	"sync"
	"unsafe"
)

// Go's select draws random numbers. So a loop around it never repeats its registers, and spin.go cannot recognize it. On amd64 the
// supervisor therefore lets runtime.selectgo count its calls. After mostSelects in one turn, the thread yields.
//
// The first instruction of that function becomes a jump to a stub, which lies in the padding between two functions:
//
//	mov r12, the address of hints.selects
//	dec dword [r12]
//	lea r12, [rsp - frame] // the replaced instruction, which keeps the flags
//	jns the second instruction
//	hlt
const (
	mostSelects = 10_000

	selectPrologue           = "\x4c\x8d\xa4\x24" // the lea without its operand
	leaSize, jumpSize        = 8, 5
	selectStubSize           = 29
	jumpCode, halt, trapCode = 0xe9, 0xf4, "\xcc"
)

// countSelect returns the first two instructions of the stub.
func countSelect() []byte {
	counter := sharedAt + hintsOff + uint64(unsafe.Offsetof(hints{}.selects))
	return append(le.AppendUint64([]byte{0x49, 0xbc}, counter), 0x41, 0xff, 0x0c, 0x24)
}

// selectsByFile has the results of findSelect, by fileVersion.
var selectsByFile sync.Map

// findSelect returns the positions in a file of runtime.selectgo and of the room for its stub, or nil.
func findSelect(r io.ReaderAt) []uint64 {
	file, err := elf.NewFile(r)
	if err != nil || file.Machine != elf.EM_X86_64 {
		return nil
	}
	text, lines := file.Section(".text"), cmp.Or(file.Section(".gopclntab"), file.Section(".data.rel.ro.gopclntab"))
	if text == nil || lines == nil {
		return nil
	}
	entry, end := findGoFunction(lines, "runtime.selectgo")
	if end <= entry || end > text.Size {
		return nil
	}
	// An external linker puts some code of C before that of Go, and a stripped file does not say how much.
	const searched, alignment = 1 << 20, 16
	code, base, size := make([]byte, min(searched, text.Size-entry)), text.Offset+entry, end-entry
	_, _ = r.ReadAt(code, int64(base)) // zeros match nothing
	for at := uint64(0); size <= searched && at+size <= uint64(len(code)); at += alignment {
		if !isWholeFunction(code[at : at+size]) {
			continue
		}
		// The first byte that looks like padding may be an operand.
		if room := bytes.Index(code[at:], bytes.Repeat([]byte(trapCode), 1+selectStubSize)); room >= 0 {
			return []uint64{base + at, base + at + uint64(room) + 1}
		}
	}
	return nil
}

// isWholeFunction reports whether code begins with selectPrologue, and ends with the jump back there after the stack has grown.
func isWholeFunction(code []byte) bool {
	for bytes.HasSuffix(code, []byte(trapCode)) {
		code = code[:len(code)-1]
	}
	return bytes.HasPrefix(code, []byte(selectPrologue)) && bytes.HasSuffix(code, le.AppendUint32([]byte{jumpCode}, uint32(-len(code))))
}

// countSelects adds the stub to a new program, if that is written in Go.
func (t *thread) countSelects() {
	for _, m := range t.programCode() {
		t.s.tape.do(func() {
			found := positionsIn(m.file, &selectsByFile, findSelect)
			if found == nil || found[0] < m.offset || found[1]+selectStubSize > m.offset+m.to-m.from {
				return
			}
			entry, at := m.from+found[0]-m.offset, m.from+found[1]-m.offset
			lea := t.peek(entry, leaSize)
			if !bytes.HasPrefix(lea, []byte(selectPrologue)) {
				return
			}
			stub := append(append(countSelect(), lea...), 0x0f, 0x89)
			stub = le.AppendUint32(stub, uint32(entry+leaSize-(at+selectStubSize-1)))
			t.poke(at, append(stub, halt))
			t.poke(entry, le.AppendUint32([]byte{jumpCode}, uint32(at-entry-jumpSize)))
		})
	}
}

// leaveSelectStub puts a thread that has faulted at the end of the stub back to the beginning of the function, where Go can preempt it
// and print its stack. It returns false for any other fault.
func (t *thread) leaveSelectStub() bool {
	if taped(&t.s.tape, func() bool { return t.s.shared.hints().selects >= 0 }) {
		return false
	}
	t.getRegs(&t.regs)
	end := t.regs.pc()
	stub := t.peek(end+1-selectStubSize, selectStubSize-1)
	if !bytes.HasPrefix(stub, countSelect()) {
		return false
	}
	back := int32(le.Uint32(stub[len(stub)-4:]))
	t.regs.jump(end+uint64(back)-leaSize, t.regs.sp())
	t.changed = true
	return true
}
