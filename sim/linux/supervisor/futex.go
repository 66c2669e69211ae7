//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// futexKey identifies a futex: by an address in a process, or by an offset in memory that processes share.
type futexKey struct {
	owner any
	at    uint64
}

// futexWait is the place of a thread in the queue of a futex.
type futexWait struct {
	key   futexKey // zero if the thread is in no queue
	bits  uint32
	woken bool
	locks bool // it waits for a lock with priority inheritance, so it continues after every signal
}

const (
	futexOpWait, futexOpWake, futexOpRequeue, futexOpCmpRequeue = 0, 1, 3, 4
	futexOpWakeOp, futexOpWaitBits, futexOpWakeBits             = 5, 9, 10
	futexOpLock, futexOpUnlock, futexOpTryLock, futexOpLock2    = 6, 7, 8, 13
	futexOpWaitRequeue, futexOpRequeueToLock                    = 11, 12
	futexPrivate, futexRealtime                                 = 128, 256
	allBits                                                     = ^uint32(0)
)

func (p *Process) futexKey(at uint64, private bool) futexKey {
	if m := p.mappingAt(at); !private && m != nil {
		return futexKey{m.memory, at - m.at + m.offset}
	}
	return futexKey{p, at}
}

func (t *thread) futexCall() int64 {
	m, op, private := t.p.m, t.arg[1]&127, t.arg[1]&futexPrivate != 0
	key, value, bits := t.p.futexKey(t.arg[0], private), t.int(2), allBits
	if op == futexOpWaitBits || op == futexOpWakeBits {
		bits = uint32(t.arg[5])
	}
	if bits == 0 || t.arg[0]%4 != 0 {
		return fail(unix.EINVAL)
	}
	switch op {
	case futexOpLock, futexOpTryLock, futexOpLock2:
		monotonic := op == futexOpLock2 && t.arg[1]&futexRealtime == 0
		return t.lockFutex(key, op != futexOpTryLock, when[uint64](monotonic, unix.CLOCK_MONOTONIC))
	case futexOpUnlock:
		return t.unlockFutex(key)
	case futexOpWaitRequeue, futexOpRequeueToLock:
		return t.refuse("requeueing to a lock with priority inheritance (futex)", unix.ENOSYS)
	case futexOpWait, futexOpWaitBits:
		return t.futexWait(key, bits, op == futexOpWaitBits)
	case futexOpWake, futexOpWakeBits:
		n := m.wakeFutex(key, max(value, 1), bits)
		if n == 0 {
			t.addShortcut()
		}
		return n
	case futexOpRequeue, futexOpCmpRequeue:
		if op == futexOpCmpRequeue && t.load32(t.arg[0]) != uint32(t.arg[5]) {
			return fail(unix.EAGAIN)
		}
		n := m.wakeFutex(key, value, bits)
		rest := slices.Clone(m.futexes[key])
		for _, w := range rest[:min(len(rest), max(t.int(3), 0))] {
			w.leaveFutex()
			w.enterFutex(t.p.futexKey(t.arg[4], private))
			n++
		}
		return n
	case futexOpWakeOp:
		n := m.wakeFutex(key, value, bits)
		if t.futexOperation(t.arg[4], uint32(t.arg[5])) {
			n += m.wakeFutex(t.p.futexKey(t.arg[4], private), t.int(3), bits)
		}
		return n
	}
	return fail(unix.ENOSYS)
}

func (t *thread) futexWait(key futexKey, bits uint32, absolute bool) int64 {
	if t.first {
		if t.load32(t.arg[0]) != uint32(t.arg[2]) {
			return fail(unix.EAGAIN)
		}
		clock := when[uint64](t.arg[1]&futexRealtime == 0, unix.CLOCK_MONOTONIC)
		t.setDeadline(t.loadTime(t.arg[3], 1), absolute, clock)
		if t.expired() {
			t.rest()
			return fail(unix.ETIMEDOUT)
		}
		if t.polledFutex(t.arg[0]) {
			t.lengthenPoll()
		}
		t.futex.bits = bits
		t.enterFutex(key)
	}
	return t.awaitFutex()
}

// awaitFutex returns the result of a call whose thread has entered a queue.
func (t *thread) awaitFutex() int64 {
	switch {
	case t.futex.woken:
		t.wokenAt(t.arg[0])
		return 0
	case t.expired():
		t.leaveFutex()
		return fail(unix.ETIMEDOUT)
	}
	return blocked
}

// futexOperation changes a value as FUTEX_WAKE_OP says, and returns the result of its comparison with the old one.
func (t *thread) futexOperation(at uint64, code uint32) bool {
	old, operand, limit := int32(t.load32(at)), int32(code<<8)>>20, int32(code<<20)>>20
	if code>>31 != 0 {
		operand = 1 << (operand & 31)
	}
	t.store32(at, uint32([8]int32{operand, old + operand, old | operand, old &^ operand, old ^ operand}[code>>28&7]))
	return [16]bool{old == limit, old != limit, old < limit, old <= limit, old > limit, old >= limit}[code>>24&15]
}

// wakeFutex wakes threads in the order in which they began to wait. The seed decides whether the caller keeps the processor,
// so that both orders of the two threads are explored.
func (m *Machine) wakeFutex(key futexKey, most int, bits uint32) (n int64) {
	for _, w := range slices.Clone(m.futexes[key]) {
		if n < int64(most) && w.futex.bits&bits != 0 {
			w.leaveFutex()
			w.futex.woken = true
			w.wake()
			n++
			if m.s.rand.IntN(m.s.odds/2) == 0 {
				m.s.last = w
			}
		}
	}
	return n
}

func (t *thread) enterFutex(key futexKey) {
	t.futex.key, t.p.m.futexes[key] = key, append(t.p.m.futexes[key], t)
	if p, private := key.owner.(*Process); private {
		p.awaited = append(p.awaited, key.at)
	}
}

func (t *thread) leaveFutex() {
	if key, all := t.futex.key, t.p.m.futexes; key.owner != nil {
		all[key] = without(all[key], t)
		if len(all[key]) == 0 {
			delete(all, key)
		}
		if p, private := key.owner.(*Process); private {
			i := slices.Index(p.awaited, key.at)
			p.awaited = slices.Delete(p.awaited, i, i+1)
		}
		t.futex.key = futexKey{}
	}
}
