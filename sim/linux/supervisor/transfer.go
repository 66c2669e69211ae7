//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// incomplete returns the result of a read or write that cannot move more data now.
func (t *thread) incomplete(f *file, no unix.Errno, flags uint64, timeout int) int64 {
	if no == unix.EAGAIN && !f.nonblock && flags&unix.MSG_DONTWAIT == 0 {
		if s, ok := f.object.(*socket); ok {
			t.waitAtMost(s.timeout(timeout))
		}
		if !t.expired() {
			return t.waitFor(f)
		}
	}
	switch {
	case t.done > 0:
		return int64(t.done)
	case no == unix.EAGAIN:
		t.rest()
	case no == unix.EPIPE && flags&unix.MSG_NOSIGNAL == 0:
		t.signal(siginfo{signal: int32(unix.SIGPIPE), pid: int32(t.p.id)})
	}
	return fail(no)
}

func (t *thread) read(flags uint64, spans ...span) int64 {
	f := t.file(0)
	if s, ok := objectOf[*socket](f); ok {
		return t.readSocket(s, spans)
	}
	t.isFree = f.inKernel()
	if t.isFree {
		return t.readFile(-1, spans...)
	}
	for want := size(spans); ; {
		b, no := f.read(want-t.done, flags&unix.MSG_PEEK != 0)
		if no != 0 {
			return t.incomplete(f, no, flags, unix.SO_RCVTIMEO)
		}
		if len(b) == 0 {
			t.rest() // a loop that reads at the end of the data is a poll
			return int64(t.done)
		}
		n := t.scatter(b, after(spans, t.done)...)
		if n == 0 && want > 0 {
			return fail(unix.EFAULT)
		}
		t.done, t.idle, t.timeouts = t.done+n, 0, 0
		if t.done == want || flags&(unix.MSG_WAITALL|unix.MSG_PEEK) != unix.MSG_WAITALL {
			return int64(t.done)
		}
	}
}

func (t *thread) write(flags uint64, spans ...span) int64 {
	if t.int(0) == unix.Stderr {
		t.p.lookups.wroteError(func() []byte {
			b := make([]byte, pageSize)
			return b[:t.gather(b, spans...)]
		})
	}
	f := t.file(0)
	if s, ok := objectOf[*socket](f); ok {
		return t.writeSocket(s, spans)
	}
	if _, ok := objectOf[*console](f); ok {
		t.printed = t.s.Now()
	}
	t.isFree = f.inKernel()
	if t.isFree {
		return t.writeFile(f, -1, spans...)
	}
	for want := size(spans); ; {
		n, no := f.room(want - t.done)
		if no != 0 {
			return t.incomplete(f, no, flags, unix.SO_SNDTIMEO)
		}
		t.data = make([]byte, n)
		if t.gather(t.data, after(spans, t.done)...) < n {
			return fail(unix.EFAULT)
		}
		if no := f.write(t.data); no != 0 {
			return fail(no)
		}
		t.done, t.idle, t.timeouts = t.done+n, 0, 0
		if t.done == want {
			return int64(want)
		}
	}
}
