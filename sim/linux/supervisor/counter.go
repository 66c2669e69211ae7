//go:build linux && (amd64 || arm64)

package supervisor

import (
	"math"
	"slices"

	"golang.org/x/sys/unix"
)

// counter is an eventfd or a timerfd.
type counter struct {
	f         *file
	n         uint64
	semaphore bool
	timer     *interval // of a timerfd
}

const mostCount = math.MaxUint64 - 1

func (t *thread) eventfd(flags uint64) int64 {
	if uint32(flags)&^(unix.EFD_SEMAPHORE|unix.EFD_CLOEXEC|unix.EFD_NONBLOCK) != 0 {
		return fail(unix.EINVAL)
	}
	c := &counter{n: uint64(uint32(t.arg[0])), semaphore: flags&unix.EFD_SEMAPHORE != 0}
	c.f = &file{object: c}
	return t.descriptor(c.f, flags)
}

func (t *thread) timerfd() int64 {
	clock, flags := t.int(0), uint64(uint32(t.arg[1]))
	if !slices.Contains([]int{unix.CLOCK_REALTIME, unix.CLOCK_MONOTONIC, unix.CLOCK_BOOTTIME}, clock) || flags&^(unix.TFD_CLOEXEC|unix.TFD_NONBLOCK) != 0 {
		return fail(unix.EINVAL)
	}
	c := &counter{}
	c.f, c.timer = &file{object: c}, t.p.m.newInterval(uint64(clock), nil, func(times int64) { c.add(uint64(times)) })
	return t.descriptor(c.f, flags)
}

func (t *thread) exchangeTimerfd(next, old uint64) int64 {
	c, ok := objectOf[*counter](t.file(0))
	if t.file(0) == nil {
		return fail(unix.EBADF)
	} else if !ok || c.timer == nil {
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
	return when[uint32](c.timer == nil && c.n < mostCount, unix.POLLOUT) | when[uint32](c.n > 0, unix.POLLIN)
}

func (c *counter) read(size int, _ bool) ([]byte, unix.Errno) {
	n := c.n
	switch {
	case size < 8:
		return nil, unix.EINVAL
	case n == 0:
		return nil, unix.EAGAIN
	case c.semaphore:
		n = 1
	}
	c.n -= n
	if c.n+n == mostCount { // a writer may wait
		c.f.changed()
	}
	return words(n), 0
}

func (c *counter) room(n int) (int, unix.Errno) {
	switch {
	case n < 8 || c.timer != nil:
		return 0, unix.EINVAL
	case c.n == mostCount:
		return 0, unix.EAGAIN
	}
	return n, 0
}

func (c *counter) write(b []byte) unix.Errno {
	switch n := le.Uint64(b); {
	case n > mostCount:
		return unix.EINVAL
	case n > mostCount-c.n:
		return unix.EAGAIN
	default:
		c.add(n)
		return 0
	}
}

func (c *counter) add(n uint64) {
	c.n += n
	c.f.changed()
}
