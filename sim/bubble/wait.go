package bubble

import (
	"testing/synctest"
	"time"

	"trial/sim/internal/process"
)

// idleWait lets the driver wait until every goroutine of the bubble is blocked. With Go's own runtime, the
// driver must also notice that a goroutine waits for a mutex, see lockDetector. Then synctest.Wait does not
// return, so a goroutine of its own calls it.
//
// If the bubble belongs to the test (Join), locks is nil. Then the driver must not call synctest.Wait, because a
// second call at the same time panics. It sleeps for one nanosecond instead: time only advances when every
// goroutine is blocked.
type idleWait struct {
	locks *lockDetector
	ask   chan struct{}
	idle  chan struct{}
	asked bool
	// stuck means that every goroutine is blocked, but some wait for a mutex, so that the bubble's clock stands
	// still. It ends when the driver wakes a goroutine.
	stuck bool
}

func newIdleWait(l *lockDetector) *idleWait {
	w := &idleWait{locks: l, ask: make(chan struct{}, 1), idle: make(chan struct{}, 1)}
	if l != nil && !process.CanKill {
		l.enter()
		go func() {
			for range w.ask {
				synctest.Wait()
				w.idle <- struct{}{}
			}
		}()
	}
	return w
}

// wait returns when every goroutine of the bubble is blocked.
func (w *idleWait) wait() {
	if w.locks == nil {
		time.Sleep(time.Nanosecond)
		return
	}
	if process.CanKill { // the patched runtime counts a goroutine that waits for a mutex as blocked
		synctest.Wait()
		return
	}
	if w.stuck {
		return
	}
	w.locks.beats.Add(1)
	if !w.asked {
		w.asked = true
		w.ask <- struct{}{}
	}
	select {
	case <-w.idle:
		w.asked = false
	case <-w.locks.locked:
		w.stuck = true
	}
}

// sleep waits for the timer or for a request of a client.
func (w *idleWait) sleep(timer *time.Timer, bell <-chan struct{}) {
	var locked chan struct{}
	if w.locks != nil {
		w.locks.beats.Add(1)
		locked = w.locks.locked
	}
	select {
	case <-timer.C:
	case <-bell:
	case <-locked:
		w.stuck = true
	}
}

func (w *idleWait) end() {
	if w.locks != nil && !process.CanKill {
		close(w.ask)
		w.locks.leave()
	}
}
