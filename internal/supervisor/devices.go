//go:build linux && amd64

package supervisor

import (
	"bytes"

	"golang.org/x/sys/unix"
)

// console is the standard output or the standard error of a command.
type console struct {
	inert
	fd     int
	output func(fd int, line string)
	line   []byte
}

// longestLine is the length at which a line is split.
const longestLine = 1 << 20

func (c *console) write(b []byte) unix.Errno {
	for c.output != nil {
		line, rest, found := bytes.Cut(b, []byte("\n"))
		if c.line, b = append(c.line, line...), rest; !found && len(c.line) < longestLine {
			break
		}
		c.output(c.fd, string(c.line))
		c.line = c.line[:0]
	}
	return 0
}

func (c *console) close() {
	if len(c.line) > 0 {
		c.output(c.fd, string(c.line))
	}
}

// randomDevice is /dev/urandom.
type randomDevice struct {
	inert
	m *Machine
}

func (r randomDevice) read(n int, _ bool) ([]byte, unix.Errno) {
	return r.m.randomBytes(min(n, 1<<20)), 0
}

func (randomDevice) write([]byte) unix.Errno { return 0 }

// silent is a file that never has data, such as an inotify instance.
type silent struct{ inert }

func (silent) events() uint32                      { return 0 }
func (silent) read(int, bool) ([]byte, unix.Errno) { return nil, unix.EAGAIN }

// counter is an eventfd or a timerfd.
type counter struct {
	inert
	f         *file
	n         uint64
	semaphore bool
	timer     *interval // of a timerfd
}

func (t *thread) eventfd(flags uint64) int64 {
	c := &counter{n: uint64(uint32(t.arg[0])), semaphore: flags&unix.EFD_SEMAPHORE != 0}
	c.f = &file{object: c}
	return t.descriptor(c.f, flags)
}

func (t *thread) timerfd() int64 {
	c := &counter{}
	c.f, c.timer = &file{object: c}, t.s.newInterval(t.arg[0], func(times int64) { c.write(words(uint64(times))) })
	return t.descriptor(c.f, t.arg[1])
}

func (t *thread) exchangeTimerfd(next, old uint64) int64 {
	c, ok := objectOf[*counter](t.file(0))
	if !ok {
		return fail(unix.EINVAL)
	}
	c.n = when(next == 0, c.n)
	return t.exchange(c.timer, next, old, 1, t.arg[1]&unix.TFD_TIMER_ABSTIME != 0)
}

func (c *counter) close() {
	if c.timer != nil {
		c.timer.stop()
	}
}

func (c *counter) events() uint32 {
	return when[uint32](c.timer == nil, unix.POLLOUT) | when[uint32](c.n > 0, unix.POLLIN)
}

func (c *counter) read(int, bool) ([]byte, unix.Errno) {
	n := c.n
	if n == 0 {
		return nil, unix.EAGAIN
	} else if c.semaphore {
		n = 1
	}
	c.n -= n
	return words(n), 0
}

func (c *counter) write(b []byte) unix.Errno {
	if len(b) < 8 {
		return unix.EINVAL
	}
	c.n += le.Uint64(b)
	c.f.changed()
	return 0
}
