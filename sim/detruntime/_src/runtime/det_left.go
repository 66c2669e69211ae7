package runtime

import "unsafe"

// detLeft is a lock that a goroutine of an ended process held. Nobody unlocks it.
type detLeft struct {
	detTaken
	process uint32
	id      uint64 // of the object, because another object can get its address
}

// leaveLocks notes the locks of a goroutine that detKill ends.
func (d *detState) leaveLocks(gp *g) {
	h := &gp.det.locks
	if h.more > 0 {
		d.lockLeft = true // there is one that we do not know
	}
	for i := range int(h.n) {
		l := h.locks[i]
		d.left = append(d.left, detLeft{l, gp.det.process, detPtrID(unsafe.Pointer(l.addr &^ 1))})
	}
	h.n, h.more = 0, 0
}

// forgetFreedLocks removes the locks that no longer exist.
func (d *detState) forgetFreedLocks() {
	kept := d.left[:0]
	for _, l := range d.left {
		if l.exists() {
			kept = append(kept, l)
		}
	}
	clear(d.left[len(kept):])
	d.left = kept
}

func (l *detLeft) exists() bool {
	return l.addr != 0 && detKnownPtrID(unsafe.Pointer(l.addr&^1)) == l.id
}

// leftBy returns the note of a lock that an ended process left, or nil.
func (d *detState) leftBy(addr uintptr) *detLeft {
	for i := range d.left {
		if l := &d.left[i]; l.addr == addr && l.exists() {
			return l
		}
	}
	return nil
}

// unlockLeft forgets a lock that a living goroutine has unlocked. It returns false if no ended process left it.
func (d *detState) unlockLeft(addr uintptr) bool {
	l := d.leftBy(addr)
	if l != nil {
		l.addr = 0
	}
	return l != nil
}

// detLeftLock describes the i-th lock that ended processes have left. pcs receives the stack of the
// Lock call. global is true if the lock is a global variable, awaited if a goroutine waits for it
// now. After the last lock, process is zero. Outside of a bubble there are none.
//
//go:linkname detLeftLock
func detLeftLock(i int, pcs []uintptr) (n int, process uint32, global, awaited bool) {
	b := getg().bubble
	if b == nil || i >= len(b.det.left) {
		return 0, 0, false, false
	}
	l := &b.det.left[i]
	if l.exists() {
		global, awaited = spanOfHeap(l.addr&^1) == nil, b.detAwaited(l.addr)
	}
	return fpunwindExpand(pcs, l.pcs[:]), l.process, global, awaited
}

// detAwaited reports whether a goroutine of the bubble waits for the lock at addr.
func (b *synctestBubble) detAwaited(addr uintptr) bool {
	ptr, length := atomicAllG()
	for i := uintptr(0); i < length; i++ {
		gp := atomicAllGIndex(ptr, i)
		if gp.bubble != b || readgstatus(gp)&^_Gscan != _Gwaiting || gp.waiting == nil || !gp.waitreason.isMutexWait() {
			continue
		}
		if detWanted((*uint32)(gp.waiting.elem.get()), gp.waitreason) == addr {
			return true
		}
	}
	return false
}
