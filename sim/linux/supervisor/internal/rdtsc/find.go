// Package rdtsc finds the instructions rdtsc, rdtscp, rdrand and rdseed in a program or library for x86-64.
//
// Their bytes also occur in data and inside other instructions, hundreds of times in a large file. So a match counts only if the
// decoding of its function reaches it. The unwind tables, which stripped files keep, and the symbols have the bounds of the
// functions. Outside of those, only the code of a known function counts.
//
// # Invariants
//
//   - in doubt an instruction is left out
//   - the result depends only on the bytes of the file
//
// Not here: the rewriting (sim/linux/supervisor).
package rdtsc

import (
	"bytes"
	"debug/elf"
	"io"
	"slices"
)

// The instructions.
const (
	RDTSC  = "\x0f\x31"
	RDTSCP = "\x0f\x01\xf9"
)

// Function is the usual function that returns the counter: rdtsc; shl rdx, 32; or rax, rdx; ret.
const Function = RDTSC + "\x48\xc1\xe2\x20\x48\x09\xd0\xc3"

// goReturn ends runtime.cputicks: shl rdx, 32; add rax, rdx; mov [rsp+8], rax; ret.
const goReturn = "\x48\xc1\xe2\x20\x48\x01\xd0\x48\x89\x44\x24\x08\xc3"

// known has readers that are written in assembly without unwind tables: the code before the instruction, and from it on.
var known = [...]struct{ before, from string }{
	{"", RDTSCP + goReturn},                        // Go
	{goReturn + "\x0f\xae\xf0\x0f\xae\xe8", RDTSC}, // Go on a processor without rdtscp, after mfence; lfence
	{"", RDTSC + goReturn},                         // Go before it used rdtscp
	{"", Function},                                 // OpenSSL
}

// chunkSize is the size of one read of the search. A function that is longer than longestFunction is not decoded.
const chunkSize, longestFunction = 256 << 10, 4 << 20

// Find returns the positions of rdtsc and rdtscp in an ELF file, in ascending order. Any other file has none.
func Find(file io.ReaderAt) []uint64 { return find(file, counterMatches) }

// matcher returns the indexes at which the bytes of an instruction begin.
type matcher func(code []byte) []int

func counterMatches(code []byte) []int {
	return append(indexesOf(code, RDTSC), indexesOf(code, RDTSCP)...)
}

// indexesOf searches for the last byte of an opcode, which is much rarer than the first.
func indexesOf(code []byte, opcode string) (all []int) {
	last := opcode[len(opcode)-1]
	for end, i := 0, bytes.IndexByte(code, last); i >= 0; i = bytes.IndexByte(code[end:], last) {
		end += i + 1
		if begin := end - len(opcode); begin >= 0 && string(code[begin:end]) == opcode {
			all = append(all, begin)
		}
	}
	return all
}

func find(file io.ReaderAt, match matcher) (found []uint64) {
	f, err := elf.NewFile(file)
	if err != nil || f.Machine != elf.EM_X86_64 || f.Class != elf.ELFCLASS64 {
		return nil
	}
	for _, c := range codeOf(f) {
		for _, address := range c.readers(f, file, c.matches(file, match)) {
			found = append(found, address-c.address+c.pos)
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// code is an executable part of a file.
type code struct{ address, pos, size uint64 }

// codeOf prefers sections, because an executable segment may include the constants.
func codeOf(f *elf.File) (all []code) {
	for _, s := range f.Sections {
		if s.Type == elf.SHT_PROGBITS && s.Flags&elf.SHF_EXECINSTR != 0 {
			all = append(all, code{s.Addr, s.Offset, s.FileSize})
		}
	}
	for _, p := range f.Progs {
		if len(f.Sections) == 0 && p.Type == elf.PT_LOAD && p.Flags&elf.PF_X != 0 {
			all = append(all, code{p.Vaddr, p.Off, p.Filesz})
		}
	}
	return all
}

// read returns the part of b that it has filled from an address on.
func (c code) read(file io.ReaderAt, address uint64, b []byte) []byte {
	offset := address - c.address
	if offset >= c.size {
		return nil
	}
	n, _ := file.ReadAt(b[:min(uint64(len(b)), c.size-offset)], int64(c.pos+offset))
	return b[:n]
}

// matches returns the addresses that have the bytes of an instruction, in ascending order.
func (c code) matches(file io.ReaderAt, match matcher) (all []uint64) {
	buffer := make([]byte, min(c.size, chunkSize+LongestRandom))
	for address := c.address; ; address += chunkSize {
		b := c.read(file, address, buffer)
		if len(b) == 0 {
			slices.Sort(all)
			return slices.Compact(all)
		}
		for _, i := range match(b) {
			all = append(all, address+uint64(i))
		}
	}
}

// readers returns the matches that are instructions.
func (c code) readers(f *elf.File, file io.ReaderAt, open []uint64) (found []uint64) {
	if len(open) == 0 {
		return nil
	}
	for address, size := range functions(f) {
		first, _ := slices.BinarySearch(open, address)
		if first == len(open) || open[first]-address >= size || size > longestFunction {
			continue
		}
		begins := instructionsOf(c.read(file, address, make([]byte, size)))
		end := first
		for ; end < len(open) && open[end]-address < uint64(len(begins)); end++ {
			if begins[open[end]-address] {
				found = append(found, open[end])
			}
		}
		open = slices.Delete(open, first, end)
		if len(open) == 0 {
			break
		}
	}
	for _, address := range open {
		for _, k := range known {
			want := k.before + k.from
			got := c.read(file, address-uint64(len(k.before)), make([]byte, len(want)))
			if string(got) == want {
				found = append(found, address)
			}
		}
	}
	return found
}
