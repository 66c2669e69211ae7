//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// The word of a robust lock, and of one with priority inheritance, has the id of its owner and these bits. The kernel cannot handle
// such words, because it knows other ids.
const futexWaiters, futexOwnerDied, futexOwner = 1 << 31, 1 << 30, 1<<30 - 1

// lockFutex takes a lock with priority inheritance. Threads have no priorities here.
func (t *thread) lockFutex(key futexKey, waits bool, clock uint64) int64 {
	at := t.arg[0]
	if !t.first {
		return t.awaitFutex()
	}
	word := t.load32(at)
	switch owner := int(word & futexOwner); {
	case owner == 0:
		t.store32(at, word&futexOwnerDied|uint32(t.id)|t.p.m.waitersBit(key))
		return 0
	case owner == t.id:
		return fail(unix.EDEADLK)
	case !waits:
		return fail(unix.EAGAIN)
	case t.p.m.thread(owner) == nil:
		return fail(unix.ESRCH)
	}
	t.store32(at, word|futexWaiters)
	t.setDeadline(t.loadTime(t.arg[3], 1), true, clock)
	t.futex.bits, t.futex.locks = allBits, true
	t.enterFutex(key)
	return t.awaitFutex()
}

func (m *Machine) waitersBit(key futexKey) uint32 {
	return when[uint32](len(m.futexes[key]) > 0, futexWaiters)
}

func (t *thread) unlockFutex(key futexKey) int64 {
	if int(t.load32(t.arg[0])&futexOwner) != t.id {
		return fail(unix.EPERM)
	}
	t.passLock(key, t.arg[0], 0)
	return 0
}

// passLock gives a lock with priority inheritance to its first waiter, if it has one.
func (t *thread) passLock(key futexKey, at uint64, word uint32) {
	m := t.p.m
	if waiters := m.futexes[key]; len(waiters) > 0 {
		word |= uint32(waiters[0].id) | futexWaiters
		m.wakeFutex(key, 1, allBits)
	}
	t.scatter(le.AppendUint32(nil, word), span{at, 4})
}

func (t *thread) getRobustList() int64 {
	of := t.sibling(t.int(0))
	if of == nil {
		return fail(unix.ESRCH)
	}
	t.store64(t.required(t.arg[1]), of.robustList())
	t.store64(t.required(t.arg[2]), robustHeadSize)
	return 0
}

const robustHeadSize, mostRobustLocks = 24, 2048

// abandonLocks tells the waiters of the robust locks that a thread holds at its end.
func (t *thread) abandonLocks() {
	head := t.robustList()
	if head == 0 {
		return
	}
	b := t.peek(head, robustHeadSize)
	entry, offset, unfinished := le.Uint64(b), le.Uint64(b[8:]), le.Uint64(b[16:])
	for n := 0; entry != head && entry != 0 && n < mostRobustLocks; n++ {
		t.abandonLock(entry, offset)
		entry = le.Uint64(t.peek(entry&^1, 8))
	}
	if unfinished != 0 {
		t.abandonLock(unfinished, offset)
	}
}

// abandonLock handles one entry of the robust futex list of a thread that ends. The lowest bit of the entry marks a lock with
// priority inheritance.
func (t *thread) abandonLock(entry, offset uint64) {
	at := entry&^1 + offset
	word, key := le.Uint32(t.peek(at, 4)), t.p.futexKey(at, false)
	switch {
	case int(word&futexOwner) != t.id:
	case entry&1 != 0:
		t.passLock(key, at, futexOwnerDied)
	default:
		t.scatter(le.AppendUint32(nil, word&futexWaiters|futexOwnerDied), span{at, 4})
		t.p.m.wakeFutex(key, 1, allBits)
	}
}
