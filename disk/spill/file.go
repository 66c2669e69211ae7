// Package spill (internal) moves old data of a long run from memory to a temporary file, and reads it back on
// demand.
//
// # Invariants
//
//   - a reader gets the bytes that were stored, so the content of a run never depends on this package
//   - a run that stays below its limit creates no file
//   - if the file cannot be created or written, the data stays in memory
//
// Not here: which data is old (checks/history, disk/simdisk).
package spill

import (
	"math/bits"
	"os"

	"trial/internal/must"
)

// File is the temporary file of one run. One goroutine may use it. A nil File stores nothing.
type File struct {
	limit  int
	f      *os.File
	named  bool // the file could not be removed while it is open, as on Windows
	failed bool // the file could not be created or written
	end    int64
	free   map[int][]int64 // positions of unused extents, by their size
	pools  []*Pool
}

// Ref is the place of stored bytes. The zero Ref is no place.
type Ref struct {
	at int64
	n  int
}

// Len is the number of stored bytes.
func (r Ref) Len() int { return r.n }

// New returns a File. limit is about the number of bytes that each of its users keeps in memory.
func New(limit int) *File { return &File{limit: limit, free: map[int][]int64{}} }

// Limit returns the argument of New.
func (f *File) Limit() int { return f.limit }

// Size returns the length of the file.
func (f *File) Size() int64 { return f.end }

// Works reports whether Put may succeed.
func (f *File) Works() bool { return f != nil && !f.failed }

// Put stores a copy of b, which must not be empty. If ok is false, the caller must keep the bytes.
func (f *File) Put(b []byte) (r Ref, ok bool) {
	if !f.Works() || f.f == nil && !f.create() {
		return Ref{}, false
	}
	r = Ref{f.end, len(b)}
	size := extent(len(b))
	if list := f.free[size]; len(list) > 0 {
		r.at, f.free[size] = list[len(list)-1], list[:len(list)-1]
	} else {
		f.end += int64(size)
	}
	if _, err := f.f.WriteAt(b, r.at); err != nil {
		f.failed = true
		return Ref{}, false
	}
	return r, true
}

func (f *File) create() bool {
	file, err := os.CreateTemp("", "trial-run-")
	if f.failed = err != nil; f.failed {
		return false
	}
	f.f, f.named = file, os.Remove(file.Name()) != nil
	return true
}

// extent rounds a size up by at most an eighth, so that later data of a similar size fits into a freed place.
func extent(n int) int {
	unit := 1 << max(bits.Len(uint(n))-4, 6)
	return (n + unit - 1) &^ (unit - 1)
}

// Read fills b with the stored bytes from position from on. It panics if the file cannot be read, because there is
// no other copy.
func (f *File) Read(r Ref, from int, b []byte) {
	must.Hold(from+len(b) <= r.n, "spill: read after the end of the stored bytes")
	if _, err := f.f.ReadAt(b, r.at+int64(from)); err != nil {
		panic("the temporary file of this run cannot be read: " + err.Error())
	}
}

// Free releases a place for later data.
func (f *File) Free(r Ref) {
	if r.n > 0 {
		f.free[extent(r.n)] = append(f.free[extent(r.n)], r.at)
	}
}

// Close deletes the file. Stored data and the tables of its pools cannot be read any more.
func (f *File) Close() {
	if f == nil {
		return
	}
	for _, p := range f.pools {
		for _, page := range p.queue {
			page.release()
		}
	}
	if f.pools = nil; f.f == nil {
		return
	}
	_ = f.f.Close() // the content is not needed any more
	if f.named {
		_ = os.Remove(f.f.Name())
	}
	f.failed = true
}
