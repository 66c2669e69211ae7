//go:build linux && (amd64 || arm64)

package supervisor

import "debug/elf"

// The parts of the library that replaces the kernel's vDSO.
const (
	dynamicOff, hashOff, versionOff, versymOff = 0x100, 0x1a0, 0x1c0, 0x1e0
	symbolsOff, namesOff, codeOff              = 0x200, 0x300, 0x400
)

// assembler builds a shared library with three functions.
type assembler struct{ image, names, symbols []byte }

func newLibrary() *assembler {
	return &assembler{make([]byte, codeOff), []byte("\x00linux-vdso.so.1\x00" + vdsoVersion + "\x00"), make([]byte, elf.Sym64Size)}
}

func (a *assembler) skipTo(offset int) {
	a.image = append(a.image, make([]byte, offset-len(a.image))...)
}

func (a *assembler) export(name string) {
	symbol := elf.Sym64{Name: uint32(len(a.names)), Info: elf.ST_INFO(elf.STB_GLOBAL, elf.STT_FUNC), Shndx: 1, Value: uint64(len(a.image))}
	a.symbols, a.names = append(a.symbols, bytesOf(&symbol)...), append(a.names, name+"\x00"...)
}

// link adds the headers and tables.
func (a *assembler) link() []byte {
	header := elf.Header64{Type: uint16(elf.ET_DYN), Machine: uint16(elfMachine), Version: 1, Phoff: 64, Ehsize: 64, Phentsize: 56, Phnum: 2}
	copy(header.Ident[:], "\x7fELF\x02\x01\x01")
	b := a.image
	copy(b, bytesOf(&header))
	copy(b[64:], bytesOf(&elf.Prog64{Type: uint32(elf.PT_LOAD), Flags: 5, Filesz: clockOff, Memsz: clockOff, Align: pageSize}))
	copy(b[120:], bytesOf(&elf.Prog64{Type: uint32(elf.PT_DYNAMIC), Flags: 4, Off: dynamicOff, Vaddr: dynamicOff, Filesz: 160, Memsz: 160, Align: 8}))
	copy(b[dynamicOff:], words(uint64(elf.DT_SONAME), 1, uint64(elf.DT_HASH), hashOff, uint64(elf.DT_SYMTAB), symbolsOff,
		uint64(elf.DT_STRTAB), namesOff, uint64(elf.DT_STRSZ), uint64(len(a.names)), uint64(elf.DT_SYMENT), elf.Sym64Size,
		uint64(elf.DT_VERDEF), versionOff, uint64(elf.DT_VERDEFNUM), 1, uint64(elf.DT_VERSYM), versymOff))
	copy(b[versionOff:], bytesOf(&[...]uint32{1, 2 | 1<<16, vdsoVersionHash, 20, 0, 17, 0})) // version 2 is vdsoVersion; Go needs it
	copy(b[versymOff:], bytesOf(&[...]uint16{0, 2, 2, 2}))
	copy(b[hashOff:], bytesOf(&[...]uint32{1, 4, 1, 0, 2, 3, 0})) // one bucket, whose chain has all symbols
	copy(b[symbolsOff:], a.symbols)
	copy(b[namesOff:], a.names)
	return b
}
