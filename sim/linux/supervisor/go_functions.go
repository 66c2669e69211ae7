//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
)

// goTableHeader begins the table of functions of a Go program, since Go 1.18. It is runtime.pcHeader.
type goTableHeader struct {
	Magic, _        uint32
	Count, _, _     uint64
	Names, NamesEnd uint64
	_, _, Functions uint64
}

// findGoFunction returns the bounds of a function from the start of Go's code, or zeros. Each run of a Go test calls it anew, and
// debug/gosym would decode all functions and files for that.
func findGoFunction(table *elf.Section, name string) (entry, end uint64) {
	const firstMagic, lastMagic, largestPart = 0xfffffff0, 0xfffffff9, 1 << 28
	var h goTableHeader
	err := binary.Read(table.Open(), le, &h)
	if err != nil || table.ReaderAt == nil || h.Magic < firstMagic || h.Magic > lastMagic {
		return 0, 0
	}
	read := func(at, size uint64) []byte {
		b := make([]byte, min(size, table.Size, largestPart))
		_, _ = table.ReadAt(b, int64(at)) // zeros match nothing
		return b
	}
	nameAt := 1 + bytes.Index(read(h.Names, h.NamesEnd-h.Names), []byte("\x00"+name+"\x00"))
	// A row has the entry of a function and the position of its description, whose second word is the position of its name.
	rows := read(h.Functions, 8*h.Count+4)
	for ; nameAt > 0 && len(rows) >= 12; rows = rows[8:] {
		if int(le.Uint32(read(h.Functions+uint64(le.Uint32(rows[4:]))+4, 4))) == nameAt {
			return uint64(le.Uint32(rows)), uint64(le.Uint32(rows[8:]))
		}
	}
	return 0, 0
}
