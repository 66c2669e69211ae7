package coroutine

import (
	"iter"
	"sync/atomic"
	"time"

	"trial/internal/text/traceback"
)

// Coroutine is a goroutine that takes turns with the simulation. iter.Pull switches between them without Go's scheduler, whereas
// each send on a channel would wake another OS thread.
type Coroutine struct {
	next  func() (struct{}, bool)
	yield func(struct{}) bool
	turn  atomic.Int64 // odd while the coroutine runs; negative once the simulation has given up on it
}

// New returns a coroutine whose first turn calls main.
func New(main func(), patience time.Duration) *Coroutine {
	co := &Coroutine{}
	unlocked(func() {
		co.next, _ = iter.Pull(func(yield func(struct{}) bool) {
			traceback.NewFamily() // its timers are not the test's
			co.yield = yield
			ended := make(chan struct{})
			go func() { // a goroutine of its own, because iter.Pull would pass runtime.Goexit on to the simulation
				defer close(ended)
				co.advance()
				defer co.advance()
				main()
			}()
			for turn := range Stalls(ended, patience, co.turn.Load) {
				if turn%2 == 1 && co.turn.CompareAndSwap(turn, -turn) {
					yield(struct{}{}) // in the coroutine's place
				}
			}
		})
	})
	return co
}

// unlocked calls f on a goroutine that is not locked to an OS thread. A switch from a locked one would crash the process.
func unlocked(f func()) {
	if !traceback.Locked() {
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

// Resume runs the coroutine until it suspends itself or ends. It returns false if that takes longer than the patience.
func (co *Coroutine) Resume() bool {
	unlocked(func() { co.next() })
	return co.turn.Load() >= 0
}

// Suspend is called by the coroutine, and waits for its next turn.
func (co *Coroutine) Suspend() {
	co.advance()
	unlocked(func() { co.yield(struct{}{}) })
	co.advance()
}

// advance begins or ends a turn. It blocks forever if the simulation has given up on that turn.
func (co *Coroutine) advance() {
	if turn := co.turn.Load(); turn < 0 || !co.turn.CompareAndSwap(turn, turn+1) {
		select {}
	}
}

// Stalls waits for done. It yields the value of progress whenever that has stayed the same for the patience.
func Stalls(done <-chan struct{}, patience time.Duration, progress func() int64) iter.Seq[int64] {
	const checks = 8
	return func(yield func(int64) bool) {
		for last, same := progress(), 0; ; {
			select {
			case <-done:
				return
			case <-time.After(patience / checks):
			}
			if now := progress(); now != last {
				last, same = now, 0
			} else if same++; same%checks == 0 && !yield(now) {
				return
			}
		}
	}
}
