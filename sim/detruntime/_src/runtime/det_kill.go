package runtime

import (
	"internal/abi"
	"internal/runtime/atomic"
	"internal/runtime/sys"
	"unsafe"
)

// detKill ends all goroutines and timers of a process at this instant. No deferred function
// runs. The caller must belong to another process. An ended process cannot start again: use a new
// number. lost is the number of goroutines that a channel had given a value which they had not
// seen yet.
//
//go:linkname detKill
func detKill(process uint32) (ended, lost int) {
	me := getg()
	d := detOf(me)
	if d == nil || process == 0 || me.det.process == process {
		panic("detKill: the caller must be in a deterministic bubble, and in another process")
	}
	if d.hasEnded(process) {
		return 0, 0
	}
	detPause(process, false)
	victims := me.bubble.detGoroutines(process)
	d.ended = append(d.ended, process)
	d.forgetFreedLocks()
	mp := acquirem()
	me.bubble.detStopTimers(process)
	for _, gp := range victims {
		if me.bubble.detEnd(gp) {
			lost++
		}
	}
	releasem(mp)
	clear(victims)
	return len(victims), lost
}

// detGoroutines returns the goroutines of a process in the order of their start.
func (b *synctestBubble) detGoroutines(process uint32) []*g {
	found := make([]*g, 0, 64)
	ptr, length := atomicAllG()
	for i := uintptr(0); i < length; i++ {
		gp := atomicAllGIndex(ptr, i)
		if gp.bubble != b || gp.det.process != process || readgstatus(gp)&^_Gscan == _Gdead {
			continue
		}
		if gp == b.main || gp == b.root || gp == b.waiter {
			panic("detKill: the process has the main goroutine of the bubble, or one in synctest.Wait")
		}
		found = append(found, gp)
		for k := len(found) - 1; k > 0 && found[k-1].det.birth > gp.det.birth; k-- {
			found[k], found[k-1] = found[k-1], found[k]
		}
	}
	return found
}

// detStopTimers stops the AfterFuncs of a process. The timers of channels and of sleeping
// goroutines end with those who wait for them.
func (b *synctestBubble) detStopTimers(process uint32) {
	ts := &b.timers
	ts.lock()
	for i := range ts.heap {
		if t := ts.heap[i].timer; t.detProcess == process && !t.isChan {
			t.stop()
		}
	}
	ts.unlock()
}

// detEnd removes a goroutine that does not run from the queue in which it waits, and frees it. It
// returns true if a value from a channel is lost with the goroutine.
func (b *synctestBubble) detEnd(gp *g) (lost bool) {
	status := readgstatus(gp) &^ _Gscan
	runnable := status == _Grunnable
	if runnable && !b.det.unqueue(gp) || !runnable && status != _Gwaiting {
		println("goroutine", gp.goid, "has status", status)
		throw("detKill: a goroutine of the process neither waits nor is in the queue of the bubble")
	}
	for !castogscanstatus(gp, status, status|_Gscan) { // now the collector does not touch its stack
		osyield()
	}
	lost = gp.detLeaveQueues(runnable)
	gp.waiting = nil
	gp.activeStackChans = false
	if gp.lockedm != 0 { // it continues at its end, as if its function had returned
		gp.sched.pc, gp.sched.sp = abi.FuncPCABI0(goexit)+sys.PCQuantum, gp.stktopsp
		gp.sched.ctxt, gp.sched.lr, gp.sched.bp = nil, 0, 0
	}
	casfrom_Gscanstatus(gp, status|_Gscan, status)
	if gp.timer != nil {
		gp.timer.stop()
	}
	b.det.leaveLocks(gp)
	if gp.lockedm != 0 { // only its own thread can free it
		gp.parkingOnChan.Store(false)
		gp.selectDone.Store(0)
		if !runnable {
			casgstatus(gp, _Gwaiting, _Grunnable)
		}
		lock(&b.det.mu)
		b.det.runnable.push(gp)
		unlock(&b.det.mu)
		return lost
	}
	systemstack(func() {
		mp := getg().m
		locked := mp.lockedg
		if raceenabled {
			racectxend(gp.racectx)
			gp.racectx = 0
		}
		gp.parkingOnChan.Store(false)
		gp.selectDone.Store(0)
		gp.coroarg = nil
		gdestroy(gp)
		mp.lockedg = locked
	})
	return lost
}

// unqueue removes gp from the goroutines that wait for the token.
func (d *detState) unqueue(gp *g) (found bool) {
	lock(&d.mu)
	var prev *g
	q := d.runnable.head.ptr()
	for q != nil && q != gp {
		prev, q = q, q.schedlink.ptr()
	}
	if q != nil {
		d.runnable.remove(prev, gp)
	}
	unlock(&d.mu)
	return q != nil
}

// detLeaveQueues removes gp from the queue of a channel or of a lock, as if it had never waited. A
// runnable goroutine has been woken and has not seen it yet.
func (gp *g) detLeaveQueues(runnable bool) (lost bool) {
	s := gp.waiting
	switch {
	case gp.det.sema != 0:
		gp.detPassOn((*uint32)(unsafe.Pointer(gp.det.sema)))
	case s == nil:
	case s.c.get() != nil:
		isSend := gp.waitreason == waitReasonChanSend || gp.waitreason == waitReasonSynctestChanSend
		lost = runnable && !isSend && gp.param != nil && (*sudog)(gp.param).success
		for s != nil {
			next := s.waitlink
			s.detLeaveChan()
			s = next
		}
	case s.elem.get() == nil || runnable:
	case gp.waitreason == waitReasonSyncCondWait:
		gp.detLeaveCond((*notifyList)(s.elem.get()))
	default:
		gp.detLeaveSema((*uint32)(s.elem.get()))
	}
	return lost
}

func (s *sudog) detLeaveChan() {
	c := s.c.get()
	lock(&c.lock)
	for _, q := range [2]*waitq{&c.recvq, &c.sendq} {
		for o := q.first; o != nil; o = o.next {
			if o == s {
				q.dequeueSudoG(s)
				break
			}
		}
	}
	if c.timer != nil {
		unblockTimerChan(c)
	}
	unlock(&c.lock)
	s.elem.set(nil)
	s.c.set(nil)
	s.g = nil
	s.waitlink = nil
}

// detLeaveCond removes gp from a sync.Cond. Later waiters move up by one ticket.
func (gp *g) detLeaveCond(l *notifyList) {
	lockWithRank(&l.lock, lockRankNotifyList)
	var prev *sudog
	for s := l.head; s != nil; prev, s = s, s.next {
		if s.g != gp {
			continue
		}
		if prev == nil {
			l.head = s.next
		} else {
			prev.next = s.next
		}
		if l.tail == s {
			l.tail = prev
		}
		for o := l.head; o != nil; o = o.next {
			if less(s.ticket, o.ticket) {
				o.ticket--
			}
		}
		l.wait.Add(-1)
		break
	}
	unlock(&l.lock)
}

// detField returns the 32-bit field that is off bytes after a semaphore in a Mutex, RWMutex or
// WaitGroup.
func detField(sema *uint32, off int) *int32 {
	return (*int32)(unsafe.Pointer(uintptr(unsafe.Pointer(sema)) + uintptr(off)))
}

// Parts of the state of a sync.Mutex, as in internal/sync.
const (
	detMutexWoken    = 2
	detMutexStarving = 4
	detMutexWaiter   = 8 // one waiter
)

// detLeaveSema removes gp from the waiters of a Mutex, RWMutex or WaitGroup.
func (gp *g) detLeaveSema(sema *uint32) {
	root := semtable.rootFor(sema)
	lockWithRank(&root.lock, lockRankRoot)
	var head, tail *sudog
	for { // dequeue returns the first waiter only: remove all, and add the others again
		s, _, _ := root.dequeue(sema)
		if s == nil {
			break
		}
		if s.g == gp {
			root.nwait.Add(-1)
			continue
		}
		if tail == nil {
			head = s
		} else {
			tail.next = s
		}
		tail = s
	}
	for s := head; s != nil; {
		next, waiter := s.next, s.g
		root.queue(sema, s, false) // queues the caller
		getg().waiting = nil
		s.g, waiter.waiting = waiter, s
		s = next
	}
	unlock(&root.lock)
	switch gp.waitreason {
	case waitReasonSyncMutexLock:
		atomic.Xaddint32(detField(sema, -4), -detMutexWaiter)
		gp.det.locks.removeLast()
	case waitReasonSyncRWMutexRLock: // readerCount
		atomic.Xaddint32(detField(sema, 4), -1)
		gp.det.locks.removeLast()
	case waitReasonSyncWaitGroupWait, waitReasonSynctestWaitGroupWait: // waiters, the low half of the state
		atomic.Xadd64((*uint64)(unsafe.Pointer(detField(sema, -8))), -1)
	}
}

// detPassOn gives a lock, or the right to try it, to the next waiter: gp was woken for it and will
// not run.
func (gp *g) detPassOn(sema *uint32) {
	credit := gp.det.owns || cansemacquire(sema)
	switch gp.waitreason {
	case waitReasonSyncMutexLock:
		gp.det.locks.removeLast()
		state := detField(sema, -4)
		old := *state
		if old&detMutexStarving != 0 { // the next owner still counts as a waiter
			old = atomic.Xaddint32(state, -detMutexWaiter)
		}
		switch {
		case !credit:
		case old/detMutexWaiter == 0:
			atomic.Xaddint32(state, -(old & (detMutexWoken | detMutexStarving)))
		default:
			if old&detMutexStarving == 0 {
				atomic.Xaddint32(state, -detMutexWaiter)
			}
			semrelease1(sema, old&detMutexStarving != 0, 0)
		}
	case waitReasonSyncRWMutexRLock: // it has the lock: do as RUnlock does
		gp.det.locks.removeLast()
		readers, leaving := detField(sema, 4), detField(sema, 8)
		if atomic.Xaddint32(readers, -1) < 0 && atomic.Xaddint32(leaving, -1) == 0 {
			semrelease1((*uint32)(unsafe.Pointer(detField(sema, -4))), false, 0)
		}
	}
}
