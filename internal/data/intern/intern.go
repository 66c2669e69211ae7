// Package intern keeps one copy of each large record value in a run. The test, its producers and consumers, the wiretap and the
// checks all refer to that copy, as a string or as a slice.
//
// # Invariants
//
//   - nobody may change the bytes that this package returns, or those passed to String
//   - faults never reach them: the network and the disks have their own bytes
//
// Not here: the copy that all disks share (disk/simdisk).
package intern

import (
	"slices"
	"unsafe"
)

// leastShared is the length from which sharing saves more memory than an entry of the table takes.
const leastShared = 128

// Table has the values of one run. The zero value is ready to use.
type Table struct{ values map[string]string }

// Bytes returns a read-only slice that equals b, and doesn't refer to it. It keeps the difference between nil and empty.
func (t *Table) Bytes(b []byte) []byte {
	if len(b) < leastShared {
		return slices.Clone(b)
	}
	if known, found := t.values[string(b)]; found {
		return bytesOf(known)
	}
	return t.FromString(string(b))
}

// FromString is Bytes for a string, which needs no copy. The result is never nil.
func (t *Table) FromString(s string) []byte {
	if len(s) < leastShared {
		return []byte(s)
	}
	if known, found := t.values[s]; found {
		return bytesOf(known)
	}
	if t.values == nil {
		t.values = map[string]string{}
	}
	t.values[s] = s
	return bytesOf(s)
}

func bytesOf(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

// String returns bytes that never change as a string, without a copy.
func String(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }
