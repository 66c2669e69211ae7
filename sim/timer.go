package sim

import (
	"fmt"

	"trial/clock"
	"trial/clock/virtual"
	"trial/engine"
)

// timerTask is the simulator's state of one engine.Timer. The first SetTimer stores it in
// Timer.Host.Owner, so that later calls allocate nothing. Timer.Host.Index is the id of
// the task on the timeline, the constant due while the timer waits in the inbox, and 0 if
// the timer is not armed.
type timerTask struct {
	p      *proc
	timer  *engine.Timer
	gen    uint64 // counts SetTimer and StopTimer: inbox entries with an older number are obsolete
	number uint64 // per incarnation, for the trace
	atOnce bool   // the latest SetTimer had the current time or an earlier one
	late   bool   // a fault has delayed it
	again  int    // how many times in a row it was set in this way while it fired

	parked       clock.Duration // of the world at the latest SetTimer
	held, listed bool           // it waits for Unpark; it is in parking.held

	suspended virtual.ID // of a stopped timer that is suspended on the timeline, else 0
}

const due = -1

func (p *proc) timerOf(t *engine.Timer) *timerTask {
	tt, ok := t.Host.Owner.(*timerTask)
	if !ok || tt.p != p || tt.timer != t {
		p.numTimers++
		tt = &timerTask{p: p, timer: t, number: p.numTimers}
		t.Host = engine.HostTimer{Owner: tt}
	}
	return tt
}

// SetTimer arms a timer.
func (p *proc) SetTimer(t *engine.Timer, at clock.Instant) {
	if p.dead {
		return
	}
	tt := p.timerOf(t)
	t.Host.At = at
	tt.atOnce, tt.late, tt.held, tt.parked = at <= p.Now(), false, false, p.w.parked()
	if t.Host.Index > 0 {
		p.w.tl.Move(virtual.ID(t.Host.Index), at)
		return
	}
	tt.gen++
	if tt.suspended != 0 {
		t.Host.Index = int32(p.w.tl.Resume(tt.suspended, at, tt))
		tt.suspended = 0
		return
	}
	t.Host.Index = int32(p.w.tl.Add(at, tt))
}

// StopTimer disarms a timer.
func (p *proc) StopTimer(t *engine.Timer) {
	if p.dead || t.Host.Index == 0 {
		return
	}
	tt, ok := t.Host.Owner.(*timerTask)
	if !ok || tt.p != p {
		return
	}
	if id := virtual.ID(t.Host.Index); id > 0 && tt.gen > 1 { // not its first use, so more are likely
		p.w.tl.Suspend(id)
		tt.suspended = id
	} else if id > 0 {
		p.w.tl.Remove(id)
	}
	tt.gen++
	t.Host.Index, tt.late, tt.held = 0, false, false
}

// Fire is called when the timer is due. Its process may be gone.
func (t *timerTask) Fire() {
	if t.p.dead || t.postponed() || t.p.n.timerWatches != nil && t.watched() {
		return
	}
	t.timer.Host.Index = due
	v := t.p.n.inbox.add()
	v.kind, v.timer, v.gen = workTimer, t, t.gen
	t.p.n.schedule()
}

// timerOfEnded reports whether a task is a timer of a process that has ended.
func timerOfEnded(task virtual.Task) bool {
	t, ok := task.(*timerTask)
	return ok && t.p.dead
}

// fire calls the program. It ends the run if the program sets the timer to the current time
// too many times in a row. On a real machine, such a program would use a processor
// completely.
func (t *timerTask) fire() {
	watched := t.p.n.timerWatches != nil && !t.atOnce
	class := t.timer.Class
	t.timer.Host.Index, t.atOnce = 0, false
	t.timer.Fire()
	if watched {
		t.handled(class)
	}
	if !t.atOnce {
		t.again = 0
		return
	}
	if t.again++; t.again > t.p.w.opt.MaxSteps {
		t.p.w.Fail(Violation{
			Rule: "STUCK", Node: t.p.n.id, Incarnation: t.p.inc,
			Reason: fmt.Sprintf("a timer set itself to the current time more than %d times in a row: the program never waits", t.p.w.opt.MaxSteps),
		})
	}
}
