//go:build linux && (amd64 || arm64)

package supervisor

import (
	"math/bits"
	"slices"

	"golang.org/x/sys/unix"
)

// A pipe has room for so many pages, unless a program sets another size.
const (
	pipePages   = 16
	largestPipe = 1 << 20 // for a user without privileges
)

// pipe is a pipe with or without a name. As on Linux it counts pages and not bytes, so a write of up to a page (PIPE_BUF) is
// never split.
type pipe struct {
	pages    []pipePage
	capacity int
	ends     []*pipeEnd
	// readOpens and writeOpens count all opens so far. An open of a named pipe waits until the other count changes.
	readOpens, writeOpens int
}

type pipePage struct {
	b      []byte // that is unread
	free   int    // bytes behind b that a write can still use
	packet bool   // of a write with O_DIRECT
}

// pipeEnd is an open pipe.
type pipeEnd struct {
	*pipe
	m *Machine
	f *file
	// silentUntil is writeOpens of a reader that has not seen a writer yet. So long it gets no POLLHUP.
	silentUntil int
}

// newEnd opens the pipe of an inode.
func (m *Machine) newEnd(in *inode, flags uint64) *pipeEnd {
	if in.pipe == nil {
		in.pipe = &pipe{capacity: pipePages}
	}
	p := in.pipe
	e := &pipeEnd{pipe: p, m: m, silentUntil: -1}
	e.f = newFile(e, in, flags)
	if !p.hasWriter() {
		e.silentUntil = p.writeOpens
	}
	p.ends, p.readOpens, p.writeOpens = append(p.ends, e), p.readOpens+when(!e.f.noRead, 1), p.writeOpens+when(!e.f.noWrite, 1)
	in.opens++
	return e
}

func (p *pipe) hasReader() bool {
	return slices.ContainsFunc(p.ends, func(e *pipeEnd) bool { return !e.f.noRead })
}

func (p *pipe) hasWriter() bool {
	return slices.ContainsFunc(p.ends, func(e *pipeEnd) bool { return !e.f.noWrite })
}

func (p *pipe) wake(readers, writers bool) {
	for _, e := range p.ends {
		if readers && !e.f.noRead || writers && !e.f.noWrite {
			e.f.changed()
		}
	}
}

func (p *pipe) unread() (n int) {
	for _, page := range p.pages {
		n += len(page.b)
	}
	return n
}

func (e *pipeEnd) events() (events uint32) {
	if !e.f.noRead {
		events = when[uint32](len(e.pages) > 0, unix.POLLIN) | when[uint32](!e.hasWriter() && e.silentUntil != e.writeOpens, unix.POLLHUP)
	}
	if !e.f.noWrite {
		events |= when[uint32](len(e.pages) < e.capacity, unix.POLLOUT) | when[uint32](!e.hasReader(), unix.POLLERR)
	}
	return events
}

func (e *pipeEnd) read(n int, peek bool) (b []byte, no unix.Errno) {
	switch {
	case e.f.noRead:
		return nil, unix.EBADF
	case n == 0:
		return nil, 0
	case len(e.pages) == 0:
		return nil, when(e.hasWriter(), unix.EAGAIN)
	}
	used := 0
	for more := true; more && used < len(e.pages) && len(b) < n; {
		page := &e.pages[used]
		k := min(n-len(b), len(page.b))
		b, more = append(b, page.b[:k]...), !page.packet
		if k == len(page.b) || page.packet {
			used++
		} else if !peek {
			page.b = page.b[k:]
		}
	}
	if !peek && used > 0 {
		wasFull := len(e.pages) >= e.capacity
		e.pages = slices.Delete(e.pages, 0, used)
		e.wake(false, wasFull)
	}
	return b, 0
}

// merged returns how many bytes of a write go into the last page: those beyond whole pages, if they all fit.
func (p *pipe) merged(n int) int {
	if len(p.pages) == 0 || n%pageSize > p.pages[len(p.pages)-1].free {
		return 0
	}
	return n % pageSize
}

func (e *pipeEnd) room(n int) (int, unix.Errno) {
	switch room := e.merged(n) + (e.capacity-len(e.pages))*pageSize; {
	case e.f.noWrite:
		return 0, unix.EBADF
	case n == 0:
		return 0, 0
	case !e.hasReader():
		return 0, unix.EPIPE
	default:
		return min(n, room), when(room == 0, unix.EAGAIN)
	}
}

func (e *pipeEnd) write(b []byte) unix.Errno {
	if len(b) == 0 {
		return 0
	}
	if n := e.merged(len(b)); n > 0 {
		last := &e.pages[len(e.pages)-1]
		last.b, last.free, b = append(last.b, b[:n]...), last.free-n, b[n:]
	}
	packet := e.f.status&unix.O_DIRECT != 0
	for page := range slices.Chunk(b, pageSize) {
		e.pages = append(e.pages, pipePage{b: page, free: when(!packet, pageSize-len(page)), packet: packet})
	}
	e.wake(true, false)
	return 0
}

func (e *pipeEnd) close() {
	e.ends = without(e.ends, e)
	e.wake(!e.f.noWrite && !e.hasWriter(), !e.f.noRead && !e.hasReader())
	in := e.f.node
	if len(e.ends) == 0 {
		in.pipe = nil
	}
	in.opens--
	e.m.settle(in)
}

// resize is F_SETPIPE_SZ.
func (p *pipe) resize(size uint32) int64 {
	pages := 1 << bits.Len32((max(size, 1)-1)/pageSize)
	switch {
	case size > 1<<31:
		return fail(unix.EINVAL)
	case size > largestPipe:
		return fail(unix.EPERM)
	case pages < len(p.pages):
		return fail(unix.EBUSY)
	}
	p.capacity = pages
	p.wake(false, true)
	return int64(pages * pageSize)
}

// newPipe is pipe and pipe2. The kernel makes a pipe that is never used.
func (t *thread) newPipe(flags uint64) int64 {
	if uint32(flags)&^(unix.O_CLOEXEC|unix.O_NONBLOCK|unix.O_DIRECT) != 0 {
		return fail(unix.EINVAL)
	}
	ret := t.same()
	if ret < 0 {
		return ret
	}
	m := t.p.m
	in := m.unnamedInode(unix.S_IFIFO|0o600, pipeFS)
	t.opened(int64(t.load32(t.arg[0])), m.newEnd(in, unix.O_RDONLY|flags&unix.O_NONBLOCK).f)
	t.opened(int64(t.load32(t.arg[0]+4)), m.newEnd(in, unix.O_WRONLY|flags&(unix.O_NONBLOCK|unix.O_DIRECT)).f)
	return 0
}

// openPipe opens a named pipe as fifo(7) describes it, or an unnamed one through /proc/self/fd.
func (t *thread) openPipe(in *inode, flags uint64) int64 {
	mode, named, waits := flags&unix.O_ACCMODE, in.system != pipeFS, flags&unix.O_NONBLOCK == 0
	if mode == unix.O_ACCMODE {
		return fail(unix.EINVAL)
	} else if named && mode == unix.O_WRONLY && !waits && (in.pipe == nil || !in.pipe.hasReader()) {
		return fail(unix.ENXIO)
	}
	e := t.p.m.newEnd(in, flags)
	e.f.refs, t.io.opening = 1, e.f
	for _, other := range e.ends {
		if len(other.f.waiters) > 0 { // one may wait in open
			other.f.changed()
		}
	}
	reads, writes, atOnce := e.readOpens, e.writeOpens, !named || !waits || e.hasReader() && e.hasWriter()
	var next func() int64
	next = func() int64 {
		var ret int64
		if atOnce || mode == unix.O_RDONLY && e.writeOpens != writes || mode == unix.O_WRONLY && e.readOpens != reads {
			ret = t.descriptor(e.f, flags)
		} else {
			ret = t.interrupt()
		}
		if ret == blocked {
			t.io.next = next
			return t.waitFor(e.f)
		}
		t.endOpening()
		return ret
	}
	return next()
}

// endOpening drops the reference that a waiting open has to its end of a pipe.
func (t *thread) endOpening() {
	if f := t.io.opening; f != nil {
		t.io.opening = nil
		f.unref()
	}
}
