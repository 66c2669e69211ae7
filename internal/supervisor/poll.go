//go:build linux && amd64

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// always are the events that need no request.
const always = unix.POLLERR | unix.POLLHUP

type epoll struct {
	inert
	f       *file
	watches []*watched
}

// watched is a file in an epoll instance.
type watched struct {
	in    *epoll
	fd    int
	f     *file
	wants uint32 // 0 after an event with EPOLLONESHOT
	data  []byte
	fresh bool // the file has changed since the last report, for EPOLLET
}

func (w *watched) events() uint32 {
	if !w.fresh && w.wants&unix.EPOLLET != 0 {
		return 0
	}
	return allEvents(w.f) & w.wants
}

// allEvents adds the other names of the events for normal data.
func allEvents(f *file) uint32 {
	e := f.events()
	return e | when[uint32](e&unix.POLLIN != 0, unix.EPOLLRDNORM) | when[uint32](e&unix.POLLOUT != 0, unix.EPOLLWRNORM)
}

func (e *epoll) events() uint32 {
	return when[uint32](slices.ContainsFunc(e.watches, func(w *watched) bool { return w.events() != 0 }), unix.POLLIN)
}

func (e *epoll) close() {
	for _, w := range e.watches {
		w.f.watches = without(w.f.watches, w)
	}
}

// contains reports whether the instance watches a file, also through other instances.
func (e *epoll) contains(f *file) bool {
	return e.f == f || slices.ContainsFunc(e.watches, func(w *watched) bool {
		inner, ok := w.f.object.(*epoll)
		return ok && inner.contains(f)
	})
}

func (t *thread) epollCreate(flags uint64) int64 {
	e := &epoll{}
	e.f = &file{object: e}
	return t.descriptor(e.f, flags)
}

func (t *thread) epollControl() int64 {
	e, ok := objectOf[*epoll](t.file(0))
	f, op, fd := t.file(2), t.int(1), t.int(2)
	inner, nested := objectOf[*epoll](f)
	switch _, onDisk := objectOf[*diskFile](f); {
	case !ok || nested && inner.contains(e.f):
		return fail(unix.EINVAL)
	case f == nil || onDisk:
		return fail(unix.EPERM)
	}
	i := slices.IndexFunc(e.watches, func(w *watched) bool { return w.fd == fd && w.f == f })
	switch {
	case op == unix.EPOLL_CTL_ADD && i >= 0:
		return fail(unix.EEXIST)
	case op == unix.EPOLL_CTL_ADD:
		w := &watched{in: e, fd: fd, f: f}
		i, e.watches, f.watches = len(e.watches), append(e.watches, w), append(f.watches, w)
	case i < 0:
		return fail(unix.ENOENT)
	}
	w := e.watches[i]
	if op == unix.EPOLL_CTL_DEL {
		e.watches, f.watches = without(e.watches, w), without(f.watches, w)
		return 0
	}
	b := t.load(t.arg[3], epollEventSize)
	w.wants, w.data, w.fresh = le.Uint32(b)|always, b[4:], true
	e.f.changed()
	return 0
}

func milliseconds(ms int) int64 {
	if ms < 0 {
		return never
	}
	return int64(ms) * milli
}

// A thread whose short waits for files had no result so many times in a row wakes later, as on a busy host. Data still wakes it
// at once. kafkajs sets a timer of one millisecond all the time, which would cost most of a run.
const idleTimeouts, shortWait, idleWait = 50, 5 * milli, 20 * milli

// beginPoll sets the deadline and the signal mask of a call that waits for files.
func (t *thread) beginPoll(timeout int64, mask uint64) {
	if t.first && timeout > 0 && timeout <= shortWait {
		if t.timeouts++; t.timeouts > idleTimeouts {
			timeout = idleWait
		}
	}
	t.waitAtMost(timeout)
	t.maskWhileWaiting(mask)
}

// polled returns the result of a call that has found n events.
func (t *thread) polled(n int) int64 {
	switch {
	case n > 0:
		return int64(n)
	case !t.expired():
		return blocked
	case t.first:
		t.rest()
	}
	return 0
}

func (t *thread) epollWait(mask uint64) int64 {
	e, ok := objectOf[*epoll](t.file(0))
	if !ok {
		return fail(unix.EBADF)
	}
	t.beginPoll(milliseconds(t.int(3)), mask)
	var out []byte
	for i, w := range e.watches {
		if events := w.events(); events != 0 {
			out, w.fresh = append(le.AppendUint32(out, events), w.data...), false
			w.wants = when(w.wants&unix.EPOLLONESHOT == 0, w.wants)
		}
		if len(out) > 0 && len(out)/epollEventSize >= t.int(2) { // the other files come first in the next call
			e.watches = slices.Concat(e.watches[i+1:], e.watches[:i+1])
			break
		}
	}
	if t.store(t.arg[1], out); len(out) == 0 {
		t.waitFor(e.f)
	}
	return t.polled(len(out) / epollEventSize)
}

// eventsOf returns the events of a descriptor, and wakes the thread when they change.
func (t *thread) eventsOf(fd int) uint32 {
	f := t.p.files[fd]
	if f == nil {
		return when[uint32](fd >= 0, unix.POLLIN|unix.POLLOUT)
	}
	t.waitFor(f)
	return allEvents(f)
}

func (t *thread) poll(timeout int64, mask uint64) int64 {
	t.beginPoll(timeout, mask)
	list, n := t.load(t.arg[0], 8*int(min(t.arg[1], mostFiles))), 0
	for b := list; len(b) > 0; b = b[8:] {
		events := uint16(t.eventsOf(int(int32(le.Uint32(b))))) & (le.Uint16(b[4:]) | always)
		if le.PutUint16(b[6:], events); events != 0 {
			n++
		}
	}
	if n > 0 || t.expired() {
		t.store(t.arg[0], list)
	}
	return t.polled(n)
}

func (t *thread) selectCall(unit int64, mask uint64) int64 {
	t.beginPoll(t.loadTime(t.arg[4], unit), mask)
	var sets [3][]byte
	count, n := min(max(t.int(0), 0), mostFiles), 0
	for i, wants := range [3]uint32{unix.POLLIN | always, unix.POLLOUT | unix.POLLERR, unix.POLLPRI} {
		sets[i] = t.load(t.arg[1+i], (count+7)/8)
		for fd := range count {
			if b := &sets[i][fd/8]; *b>>(fd%8)&1 != 0 && t.eventsOf(fd)&wants != 0 {
				n++
			} else {
				*b &^= 1 << (fd % 8)
			}
		}
	}
	if n > 0 || t.expired() {
		for i, set := range sets {
			t.store(t.arg[1+i], set)
		}
	}
	if t.deadline != never && (n > 0 || t.expired() || t.pending != 0) {
		t.storeTime(t.arg[4], max(t.deadline-t.s.now, 0), unit)
	}
	return t.polled(n)
}
