package bubble

import (
	"iter"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"trial/internal/text/traceback"
)

// A bubble's clock stops while a goroutine waits for a mutex, because testing/synctest does not count it as
// blocked. Clients hold mutexes during a round trip: in franz-go, a commit does so while a rebalance waits. Then
// neither the response nor the goroutines can go on. With Go's own runtime, lockDetector finds this state from
// outside the bubble and wakes the driver. The driver runs the world ahead of the bubble's clock until data
// reaches a client. The difference stays until the end of the run, as if the clocks of the client nodes were slow.
// With the patched runtime, such goroutines count as blocked, and nothing of this file is used.
//
// A goroutine of a bubble can only be woken from outside if it waits for something from outside, and then it never
// counts as blocked. The runtime has one gap: it does not count a coroutine of the bubble that a goroutine from
// outside resumes, but it counts the end of this turn, so that its number of running goroutines is one too low.
// The coroutine starts a goroutine that waits for a channel from outside, which corrects the number. This goroutine
// wakes the driver from then on. It cannot end, and testing/synctest reports it at the end of the bubble; inBubble
// ignores this report. All this happens only in a bubble that would be stuck forever.
type lockDetector struct {
	locked chan struct{} // of the bubble: wakes the driver
	// standIns, unless it is nil, keep the clock going, so that the driver need not run ahead.
	standIns *standIns

	beats  atomic.Int64  // changes whenever the driver does something
	bubble int           // its number in tracebacks
	stacks []byte        // of the latest look
	again  chan struct{} // made outside of the bubble: for every time except the first

	mu    sync.Mutex
	first func() (struct{}, bool) // resumes the coroutine; nil after the first time and after the end
	stop  func()
	used  bool // the coroutine was resumed from outside
}

// The detector looks at the driver after lockPoll of real time. After stand-ins were needed, each event for a client is
// likely to need them again, so the next quickPolls looks come sooner.
const (
	lockPoll   = 5 * time.Millisecond
	quickPoll  = 50 * time.Microsecond
	quickPolls = 100
)

// run frees the bubble whenever it is stuck.
func (l *lockDetector) run(stop <-chan struct{}) {
	tick := time.NewTicker(lockPoll)
	defer tick.Stop()
	last, still, pause := int64(0), 0, 1
	for {
		select {
		case <-stop:
			return
		case <-tick.C:
		}
		if b := l.beats.Load(); b != last || b == 0 {
			last, still, pause = b, 0, 1
			continue
		}
		if still++; still < pause {
			continue
		}
		still = 0
		switch w := l.look(); {
		case !w.stuck():
			pause = min(2*pause, 100) // it computes something that takes long
		case l.standIns != nil:
			l.standIns.cover(w)
			l.keepCovering()
		default:
			l.wake()
			pause = 1
		}
	}
}

// keepCovering returns when the bubble has not been stuck for quickPolls looks.
func (l *lockDetector) keepCovering() {
	for polls := 0; polls < quickPolls; polls++ {
		time.Sleep(quickPoll)
		if othersRun() {
			continue
		}
		if w := l.look(); w.stuck() {
			l.standIns.cover(w)
			polls = 0
		}
	}
}

// enter prepares the detector inside the bubble.
func (l *lockDetector) enter() {
	l.locked = make(chan struct{}, 1)
	l.bubble = traceback.Current().Bubble()
	if l.standIns != nil {
		l.standIns.enter()
	}
	next, stop := iter.Pull(func(yield func(struct{}) bool) {
		go func() {
			for range l.again {
				l.locked <- struct{}{}
			}
		}()
		l.locked <- struct{}{}
		yield(struct{}{})
	})
	l.mu.Lock()
	l.first, l.stop = next, stop
	l.mu.Unlock()
}

// leave ends the use of the detector, inside the bubble.
func (l *lockDetector) leave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.first = nil
	l.stop()
}

// waits says what the goroutines of a bubble do.
type waits struct {
	forLocks int  // so many wait for a mutex
	standIns int  // so many stand-ins are blocked
	busy     bool // one runs, or waits for something outside
}

// stuck reports whether only goroutines that wait for a mutex stop the clock.
func (w waits) stuck() bool { return !w.busy && w.forLocks > w.standIns }

func (l *lockDetector) look() (w waits) {
	l.stacks = stacksIn(l.stacks)
	for _, g := range traceback.Parse(string(l.stacks)) {
		standsIn := strings.Contains(g.Stack, "(*standIns).serve(")
		switch {
		case !l.watches(g):
		case standsIn && g.Status() == "chan receive":
		case standsIn && g.Durable():
			w.standIns++
		case g.Durable():
		case waitsForLock(g):
			w.forLocks++
		default:
			w.busy = true
		}
	}
	return w
}

// watches reports whether a goroutine is in the bubble, and is not one of the detector's.
func (l *lockDetector) watches(g traceback.Goroutine) bool {
	return g.Bubble() != 0 && g.Bubble() == l.bubble && !strings.Contains(g.Stack, "(*lockDetector)")
}

func waitsForLock(g traceback.Goroutine) bool {
	return slices.Contains([]string{"sync.Mutex.Lock", "sync.RWMutex.Lock", "sync.RWMutex.RLock"}, g.Status())
}

// wake wakes the driver, from outside the bubble.
func (l *lockDetector) wake() {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.used:
		select {
		case l.again <- struct{}{}:
		default:
		}
	case l.first != nil:
		l.used = true
		l.first()
	}
}

// inBubble is synctest.Test. It ignores the goroutine that the detector leaves behind.
func (l *lockDetector) inBubble(t *testing.T, f func(t *testing.T)) {
	defer func() {
		if !l.used || slices.ContainsFunc(traceback.Parse(string(stacks())), l.watches) {
			return // with the panic, if there is one
		}
		if recover() != nil && t.Failed() {
			t.FailNow() // as synctest.Test does
		}
	}()
	startSignals()
	synctest.Test(t, f)
}

// stacks returns the stacks of all goroutines.
func stacks() []byte { return stacksIn(nil) }

// stacksIn is stacks with the memory of an earlier result.
func stacksIn(b []byte) []byte {
	for size := max(cap(b), 1<<16); ; size *= 4 {
		b = slices.Grow(b[:0], size)[:size]
		if n := runtime.Stack(b, true); n < size {
			return b[:n]
		}
	}
}
