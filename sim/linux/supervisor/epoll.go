//go:build linux && (amd64 || arm64)

package supervisor

import (
	"math"
	"slices"

	"golang.org/x/sys/unix"
)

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
	if uint32(flags)&^unix.EPOLL_CLOEXEC != 0 {
		return fail(unix.EINVAL)
	}
	e := &epoll{}
	e.f = &file{object: e}
	return t.descriptor(e.f, flags)
}

// isPollable reports whether a file can wait. Regular files, directories and devices such as /dev/null are always ready.
func isPollable(f *file) bool {
	_, onDisk := objectOf[*diskFile](f)
	return !onDisk && !f.inKernel()
}

func (t *thread) epollControl() int64 {
	const exclusiveWith = unix.EPOLLEXCLUSIVE | unix.EPOLLIN | unix.EPOLLOUT | always | unix.EPOLLWAKEUP | unix.EPOLLET
	f, op, fd := t.file(2), t.int(1), t.int(2)
	event := make([]byte, epollEventSize)
	if op != unix.EPOLL_CTL_DEL {
		event = t.load(t.required(t.arg[3]), epollEventSize)
	}
	e, ok := objectOf[*epoll](t.file(0))
	inner, nested := objectOf[*epoll](f)
	wants := le.Uint32(event) | always
	switch {
	case t.faulted || !isUsable(t.file(0)) || !isUsable(f):
		return fail(unix.EBADF)
	case !isPollable(f):
		return fail(unix.EPERM)
	case !ok || f == e.f || op < unix.EPOLL_CTL_ADD || op > unix.EPOLL_CTL_MOD:
		return fail(unix.EINVAL)
	case wants&unix.EPOLLEXCLUSIVE != 0 && (op == unix.EPOLL_CTL_MOD || nested || wants&^exclusiveWith != 0):
		return fail(unix.EINVAL)
	case op == unix.EPOLL_CTL_ADD && nested && inner.contains(e.f):
		return fail(unix.ELOOP)
	}
	i := slices.IndexFunc(f.watches, func(w *watched) bool { return w.fd == fd && w.in == e })
	switch {
	case op == unix.EPOLL_CTL_ADD && i >= 0:
		return fail(unix.EEXIST)
	case op == unix.EPOLL_CTL_ADD:
		w := &watched{in: e, fd: fd, f: f}
		i, e.watches, f.watches = len(f.watches), append(e.watches, w), append(f.watches, w)
	case i < 0:
		return fail(unix.ENOENT)
	}
	w := f.watches[i]
	if op == unix.EPOLL_CTL_DEL {
		e.watches, f.watches = without(e.watches, w), without(f.watches, w)
		return 0
	} else if w.wants&unix.EPOLLEXCLUSIVE != 0 {
		return fail(unix.EINVAL)
	}
	w.wants, w.data, w.fresh = wants, event[4:], true
	e.f.changed()
	return 0
}

func (t *thread) epollWait(timeout int64, mask, maskSize uint64) int64 {
	e, ok := objectOf[*epoll](t.file(0))
	most := t.int(2)
	if !isUsable(t.file(0)) {
		return fail(unix.EBADF)
	} else if !ok || most <= 0 || most > math.MaxInt32/epollEventSize {
		return fail(unix.EINVAL)
	}
	no := t.beginPoll(timeout, len(e.watches) > 0, mask, maskSize)
	if no != 0 {
		return fail(no)
	}
	t.epoll = t.int(0)
	var out []byte
	var ready []*watched
	next := 0
	for i := 0; i < len(e.watches) && next == 0; i++ {
		w := e.watches[i]
		if events := w.events(); events != 0 {
			out, ready = append(le.AppendUint32(out, events), w.data...), append(ready, w)
			next = when(len(ready) == most, i+1)
		}
	}
	if ready == nil {
		if t.first && timeout == 0 {
			t.addShortcut()
		}
		t.waitFor(e.f)
		return t.polled(0)
	}
	t.store(t.required(t.arg[1]), out)
	if t.faulted {
		return fail(unix.EFAULT)
	}
	for _, w := range ready {
		w.fresh, w.wants = false, when(w.wants&unix.EPOLLONESHOT == 0, w.wants)
	}
	if next > 0 { // the other files come first in the next call
		e.watches = slices.Concat(e.watches[next:], e.watches[:next])
	}
	return t.polled(len(ready))
}
