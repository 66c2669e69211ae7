package runtime

import "unsafe"

// detHeld has the locks of package sync that a goroutine holds or waits for, in the order
// of their Lock calls.
type detHeld struct {
	n     int32 // locks that are known, in locks
	more  int32 // later locks, for which locks had no room
	locks [6]detTaken
}

// detTaken is a lock, and the stack of the Lock call.
type detTaken struct {
	addr uintptr    // of the Mutex or RWMutex; the lowest bit is set for RLock
	pcs  [7]uintptr // as fpunwindExpand reads them
}

// detLock is called at the start of Lock and RLock.
//
//go:linkname detLock
func detLock(p unsafe.Pointer, shared bool) {
	gp := getg()
	if detOf(gp) == nil {
		return
	}
	h := &gp.det.locks
	if h.more > 0 || int(h.n) == len(h.locks) {
		h.more++
		return
	}
	l := &h.locks[h.n]
	*l = detTaken{addr: detLockAddr(p, shared)}
	if !tracefpunwindoff() {
		l.pcs[0] = 1 // skip detLock
		fpTracebackPCs(unsafe.Pointer(getfp()), l.pcs[1:])
	}
	h.n++
}

func detLockAddr(p unsafe.Pointer, shared bool) uintptr {
	if shared {
		return uintptr(p) | 1
	}
	return uintptr(p)
}

// detUnlock is called at the start of Unlock and RUnlock.
//
//go:linkname detUnlock
func detUnlock(p unsafe.Pointer, shared bool) {
	gp := getg()
	if detOf(gp) == nil {
		return
	}
	a, h := detLockAddr(p, shared), &gp.det.locks
	if h.remove(a) {
		return
	}
	if h.more > 0 {
		h.more--
		return
	}
	ptr, length := atomicAllG() // another goroutine locked it
	for i := uintptr(0); i < length; i++ {
		if o := atomicAllGIndex(ptr, i); o.bubble == gp.bubble && o.det.locks.remove(a) {
			return
		}
	}
	if gp.bubble.det.unlockLeft(a) {
		return
	}
	for i := uintptr(0); i < length; i++ { // it is one of the unknown locks
		if o := atomicAllGIndex(ptr, i); o.bubble == gp.bubble && o.det.locks.more > 0 {
			o.det.locks.more--
			return
		}
	}
}

func (h *detHeld) remove(a uintptr) bool {
	for i := int(h.n) - 1; i >= 0; i-- {
		if h.locks[i].addr == a {
			copy(h.locks[i:], h.locks[i+1:])
			h.n--
			return true
		}
	}
	return false
}

// removeLast removes the lock of the last Lock call.
func (h *detHeld) removeLast() {
	if h.more > 0 {
		h.more--
	} else {
		h.n--
	}
}

// detWaits is called before gp waits for the semaphore at addr, and returns the wait reason.
// If the semaphore belongs to a lock that no goroutine of the bubble holds, a goroutine
// outside the bubble holds it: a lock of a package, for example. Then gp keeps the token and
// virtual time stops until the lock is free. For the bubble, it is as if the lock had been
// free.
func detWaits(gp *g, sema *uint32, reason waitReason) waitReason {
	d := detOf(gp)
	if d == nil || d.lockLeft {
		return reason
	}
	if a := detWanted(sema, reason); a != 0 && d.leftBy(a) == nil && !gp.bubble.detOwned(gp, a) {
		return waitReasonSemacquire
	}
	return reason
}

// detWanted returns the lock that must be unlocked before a goroutine with this wait reason can get
// the semaphore, or zero if it belongs to no lock.
func detWanted(sema *uint32, reason waitReason) uintptr {
	addr := uintptr(unsafe.Pointer(sema))
	switch reason { // offsets of the semaphores in sync.Mutex and sync.RWMutex
	case waitReasonSyncMutexLock:
		return addr - 4
	case waitReasonSyncRWMutexRLock:
		return addr - 12
	case waitReasonSyncRWMutexLock: // a writer waits for readers
		return (addr - 8) | 1
	}
	return 0
}

// detOwned reports whether a goroutine of the bubble holds, or may hold, the lock a that gp
// waits for.
func (b *synctestBubble) detOwned(gp *g, a uintptr) bool {
	ptr, length := atomicAllG()
	for i := uintptr(0); i < length; i++ {
		o := atomicAllGIndex(ptr, i)
		if o.bubble != b {
			continue
		}
		if o.det.locks.more > 0 {
			return true
		}
		n := int(o.det.locks.n)
		if o == gp && a&1 == 0 {
			n-- // the last one is the lock that gp waits for
		}
		for i := range n {
			if o.det.locks.locks[i].addr == a {
				return true
			}
		}
	}
	return false
}
