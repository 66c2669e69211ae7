//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"slices"

	"golang.org/x/sys/unix"
)

// always are the events that need no request.
const always = unix.POLLERR | unix.POLLHUP

// allEvents adds the other names of the events for normal data.
func allEvents(f *file) uint32 {
	e := f.events()
	return e | when[uint32](e&unix.POLLIN != 0, unix.EPOLLRDNORM) | when[uint32](e&unix.POLLOUT != 0, unix.EPOLLWRNORM)
}

// isUsable reports whether a descriptor is open for more than its path.
func isUsable(f *file) bool { return f != nil && !f.pathOnly() }

func milliseconds(ms int) int64 {
	if ms < 0 {
		return never
	}
	return int64(ms) * milli
}

// loadTimeout is loadTime for a time that must be valid. Linux carries the microseconds of select over to its seconds.
func (t *thread) loadTimeout(at uint64, unit int64) (int64, unix.Errno) {
	if at == 0 {
		return never, 0
	}
	b := t.load(at, 16)
	seconds, parts := int64(le.Uint64(b)), int64(le.Uint64(b[8:]))
	if t.faulted {
		return 0, unix.EFAULT
	} else if seconds < 0 || parts < 0 || unit == 1 && parts >= second {
		return 0, unix.EINVAL
	}
	return parseTime(b, unit), 0
}

// withTimeout returns the handler of a call whose argument is the address of a timeout.
func withTimeout(arg int, unit int64, handle func(t *thread, timeout int64) int64) func(*thread) int64 {
	return func(t *thread) int64 {
		if !t.first { // the deadline is set
			return handle(t, never)
		}
		timeout, no := t.loadTimeout(t.arg[arg], unit)
		if no != 0 {
			return fail(no)
		}
		return handle(t, timeout)
	}
}

// beginPoll sets the deadline and the signal mask of a call that waits for files. Without files the call is a sleep, which
// keeps its length.
func (t *thread) beginPoll(timeout int64, hasFiles bool, mask, maskSize uint64) unix.Errno {
	if mask != 0 && maskSize != 8 {
		return unix.EINVAL
	}
	t.waitAtMost(timeout)
	if t.first && hasFiles {
		t.lengthenPoll()
	}
	t.maskWhileWaiting(mask)
	return when(t.faulted, unix.EFAULT)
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

// storeRest tells the program how much of its timeout is left when a call returns.
func (t *thread) storeRest(at uint64, unit int64, found int) {
	if t.deadline != never && (found > 0 || t.expired() || t.pending != 0) {
		left := max(cmp.Or(t.due, t.deadline)-t.s.now, 0)
		t.scatter(words(uint64(left/second), uint64(left%second/unit)), span{at, 16})
	}
}

// eventsOf returns the events of a descriptor, and wakes the thread when they change.
func (t *thread) eventsOf(fd int) uint32 {
	f := t.p.files[fd]
	if !isUsable(f) {
		return when[uint32](fd >= 0, unix.POLLNVAL)
	}
	t.waitFor(f)
	return allEvents(f)
}

// poll is also ppoll, which has the address of its timeout in rest.
func (t *thread) poll(timeout int64, rest, mask, maskSize uint64) int64 {
	const entrySize = 8
	count := uint64(uint32(t.arg[1]))
	if count > t.p.limits[unix.RLIMIT_NOFILE].Cur {
		return fail(unix.EINVAL)
	} else if count > 0 {
		t.required(t.arg[0])
	}
	list, n := t.load(t.arg[0], entrySize*int(count)), 0
	no := t.beginPoll(timeout, count > 0, mask, maskSize)
	if no != 0 {
		return fail(no)
	}
	for b := range slices.Chunk(list, entrySize) {
		events := uint16(t.eventsOf(int(int32(le.Uint32(b))))) & (le.Uint16(b[4:]) | always | unix.POLLNVAL)
		le.PutUint16(b[6:], events)
		n += when(events != 0, 1)
	}
	if n > 0 || t.expired() || t.pending != 0 {
		t.store(t.arg[0], list)
	}
	if rest != 0 {
		t.storeRest(rest, 1, n)
	}
	return t.polled(n)
}

// selectCount returns the number of descriptors that select looks at. Some programs pass their limit of open files with
// sets that are too small for it, so Linux stops after its table of descriptors.
func (t *thread) selectCount() int {
	const usualSet = 1024
	if t.int(0) <= usualSet {
		return t.int(0)
	}
	count := usualSet
	for fd := range t.p.files {
		count = max(count, fd|63+1)
	}
	return min(count, t.int(0))
}

func (t *thread) selectCall(timeout, unit int64, mask, maskSize uint64) int64 {
	count, n := t.selectCount(), 0
	if count < 0 {
		return fail(unix.EINVAL)
	}
	no := t.beginPoll(timeout, count > 0, mask, maskSize)
	if no != 0 {
		return fail(no)
	}
	var sets [3][]byte
	for i, wants := range [3]uint32{unix.POLLIN | always, unix.POLLOUT | unix.POLLERR, unix.POLLPRI} {
		if t.arg[1+i] == 0 {
			continue
		}
		asked := t.load(t.arg[1+i], (count+7)/8)
		sets[i] = make([]byte, len(asked))
		for fd := range count {
			if asked[fd/8]>>(fd%8)&1 == 0 {
				continue
			}
			if events := t.eventsOf(fd); events == unix.POLLNVAL {
				return fail(unix.EBADF)
			} else if events&wants != 0 {
				sets[i][fd/8] |= 1 << (fd % 8)
				n++
			}
		}
	}
	if n > 0 || t.expired() {
		for i, set := range sets {
			t.store(t.arg[1+i], set)
		}
	}
	t.storeRest(t.arg[4], unit, n)
	return t.polled(n)
}
