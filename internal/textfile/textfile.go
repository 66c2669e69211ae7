// Package textfile reads text files as different editors and operating systems save them.
//
// # Invariants
//
//   - a file in UTF-8 without byte order mark and with line feeds is returned unchanged
//   - lines keep their numbers
//   - Read ends, also for a device or a named pipe
//
// Not here: the meaning of the lines (the callers).
package textfile

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// Text returns the content of a file in UTF-8, with line feeds at the ends of lines and without a
// byte order mark. Windows PowerShell writes UTF-16 when output is redirected to a file.
func Text(data string) string {
	switch {
	case strings.HasPrefix(data, "\xff\xfe"):
		data = wide(data[2:], binary.LittleEndian)
	case strings.HasPrefix(data, "\xfe\xff"):
		data = wide(data[2:], binary.BigEndian)
	case isWideASCII(data, 1):
		data = wide(data, binary.LittleEndian)
	case isWideASCII(data, 0):
		data = wide(data, binary.BigEndian)
	default:
		data = strings.TrimPrefix(data, "\xef\xbb\xbf")
	}
	if !strings.Contains(data, "\r") {
		return data
	}
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(data)
}

// isWideASCII reports whether a text begins with four characters of ASCII in UTF-16, without a byte order mark. zero is the
// position of the first byte that is 0 then.
func isWideASCII(data string, zero int) bool {
	if len(data) < 8 {
		return false
	}
	for i := range 8 {
		if (data[i] == 0) != (i%2 == zero) {
			return false
		}
	}
	return true
}

func wide(data string, order binary.ByteOrder) string {
	units := make([]uint16, len(data)/2)
	for i := range units {
		units[i] = order.Uint16([]byte(data[2*i : 2*i+2]))
	}
	return string(utf16.Decode(units))
}
