package gotest

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"os"
	"runtime"
	"strings"
	"unsafe"
)

// Coverage is what the fuzzer learns about an input. Go instruments every package, and nearly every run takes new branches in the
// brokers, which teach the user nothing. A nil Coverage leaves it like that.
type Coverage struct {
	counters []byte // one for each branch of the binary
	kept     []int  // those of the user's code
}

// FindCoverage locates the fuzzer's counters, and those of the user's module. Go has no API for either, so it reads
// the binary. It returns nil unless that is instrumented, and is a position-dependent ELF file for amd64.
func FindCoverage(module string) *Coverage {
	name, _ := os.Executable() // Open reports the error
	exe, err := elf.Open(name)
	if err != nil {
		return nil
	}
	defer exe.Close()
	counters, text := exe.Section(".go.fuzzcntrs"), exe.Section(".text")
	if exe.Type != elf.ET_EXEC || exe.Machine != elf.EM_X86_64 || counters == nil || counters.Size == 0 {
		return nil
	}
	inMemory := func(s *elf.Section) []byte { return unsafe.Slice((*byte)(unsafe.Add(nil, s.Addr)), s.Size) }
	c, code := &Coverage{counters: inMemory(counters)}, inMemory(text)
	// Each branch has a MOVB $1, counter(RIP) for the overflow of its counter.
	const moveLength = 7
	for at := 0; ; at++ {
		next := bytes.Index(code[at:len(code)-moveLength], []byte{0xc6, 0x05})
		if next < 0 {
			return c
		}
		at += next
		pc := text.Addr + uint64(at)
		index := pc + moveLength + uint64(int32(binary.LittleEndian.Uint32(code[at+2:]))) - counters.Addr
		if index < counters.Size && strings.HasPrefix(runtime.FuncForPC(uintptr(pc)).Name(), module) {
			c.kept = append(c.kept, int(index))
		}
	}
}

// Clear forgets all that the present input has covered.
func (c *Coverage) Clear() {
	if c != nil {
		clear(c.counters)
	}
}

// Keep forgets what the present input has covered outside the user's code, and adds one branch for each hash.
func (c *Coverage) Keep(hashes []uint64) {
	if c == nil {
		return
	}
	counts := make([]byte, len(c.kept))
	for i, k := range c.kept {
		counts[i] = c.counters[k]
	}
	clear(c.counters)
	for _, h := range hashes {
		c.counters[h%uint64(len(c.counters))] = 1
	}
	for i, k := range c.kept {
		c.counters[k] = counts[i]
	}
}
