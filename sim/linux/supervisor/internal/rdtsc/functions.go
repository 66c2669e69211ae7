package rdtsc

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"iter"
)

// functions yields the address and the size of each function. It may repeat one.
func functions(f *elf.File) iter.Seq2[uint64, uint64] {
	return func(yield func(address, size uint64) bool) {
		for _, s := range f.Sections {
			more := true
			switch {
			case s.Flags&elf.SHF_COMPRESSED != 0:
			case s.Name == ".eh_frame":
				more = unwound(s, yield)
			case s.Type == elf.SHT_SYMTAB || s.Type == elf.SHT_DYNSYM:
				more = named(s, yield)
			}
			if !more {
				return
			}
		}
	}
}

// named yields the functions of a symbol table. Package elf would also read all their names.
func named(s *elf.Section, yield func(address, size uint64) bool) (more bool) {
	const info, value, size = 4, 8, 16 // offsets in elf.Sym64
	le := binary.LittleEndian
	b, _ := s.Data()
	for more = true; more && len(b) >= elf.Sym64Size; b = b[elf.Sym64Size:] {
		if elf.ST_TYPE(b[info]) == elf.STT_FUNC {
			more = yield(le.Uint64(b[value:]), le.Uint64(b[size:]))
		}
	}
	return more
}

// unwound yields the functions of the unwind tables. Each has an entry (FDE), which points back to a common entry (CIE).
func unwound(s *elf.Section, yield func(address, size uint64) bool) (more bool) {
	const toCommon, begin, size, least = 4, 8, 12, 16 // offsets in an entry, which begins with its length
	le := binary.LittleEndian
	b, _ := s.Data()
	usual := map[uint64]bool{}
	more = true
	for pos := uint64(0); more && pos+least <= uint64(len(b)); pos += 4 + uint64(le.Uint32(b[pos:])) {
		entry := b[pos:]
		switch back := uint64(le.Uint32(entry[toCommon:])); {
		case le.Uint32(entry) == 0: // a terminator
		case back == 0:
			usual[pos] = hasUsualAddresses(entry[begin:])
		case usual[pos+toCommon-back]:
			more = yield(s.Addr+pos+begin+uint64(int32(le.Uint32(entry[begin:]))), uint64(le.Uint32(entry[size:])))
		}
	}
	return more
}

// hasUsualAddresses reports whether a common entry, from its version on, announces relative addresses of four bytes.
func hasUsualAddresses(common []byte) bool {
	const relative4 = 0x1b // DW_EH_PE_pcrel | DW_EH_PE_sdata4
	letters, rest, _ := bytes.Cut(common[1:], []byte{0})
	data, ok := bytes.CutPrefix(rest, []byte{1, 0x78, 16}) // the alignments and the register of the return address
	// The data begin with their length. If R is the last letter, the encoding is their last byte.
	return ok && bytes.HasSuffix(letters, []byte("R")) && len(data) > 0 && int(data[0]) < len(data) && data[data[0]] == relative4
}
