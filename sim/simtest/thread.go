package simtest

import (
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/sim/bubble"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/simtest/internal/coroutine"
)

// thread is the goroutine of a Process. It runs only between two events, while the goroutine of the simulation waits for it.
// So the scheduler of Go has no choice, and the run is deterministic.
type thread struct {
	c       *stepper
	replica *replica
	host    *scripted.Process
	began   time.Duration
	members []*consumer // its group consumers

	co      *coroutine.Coroutine
	scope   atomic.Pointer[scope]
	ready   func() bool // whether it can continue; nil if it can
	request func()      // what the goroutine of the simulation does for it next; may be nil

	quickSteps int // effects since the latest one that was an event

	starting bool // a client
	stopping bool // it ends in its present or next Poll
	stopped  bool // it has done so, and runs its deferred calls
	dead     bool // its process has ended
	returned bool // its goroutine has ended
}

func (c *stepper) newThread(r *replica, host *scripted.Process) *thread {
	t := &thread{c: c, replica: r, host: host, began: c.Now()}
	c.threads = append(c.threads, t)
	r.trail.Restart()
	t.start(func() {
		err := r.service.main(&Process{t})
		t.request = func() { t.exit(err) }
	})
	return t
}

// start gives the thread a goroutine, which calls code at its next turn.
func (t *thread) start(code func()) {
	t.returned, t.ready = false, nil
	t.co = coroutine.New(func() { t.run(code) }, t.c.cfg.Patience)
}

// run is the goroutine. code must set t.request before it returns.
func (t *thread) run(code func()) {
	c := t.c
	defer c.enterScope(t.replica.name, &t.scope)()
	defer func() {
		switch p := recover(); {
		case t.dead:
		case p != nil:
			c.panicked(p)
			c.halted = true
		case t.stopped:
			t.request = t.host.Close
		case t.request == nil && !c.halted:
			c.goexited()
		}
		t.returned = true
	}()
	t.endIfDead()
	code()
}

// exit ends the process after its main function has returned.
func (t *thread) exit(err error) {
	r, now := t.replica, t.c.Now()
	r.service.exits = append(r.service.exits, bubble.Exit{At: now, Machine: r.name, Err: err})
	if err == nil {
		t.host.Finish()
		return
	}
	t.host.Crash(clock.Duration(r.backOff.Failed(now - t.began)))
}

// crash ends the process as if its main function had returned an error. It does not return.
func (t *thread) crash(err error) { t.outside(func() { t.exit(err) }) }

// Continue implements scripted.Code.
func (t *thread) Continue() {
	c := t.c
	if i := slices.IndexFunc(t.members, (*consumer).hasCallback); t.returned && !c.halted && i >= 0 { // the process closes its clients
		t.start(func() {
			t.members[i].runCallbacks()
			t.request = t.host.Wake
		})
	}
	if t.returned || c.halted || t.ready != nil && !t.ready() {
		return
	}
	c.clock.FireTimers()
	if !t.giveTurn() {
		f, _ := t.scope.Load().frozen()
		f.At, c.halted = c.now(), true
		c.failed(f)
		c.stop()
	}
	c.halted = c.halted || c.exit.stopped.Load() // a goroutine that the service has started can't set it
	if f := t.request; f != nil {
		t.request = nil
		f()
	}
}

// Stop implements scripted.Code.
func (t *thread) Stop() { t.stopping = true }

// Ended implements scripted.Code. The goroutine waits until the run is over, because a kill runs no deferred call.
func (t *thread) Ended() { t.dead = true }

// giveTurn lets the thread run until it waits. It returns false if that takes longer than Config.Patience; the run cannot continue then.
func (t *thread) giveTurn() bool {
	t.c.thread = t
	if !t.co.Resume() {
		return false
	}
	t.c.thread = nil
	return true
}

func (t *thread) endIfDead() {
	if t.dead {
		runtime.Goexit()
	}
}

// yield waits for an event of the process after which ready returns true.
func (t *thread) yield(ready func() bool) {
	t.endIfDead()
	t.ready = ready
	t.co.Suspend()
	t.endIfDead()
}

// outside lets the goroutine of the simulation call f, which may kill or pause this process.
func (t *thread) outside(f func()) {
	t.request = func() {
		f()
		t.host.Wake()
	}
	t.yield(nil)
}

// mostQuickSteps lets time pass in a loop that has nothing but effects.
const mostQuickSteps = 1000

// atEffect is the moment before or after an effect. It needs an event only if a fault awaits it.
func (t *thread) atEffect(when faults.Moment) {
	t.c.checkGoroutine()
	if when == faults.Before {
		t.c.noteStep()
	}
	moment := faults.RequestFault{When: when, Kind: faults.CallRequest}
	t.c.noteMoment(t.replica, moment)
	if t.quickSteps++; t.dead || t.quickSteps > mostQuickSteps || run.AwaitsAt(t.c.stage, t.replica.name, moment) {
		t.quickSteps = 0
		t.outside(func() { run.Reached(t.c.stage, t.replica.name, moment) })
	}
}

// atPoll ends the main function during a clean stop, as WakeupException does in Java.
func (t *thread) atPoll() {
	if t != nil && t.stopping {
		t.stopped = true
		runtime.Goexit()
	}
}

func (t *thread) sleep(d time.Duration) {
	end := t.c.now().Add(clock.Duration(max(d, 0)))
	t.host.WakeAt(end)
	t.yield(func() bool { return t.c.now() >= end })
}

// recheck is the longest time after which a process notices a condition that no event of its own has made true.
const recheck = 250 * clock.Millisecond

// until is Cluster.until for a thread. It checks the condition after each event of its process, and at the given interval.
func (t *thread) until(what string, limit time.Duration, every clock.Duration, cond func() bool) error {
	end, met := t.c.now().Add(clock.Duration(limit)), false
	over := func() bool {
		met = cond()
		t.host.WakeAt(min(end, t.c.now().Add(every)))
		return met || t.c.now() >= end
	}
	hasCallback := func(k *consumer) bool { return k.attended && k.hasCallback() }
	for done := over(); !done; {
		t.yield(func() bool {
			done = over()
			return done || slices.ContainsFunc(t.members, hasCallback)
		})
		if i := slices.IndexFunc(t.members, hasCallback); i >= 0 && !done {
			t.members[i].runCallbacks()
			done = over()
		}
	}
	if !met {
		return &run.LimitError{What: what, Limit: clock.Duration(limit), At: t.c.now()}
	}
	return nil
}

// errorTime is the least time of a call that fails. Without it a loop that repeats such a call would hardly let time pass.
const errorTime = 10 * time.Millisecond

// operation returns the operation of a client. A service waits for its result.
func (c *Cluster) operation(a *scripted.Asked) *Operation {
	if c.thread != nil {
		c.result(a)
	}
	return &Operation{c, a}
}

// result waits for the result of a call.
func (c *Cluster) result(a *scripted.Asked) {
	c.block(a.What, a.Done)
	if c.thread != nil && !a.OK() {
		c.thread.sleep(errorTime)
	}
}

// block waits for the end of a client's call, which has its own timeouts. In Live, the caller must not own the simulation.
func (c *Cluster) block(call string, done func() bool) {
	t := c.thread
	for t != nil && !done() {
		_ = t.until("", c.cfg.Limit, recheck, done)
	}
	if t == nil {
		c.must(c.until("the end of the "+call, max(c.cfg.Limit, closePatience), func() bool {
			defer c.own()()
			return done()
		}))
	}
}

// endThreads ends the goroutines of all processes. Their deferred calls run now, and can no longer change the outcome.
func (c *stepper) endThreads() {
	for _, t := range c.threads {
		if c.thread == nil && !t.returned {
			t.dead = true
			t.giveTurn()
		}
	}
}
