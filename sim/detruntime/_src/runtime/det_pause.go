package runtime

import _ "unsafe" // for go:linkname

// detPaused is the wait reason of a goroutine that could run, but its process is paused. Go's own
// wait reasons have smaller numbers.
const detPaused waitReason = 100

// detPause stops the goroutines of a process, or lets them continue. Timers still fire at their
// times: the goroutines that they wake or start stop at once, and see the later time when they
// continue. If the caller belongs to the process, it runs until it waits or yields.
//
//go:linkname detPause
func detPause(process uint32, paused bool) {
	d := detOf(getg())
	if d == nil || process == 0 {
		panic("detPause: the caller must be in a deterministic bubble, and its first process cannot be paused")
	}
	if d.isPaused(process) == paused {
		return
	}
	if paused {
		d.paused = append(d.paused, process)
		lock(&d.mu)
		q := d.runnable.take(process)
		unlock(&d.mu)
		for gp := q.head.ptr(); gp != nil; {
			next := gp.schedlink.ptr()
			d.stop(gp)
			gp = next
		}
		return
	}
	kept := d.paused[:0]
	for _, id := range d.paused {
		if id != process {
			kept = append(kept, id)
		}
	}
	d.paused = kept
	q := d.stopped.take(process)
	for gp := q.head.ptr(); gp != nil; {
		next := gp.schedlink.ptr()
		casgstatus(gp, _Gwaiting, _Grunnable)
		gp.waitreason = gp.det.waited
		gp.detSkipTicks()
		lock(&d.mu)
		d.runnable.push(gp)
		unlock(&d.mu)
		gp = next
	}
}

// detSkipTicks is called when a paused goroutine continues. If a ticker has woken it during the pause, all
// other ticks of the pause are lost, as they are after a real one.
func (gp *g) detSkipTicks() {
	if gp.waiting == nil || gp.waiting.c.get() == nil || gp.param == nil {
		return
	}
	c := (*sudog)(gp.param).c.get()
	t := c.timer
	if t == nil || t.period == 0 {
		return
	}
	timerchandrain(c)
	t.lock()
	if now := gp.bubble.now; t.when > 0 && t.when <= now {
		t.when += t.period * (1 + (now-t.when)/t.period)
		if t.state&timerHeaped != 0 {
			t.state |= timerModified
		}
	}
	t.unlock()
}

// stop puts a runnable goroutine of a paused process aside. For the bubble it is blocked, so that
// virtual time can advance.
func (d *detState) stop(gp *g) {
	d.stopped.push(gp)
	gp.det.waited = gp.waitreason
	gp.waitreason = detPaused
	casgstatus(gp, _Grunnable, _Gwaiting)
}
