//go:build linux && (amd64 || arm64)

package supervisor

import (
	"errors"
	"fmt"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// content has the bytes of a regular file that a machine has written, or of a segment. Programs change them without the
// supervisor, so they are answers of the kernel. During a replay a content has no pages.
type content struct {
	s      *Supervisor
	number int
	pages  pages
	// isMapped keeps the memory file, because munmap is not seen.
	isMapped bool
	mappedBy []*Process // see fileImage
}

// contents has the contents of a supervisor that were not freed.
type contents struct {
	byNumber map[int]*content
	made     int
}

func (s *Supervisor) newContent() *content {
	all := &s.contents
	if all.byNumber == nil {
		all.byNumber = map[int]*content{}
	}
	all.made++
	c := &content{s: s, number: all.made}
	all.byNumber[c.number] = c
	return c
}

// sealableContent returns the content of a memfd.
func (s *Supervisor) sealableContent(flags int) *content {
	c := s.newContent()
	c.pages.sealable = flags&unix.MFD_ALLOW_SEALING != 0
	return c
}

// shelve frees the descriptor. No program may have the file open.
func (c *content) shelve() {
	if !c.isMapped {
		c.pages.shelve()
	}
}

// free makes the content empty. Mappings keep their pages.
func (c *content) free() {
	c.pages.free()
	delete(c.s.contents.byNumber, c.number)
}

// path returns the path by which programs open the content.
func (c *content) path() (path string) {
	c.s.tape.do(func() { path = pathOf(c.pages.open()) })
	return path
}

// willChange ends a branch in which a process would not see a change of the content.
func (c *content) willChange() {
	for _, p := range c.mappedBy {
		if !p.ended {
			c.s.cfg.Branch.spoil(fmt.Errorf("a file changes that %s on %s has mapped privately", p.exe, p.m.name))
		}
	}
}

// change returns EPERM if the seals of a memfd forbid a change. Any other error is a failure of the host.
func (c *content) change(f func(*os.File) error) (no unix.Errno) {
	c.willChange()
	c.s.tape.ask(askResult, bytesOf(&no), func() {
		err := f(c.pages.open())
		if errors.Is(err, unix.EPERM) {
			no = unix.EPERM
		} else {
			check(err)
		}
	})
	return no
}

func (c *content) write(b []byte, at int64) unix.Errno {
	return c.change(func(file *os.File) error {
		_, err := file.WriteAt(b, at)
		return err
	})
}

// writeText fills an empty content.
func (c *content) writeText(text string) {
	c.write(unsafe.Slice(unsafe.StringData(text), len(text)), 0)
}

// copyFrom fills an empty content with a file of the host.
func (c *content) copyFrom(path string) {
	c.change(func(file *os.File) error { return copyFile(file, path) })
}

func (c *content) truncate(size int64) unix.Errno {
	return c.change(func(file *os.File) error { return file.Truncate(size) })
}

// punch makes a hole.
func (c *content) punch(at, n int64) unix.Errno {
	return c.change(func(file *os.File) error {
		return unix.Fallocate(int(file.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, at, n)
	})
}

// measure returns the size of the file, and the memory that it uses.
func (c *content) measure() (size, bytes int64) {
	var both [2]int64
	c.s.tape.ask(askSize, bytesOf(&both), func() { both[0], both[1] = c.pages.measure() })
	return both[0], both[1]
}

// read returns the number of bytes that it has read.
func (c *content) read(b []byte, at int64) int {
	return c.s.tape.fill(b, func() int { return c.pages.read(b, at) })
}

func (c *content) page(at int64) []byte {
	b := make([]byte, pageSize)
	c.read(b, at) // the rest of the last page is zero
	return b
}

// filled returns the offsets of the pages in a range that are no holes.
func (c *content) filled(from, to int64) []int64 {
	return taped(&c.s.tape, func() []int64 { return c.pages.filled(from, to) })
}

func (c *content) all() []byte {
	size, _ := c.measure()
	b := make([]byte, size)
	c.read(b, 0)
	return b
}
