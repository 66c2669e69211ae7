package rdtsc

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"encoding/hex"
	"slices"
	"strings"
	"testing"
)

// assemble decodes hexadecimal machine code. A star marks an instruction, and marks has the file offsets of those.
func assemble(text string) (code []byte, marks []uint64) {
	for word := range strings.FieldsSeq(text) {
		if word[0] == '*' {
			marks = append(marks, textPos+uint64(len(code)))
		}
		code, _ = hex.AppendDecode(code, []byte(strings.TrimPrefix(word, "*")))
	}
	return code, marks
}

const textPos, textAddress, framesAddress = 64, 0x1000, 0x90_0000

// fileWith returns an ELF file with one function. table names the section that has its bounds, if there is one.
func fileWith(function []byte, table string) []byte {
	join := func(values ...any) (b []byte) {
		for _, v := range values {
			b, _ = binary.Append(b, binary.LittleEndian, v)
		}
		return b
	}
	body, sections := []byte(nil), []elf.Section64{{}}
	add := func(s elf.Section64, kind elf.SectionType, data []byte) {
		s.Type, s.Off, s.Size = uint32(kind), textPos+uint64(len(body)), uint64(len(data))
		body, sections = append(body, data...), append(sections, s)
	}
	add(elf.Section64{Addr: textAddress, Flags: uint64(elf.SHF_EXECINSTR)}, elf.SHT_PROGBITS, function)
	add(elf.Section64{}, elf.SHT_STRTAB, []byte("\x00.eh_frame\x00"))
	add(elf.Section64{Addr: 2 * framesAddress}, elf.SHT_PROGBITS, []byte(Function)) // a constant
	switch table {
	case ".symtab":
		add(elf.Section64{}, elf.SHT_SYMTAB, join(elf.Sym64{Info: byte(elf.STT_FUNC), Value: textAddress, Size: uint64(len(function))}))
	case ".eh_frame":
		add(elf.Section64{Name: 1, Addr: framesAddress}, elf.SHT_PROGBITS, join([]int32{16, 0}, []byte("\x01zR\x00\x01\x78\x10\x01\x1b\x00\x00\x00"),
			[]int32{16, 24, textAddress - framesAddress - 28, int32(len(function)), 0}))
	}
	header := elf.Header64{Machine: uint16(elf.EM_X86_64), Version: 1, Shoff: textPos + uint64(len(body)), Shentsize: 64, Shnum: uint16(len(sections)), Shstrndx: 2}
	copy(header.Ident[:], "\x7fELF\x02\x01\x01")
	return join(header, body, sections)
}

func expect(t *testing.T, table string, cases map[string]string) {
	t.Helper()
	for name, text := range cases {
		code, want := assemble(text)
		got := Find(bytes.NewReader(fileWith(code, table)))
		if !slices.Equal(got, want) {
			t.Errorf("%s %s: %d, want %d", name, table, got, want)
		}
	}
}

func TestOnlyInstructionsAreFound(t *testing.T) {
	for _, table := range []string{".symtab", ".eh_frame"} {
		expect(t, table, map[string]string{
			"both":                      "f30f1efa *0f31 *0f01f9 c3",
			"in operands":               "b80f310000 48b8000000000f01f900 66b80f31 f7c000000f31 8b84240f310000 f7d0 *0f31 c3",
			"across two instructions":   "83e00f 31c0 c3",
			"among vectors":             "c5f877 c4e3790fc10f 31c0 62f17c48104f0f 31c0 660f3a0fc10f 31c0 *0f31 c3",
			"behind a branch":           "7401 c3 e800100000 *0f31 c3",
			"data that is jumped over":  "eb03 0f31b8 *0f31 c3",
			"data that is called over":  "e802000000 0f31 58 c3",
			"data at the end":           "c3 0f31 48c1e220 4809d0 c3",
			"a case of a switch":        "ffe0 c3 *0f31 c3",
			"the table of a switch":     "488d0502000000 ffe0 0f31",
			"after an unknown opcode":   "06 0f31 c3",
			"at the border of one read": strings.Repeat("90", chunkSize-1) + " *0f01f9 c3",
		})
	}
}

func TestRandomNumbersAreFoundWithTheirPrefixes(t *testing.T) {
	// Between them: an operand that ends like a prefix, one with the opcode, rdpid and cmpxchg16b.
	code, want := assemble("*0fc7f0 *480fc7f8 *66410fc7f1 b048 *0fc7f0 b80fc7f000 f30fc7f8 480fc70e c3")
	if got := FindRandom(bytes.NewReader(fileWith(code, ".eh_frame"))); !slices.Equal(got, want) {
		t.Errorf("%d, want %d", got, want)
	}
}

func TestWithoutTablesOnlyKnownFunctionsAreFound(t *testing.T) {
	expect(t, "", map[string]string{
		"Go":      "7510 *0f01f9 48c1e220 4801d0 4889442408 c3 0faef0 0faee8 *0f31 ebe9",
		"old Go":  "0faee8 *0f31 48c1e220 4801d0 4889442408 c3",
		"OpenSSL": "*0f31 48c1e220 4809d0 c3",
		"other":   "0f31 c3",
	})
}

func TestADamagedFileHasNoOtherPositions(t *testing.T) {
	for _, table := range []string{".symtab", ".eh_frame"} {
		whole := fileWith([]byte(Function), table)
		for i := range whole {
			for _, value := range []byte{0, 0x66, 0xff} {
				b := slices.Clone(whole)
				b[i] = value
				for _, pos := range Find(bytes.NewReader(b)) {
					if !bytes.HasPrefix(b[pos:], []byte(RDTSC)) {
						t.Errorf("%s with %#x at %d: position %d", table, value, i, pos)
					}
				}
			}
		}
	}
}
