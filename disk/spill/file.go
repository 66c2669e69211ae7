// Package spill (internal) has the released names of a temporary file for long runs. Runs keep all data in memory.
//
// Not here: anything that stores data.
package spill

// File stores nothing: Put always fails, so the caller keeps its bytes. history.Spill reads its limit.
type File struct{ limit int }

// Ref is the place of stored bytes. No File returns one but the zero Ref.
type Ref struct{}

// Pool has no effect.
type Pool struct{}

// New returns a File with a limit in bytes.
//
// Deprecated: call history.Pack.
func New(limit int) *File { return &File{limit} }

// Limit returns the argument of New.
func (f *File) Limit() int { return f.limit }

// Size returns 0.
//
// Deprecated: a File stores nothing.
func (*File) Size() int64 { return 0 }

// Works returns false.
//
// Deprecated: a File stores nothing.
func (*File) Works() bool { return false }

// Put returns false, so the caller must keep the bytes.
//
// Deprecated: a File stores nothing.
func (*File) Put([]byte) (r Ref, ok bool) { return r, false }

// Read does nothing.
//
// Deprecated: a File stores nothing.
func (*File) Read(Ref, int, []byte) {}

// Free does nothing.
//
// Deprecated: a File stores nothing.
func (*File) Free(Ref) {}

// Close does nothing.
//
// Deprecated: a File stores nothing.
func (*File) Close() {}

// NewPool returns nil.
//
// Deprecated: a File stores nothing.
func (*File) NewPool() *Pool { return nil }
