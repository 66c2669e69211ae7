//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"iter"
	"os"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// pages are the memory of a content. They are in a memory file of the kernel, which programs open, read and map. That costs a
// descriptor, so the pages of a closed file move to the supervisor's own memory when descriptors get scarce. Programs see no
// difference.
type pages struct {
	file     *os.File // nil while the pages are shelved
	shelf    []shelvedPage
	length   int64 // while the pages are shelved
	sealable bool
	base     *os.File // of a snapshot; it has the pages until a branch opens them
}

type shelvedPage struct {
	at int64
	b  []byte
}

// largestShelved bounds the bytes that one close copies.
const largestShelved = 4 << 20

// memoryFiles counts the descriptors of all pages. The supervisors of a process share one limit.
var memoryFiles atomic.Int64

func (p *pages) open() *os.File {
	if p.file != nil {
		return p.file
	}
	file, err := memoryFile(when(p.sealable, unix.MFD_ALLOW_SEALING))
	check(err)
	memoryFiles.Add(1)
	p.file = file
	for _, page := range p.shelf {
		_, err = file.WriteAt(page.b, page.at)
		check(err)
	}
	if p.length > 0 {
		check(file.Truncate(p.length))
	}
	if p.base != nil {
		p.copyBase()
	}
	p.shelf, p.base = nil, nil
	return file
}

// lazyCopy returns a copy of pages that never change again. A database has thousands of files, and a branch opens few of them.
func (p *pages) lazyCopy() pages {
	return pages{base: cmp.Or(p.file, p.base), shelf: p.shelf, length: when(p.file == nil, p.length), sealable: p.sealable}
}

// copyBase fills the new file, and keeps holes and seals.
func (p *pages) copyBase() {
	from, to := int(p.base.Fd()), int(p.file.Fd())
	size, _ := measure(p.base)
	check(p.file.Truncate(size))
	for at, end := range extents(p.base, 0, size) {
		for target := at; at < end; {
			_, err := unix.CopyFileRange(from, &at, to, &target, int(end-at), 0)
			check(when(err != unix.EINTR, err))
		}
	}
	if p.sealable {
		seals, err := unix.FcntlInt(uintptr(from), unix.F_GET_SEALS, 0)
		check(err)
		_, err = unix.FcntlInt(uintptr(to), unix.F_ADD_SEALS, seals)
		check(err)
	}
}

// readable returns a file that has the pages. The caller does not change it.
func (p *pages) readable() *os.File {
	if p.base != nil {
		return p.base
	}
	return p.open()
}

func (p *pages) shelve() {
	length, bytes := p.measure()
	if p.file == nil || bytes > largestShelved {
		return
	}
	var shelf []shelvedPage
	for _, at := range p.filled(0, length) {
		b := make([]byte, pageSize)
		p.read(b, at)
		shelf = append(shelf, shelvedPage{at, b})
	}
	p.free()
	p.shelf, p.length = shelf, length
}

func (p *pages) free() {
	if p.file != nil {
		_ = p.file.Close()
		memoryFiles.Add(-1)
	}
	*p = pages{}
}

func (p *pages) measure() (size, bytes int64) {
	if p.file == nil && p.base == nil {
		return p.length, int64(len(p.shelf)) * pageSize
	}
	return measure(p.readable())
}

func measure(file *os.File) (size, bytes int64) {
	var st unix.Stat_t
	check(unix.Fstat(int(file.Fd()), &st))
	return st.Size, st.Blocks * 512
}

func (p *pages) read(b []byte, at int64) int {
	n, _ := p.readable().ReadAt(b, at)
	return n
}

func (p *pages) filled(from, to int64) (offsets []int64) {
	for at, end := range extents(p.readable(), from&^(pageSize-1), to) {
		for ; at < end; at += pageSize {
			offsets = append(offsets, at)
		}
	}
	return offsets
}

// extents yields the beginning and the end of each part of a range that is no hole.
func extents(file *os.File, from, to int64) iter.Seq2[int64, int64] {
	return func(yield func(at, end int64) bool) {
		fd := int(file.Fd())
		for end := from; end < to; {
			at, err := unix.Seek(fd, end, unix.SEEK_DATA)
			if err != nil || at >= to {
				return
			}
			end, err = unix.Seek(fd, at, unix.SEEK_HOLE)
			check(err)
			if !yield(at, min(end, to)) {
				return
			}
		}
	}
}
