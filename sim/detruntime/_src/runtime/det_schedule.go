package runtime

// detQueue is a list of goroutines, linked by schedlink.
type detQueue struct {
	head, tail guintptr
	n          int32
}

func (q *detQueue) push(gp *g) {
	gp.schedlink = 0
	if t := q.tail.ptr(); t != nil {
		t.schedlink.set(gp)
	} else {
		q.head.set(gp)
	}
	q.tail.set(gp)
	q.n++
}

// remove removes gp. prev is the goroutine before it, or nil.
func (q *detQueue) remove(prev, gp *g) {
	if prev == nil {
		q.head = gp.schedlink
	} else {
		prev.schedlink = gp.schedlink
	}
	if q.tail.ptr() == gp {
		q.tail.set(prev)
	}
	gp.schedlink = 0
	q.n--
}

// take removes the goroutines of a process and returns them in their order.
func (q *detQueue) take(process uint32) (taken detQueue) {
	var prev *g
	for gp := q.head.ptr(); gp != nil; {
		next := gp.schedlink.ptr()
		if gp.det.process == process {
			q.remove(prev, gp)
			taken.push(gp)
		} else {
			prev = gp
		}
		gp = next
	}
	return taken
}

// detEnqueue is called for a goroutine that became runnable. It returns true if gp now
// waits for the token, and false if the scheduler should run it as usual.
func detEnqueue(gp *g) bool {
	d := detOf(gp)
	if d == nil {
		return false
	}
	lock(&d.mu)
	waits, paused := true, false
	switch {
	case d.holder.ptr() == gp: // it waited for the runtime and kept the token
		waits = false
	case d.isPaused(gp.det.process):
		paused = true
	case d.holder == 0 && !d.parking: // the bubble was idle
		d.holder.set(gp)
		waits = false
	default:
		d.runnable.push(gp)
	}
	unlock(&d.mu)
	if paused {
		d.stop(gp)
	}
	return waits
}

// pick removes the next goroutine to run from the queue.
func (d *detState) pick() *g {
	if d.runnable.n == 0 {
		return nil
	}
	k := uint64(0)
	if d.random > 0 && d.runnable.n > 1 {
		if x := d.next(); int32(x&255) < d.random {
			k = (x >> 32) % uint64(d.runnable.n)
		}
	}
	var prev *g
	gp := d.runnable.head.ptr()
	for ; k > 0; k-- {
		prev, gp = gp, gp.schedlink.ptr()
	}
	d.runnable.remove(prev, gp)
	return gp
}

// pass gives the token to the next runnable goroutine, if there is one.
func (d *detState) pass() {
	lock(&d.mu)
	d.parking = false
	gp := d.pick()
	d.holder.set(gp)
	unlock(&d.mu)
	if gp != nil {
		runqput(getg().m.p.ptr(), gp, true)
	}
}

// detYield is called when gp lets others run (runtime.Gosched). It returns false if the
// scheduler should do that as usual.
func detYield(gp *g) bool {
	d := detOf(gp)
	if d == nil || d.holder.ptr() != gp {
		return false
	}
	if d.isPaused(gp.det.process) {
		d.stop(gp)
	} else {
		lock(&d.mu)
		d.runnable.push(gp)
		unlock(&d.mu)
	}
	d.pass()
	return true
}

// detGosched replaces Gosched in the garbage collector and in signal.Stop. The goroutine keeps the
// token, because they yield at times that differ between runs.
func detGosched() {
	if detOn() {
		mcall(gopreempt_m)
		return
	}
	Gosched()
}

// detKeeps reports whether a goroutine keeps the token while it waits: it waits for the
// runtime or for the operating system, not for another goroutine of the bubble.
func detKeeps(w waitReason) bool {
	switch w {
	case waitReasonGCAssistMarking, waitReasonIOWait, waitReasonGCAssistWait, waitReasonGCSweepWait,
		waitReasonGCScavengeWait, waitReasonSemacquire, waitReasonWaitForGCCycle, waitReasonPreempted,
		waitReasonDebugCall, waitReasonGCMarkTermination, waitReasonStoppingTheWorld,
		waitReasonFlushProcCaches, waitReasonTraceGoroutineStatus, waitReasonTraceProcStatus,
		waitReasonPageTraceFlush, waitReasonGCWeakToStrongWait, waitReasonGarbageCollection,
		waitReasonGarbageCollectionScan:
		return true
	}
	return false
}

// detPark is called before gp begins to wait. It returns true if gp released the token.
// Nobody gets it before gp really waits, see detParked and detUnpark.
func detPark(gp *g) bool {
	d := detOf(gp)
	if d == nil || d.holder.ptr() != gp || gp.det.outside || detKeeps(gp.waitreason) {
		return false
	}
	lock(&d.mu)
	d.holder = 0
	d.parking = true
	unlock(&d.mu)
	return true
}

// detUnpark returns the token to gp, which does not have to wait after all.
func detUnpark(b *synctestBubble, gp *g, released bool) {
	if released {
		lock(&b.det.mu)
		b.det.holder.set(gp)
		b.det.parking = false
		unlock(&b.det.mu)
	}
}

// detParked is called when a goroutine of the bubble waits.
func detParked(b *synctestBubble, released bool) {
	if released {
		b.det.pass()
	}
}

// detExit is called when gp has ended, before it is freed. It returns the bubble if gp had
// the token, for detExited.
func detExit(gp *g) *synctestBubble {
	d := detOf(gp)
	if d == nil {
		return nil
	}
	if h := &gp.det.locks; h.n+h.more != 0 {
		d.lockLeft = true
		h.n, h.more = 0, 0
	}
	if d.holder.ptr() != gp {
		return nil
	}
	if gp.lockedm != 0 { // its thread ends, too, and does not call detExited
		gp.det.process = 0
		d.pass()
		return nil
	}
	return gp.bubble
}

// detExited passes on the token of a goroutine that has been freed.
func detExited(b *synctestBubble) {
	if b != nil {
		b.det.pass()
	}
}

// detSwitch is called when a coroutine (iter.Pull) switches to next.
func detSwitch(b *synctestBubble, next *g) {
	if b != nil && b.det.on {
		b.det.holder.set(next)
	}
}
