//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"slices"

	"golang.org/x/sys/unix"
)

// The files of a machine are in the host's memory, so they have limits. Holes and preallocated space do not count, and neither
// do the files on a Disk, whose volume has a size of its own.
const (
	// mostFileBytes leaves MongoDB the 500 MB of free space that it wants for an index, and two machines fit into 2 GB.
	mostFileBytes = 768 << 20
	mostInodes    = 100_000
)

// usage is what an inode adds to the space of its machine.
type usage struct {
	counts bool  // the machine has made or written it
	place  int   // 1 + index in space.files; 0 if it is not there
	bytes  int64 // when it was last measured
	dirty  bool  // it is in space.dirty
	holds  int   // changes of the journal that would bring it back
}

// space counts the files of a machine. A write only adds to an upper bound, and files are measured when that passes the limit.
type space struct {
	mostBytes  int64
	mostInodes int
	mostOpen   int64 // memory files of this process, above which closed files are shelved

	files   []*inode
	bytes   int64
	dirty   []*inode
	written int64 // to those, at most

	mapped      []*inode // they grow without a system call
	mappedBytes int64    // by so much at most
	calls       int
}

func newSpace() space {
	var l unix.Rlimit
	_ = unix.Getrlimit(unix.RLIMIT_NOFILE, &l) // Go has raised it to the hard limit
	return space{mostBytes: mostFileBytes, mostInodes: mostInodes, mostOpen: int64(min(l.Cur, 1<<30) / 2)}
}

// count adds an inode, or takes it out.
func (s *space) count(in *inode, exists bool) {
	switch {
	case exists && in.counts && in.place == 0:
		s.files = append(s.files, in)
		in.place = len(s.files)
		s.measureFile(in)
	case !exists && in.place != 0:
		last := s.files[len(s.files)-1]
		s.files[in.place-1], last.place = last, in.place
		s.files, s.bytes = s.files[:len(s.files)-1], s.bytes-in.bytes
		in.place, in.bytes = 0, 0
		if in.isMapped {
			s.mapped = without(s.mapped, in)
		}
	}
}

// mayGrow notes that a file is about to change, and to use up to n more bytes.
func (s *space) mayGrow(in *inode, n int64) {
	s.written += n + 2*pageSize
	if !in.dirty {
		in.dirty, s.dirty = true, append(s.dirty, in)
	}
}

func (s *space) measureFile(in *inode) {
	if in.place != 0 && in.data != nil {
		_, bytes := in.data.measure()
		s.bytes, in.bytes = s.bytes+bytes-in.bytes, bytes
	}
}

// measure returns the bytes of all files.
func (s *space) measure() int64 {
	for _, in := range slices.Concat(s.dirty, s.mapped) {
		in.dirty = false
		s.measureFile(in)
	}
	s.dirty, s.written = nil, 0
	return s.bytes
}

// fits reports whether n bytes can be written to a file. They may replace those that it has.
func (s *space) fits(in *inode, n int64) bool {
	return s.bytes+s.written+n <= s.mostBytes || s.measure()+max(n-in.bytes, 0) <= s.mostBytes
}

const deleteFiles = "The files of a machine are kept in memory: let the program write less, or delete what it no longer needs"

// reserve is called before up to n bytes are written to a file. It ends the run at the limit.
func (t *thread) reserve(in *inode, n int64) {
	s := &t.p.m.space
	if in.system == memoryFS {
		return
	} else if !s.fits(in, n) {
		t.outOfSpace(in, n)
	}
	s.mayGrow(in, n)
}

func (t *thread) outOfSpace(growing *inode, n int64) {
	s := &t.p.m.space
	bytes := func(in *inode) int64 { return max(in.bytes, when(in == growing, n)) }
	largest := slices.MaxFunc(append([]*inode{growing}, s.files...), func(a, b *inode) int { return cmp.Compare(bytes(a), bytes(b)) })
	t.stuck(deleteFiles, "has passed the limit of %d MB for the files of a machine. The largest file is %s, with %d MB",
		s.mostBytes>>20, largest.path()+when(largest.links == 0, " (deleted)"), bytes(largest)>>20)
}

// reserveInode is called before a file is made. It ends the run at the limit.
func (t *thread) reserveInode() {
	s := &t.p.m.space
	if len(s.files) < s.mostInodes {
		return
	}
	counts, fullest := map[*inode]int{}, t.p.m.root
	for _, in := range s.files {
		counts[in.parent]++
		if in.parent != nil && counts[in.parent] > counts[fullest] {
			fullest = in.parent
		}
	}
	t.stuck(deleteFiles, "has passed the limit of %d files of a machine. %d of them are in %s", s.mostInodes, counts[fullest], fullest.path())
}

// mayWriteMapped notes that n bytes of a file can change without a system call.
func (s *space) mayWriteMapped(in *inode, n int64) {
	if in.place == 0 {
		return
	} else if !slices.Contains(s.mapped, in) {
		s.mapped = append(s.mapped, in)
	}
	s.mappedBytes = min(s.mappedBytes+n, 2*s.mostBytes)
}

// watchMapped ends the run if writes through mappings have passed the limit. It measures one file for each call, on average.
func (t *thread) watchMapped() {
	s := &t.p.m.space
	if len(s.mapped) == 0 || s.bytes+s.written+s.mappedBytes <= s.mostBytes {
		return
	}
	s.calls++
	if s.calls%len(s.mapped) == 0 && s.measure() > s.mostBytes {
		t.outOfSpace(s.mapped[0], 0)
	}
}

// settle is called when an inode, which may be nil, has lost or got a user. It frees what is no longer needed.
func (m *Machine) settle(in *inode) {
	if in == nil || in.opens > 0 {
		return
	}
	if in.links == 0 {
		in.endObservers()
	}
	if in.disk != nil {
		in.dropIfUnused()
		return
	}
	m.space.count(in, in.links > 0)
	switch {
	case in.data == nil:
	case in.links == 0 && in.holds == 0:
		m.forget(in)
		in.data.free()
	case memoryFiles.Load() > m.space.mostOpen:
		in.data.shelve()
	}
}

// freeFiles frees the files that the machine has written, with or without those of its volumes.
func (m *Machine) freeFiles(volumes bool) {
	for _, in := range slices.Clone(m.space.files) {
		if in.volume && !volumes {
			continue
		}
		m.space.count(in, false)
		if in.data != nil {
			in.data.free()
		}
	}
	m.space.measure()
	m.space.mapped, m.space.mappedBytes = nil, 0
}
