package simtest

import (
	"iter"
	"sync/atomic"
	"time"
)

// coroutine is a goroutine that takes turns with the simulation. iter.Pull switches between them without Go's scheduler, whereas
// each send on a channel would wake another OS thread.
type coroutine struct {
	next     func() (struct{}, bool)
	yield    func(struct{}) bool
	created  time.Time
	patience time.Duration
	// deadline is that of the current turn, counted from created. Whoever resets it to 0 ends the turn.
	deadline atomic.Int64
	stuck    bool
	// lockedCaller says that the simulation is locked to an OS thread, as under the supervisor. Go can't switch from such a goroutine.
	lockedCaller bool
}

// newCoroutine returns a coroutine whose first turn calls main.
func newCoroutine(main func(), patience time.Duration, lockedCaller bool) *coroutine {
	co := &coroutine{created: time.Now(), patience: patience, lockedCaller: lockedCaller}
	co.unlocked(func() {
		co.next, _ = iter.Pull(func(yield func(struct{}) bool) {
			co.yield = yield
			ended := make(chan struct{})
			go func() { // a goroutine of its own, because iter.Pull would pass runtime.Goexit on to the simulation
				defer close(ended)
				co.beginTurn()
				defer co.endTurn()
				main()
			}()
			co.watch(ended)
		})
	})
	return co
}

func (co *coroutine) unlocked(f func()) {
	if !co.lockedCaller {
		f()
		return
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		f()
	}()
	<-done
}

// resume runs the coroutine until it suspends itself or ends. It returns false if that takes longer than the patience.
func (co *coroutine) resume() bool {
	co.unlocked(func() { co.next() })
	return !co.stuck
}

// suspend is called by the coroutine, and waits for its next turn.
func (co *coroutine) suspend() {
	co.endTurn()
	co.yield(struct{}{})
	co.beginTurn()
}

// beginTurn is called by the coroutine, so that watch never yields before the simulation has switched to it.
func (co *coroutine) beginTurn() { co.deadline.Store(int64(time.Since(co.created) + co.patience)) }

// endTurn blocks forever if the simulation has already given up on this turn.
func (co *coroutine) endTurn() {
	if co.deadline.Swap(0) == 0 {
		select {}
	}
}

// watch waits for the end of the coroutine. If a turn exceeds its deadline, it yields in the coroutine's place.
func (co *coroutine) watch(ended <-chan struct{}) {
	for wait := co.patience; ; {
		select {
		case <-ended:
			return
		case <-time.After(wait):
		}
		deadline := co.deadline.Load()
		if wait = time.Duration(deadline) - time.Since(co.created); deadline == 0 {
			wait = co.patience
		} else if wait <= 0 && co.deadline.CompareAndSwap(deadline, 0) {
			co.stuck = true
			co.yield(struct{}{})
		}
	}
}
