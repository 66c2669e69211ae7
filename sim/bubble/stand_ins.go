package bubble

import (
	"iter"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

// standIns let the clock of a bubble go on while goroutines wait for a mutex, with Go's own runtime. The clock advances when
// the runtime counts no running goroutine, and it counts each of those as running.
//
// A stand-in is a goroutine that the runtime counts one too low, by the gap that lockDetector describes. It counts as 0
// while it waits for a channel from outside, and as -1 while it is blocked in the bubble. So when the bubble is stuck, one
// stand-in blocks for each goroutine that waits for a mutex.
//
// The stand-ins must be back before one of those goroutines gets its mutex. So everything in this package that wakes a
// client calls recall first. Only a timer of the client comes unannounced. After a timer, the owner of a mutex usually
// repeats a request, and keeps the mutex. If it unlocks instead, the count is too low. Then either a goroutine seems to be
// slow, by at most longestStand, or the runtime notices it and ends the process. So only a run with
// Config.OwnProcess has stand-ins.
type standIns struct {
	called chan struct{}           // made outside of the bubble: one stand-in blocks for each value
	add    func() (struct{}, bool) // starts a stand-in, if it is called from outside
	made   int

	mu       sync.Mutex
	recalled chan struct{} // nil if no stand-in has blocked since the last recall
}

// longestStand is the virtual time after which a stand-in comes back by itself. It limits how far the clock can advance
// with a wrong count.
const longestStand = 100 * time.Millisecond

// enter prepares the stand-ins inside the bubble. They never end.
func (s *standIns) enter() {
	s.add, _ = iter.Pull(func(yield func(struct{}) bool) {
		for {
			go s.serve()
			yield(struct{}{})
		}
	})
}

func (s *standIns) serve() {
	for range s.called {
		s.mu.Lock()
		if s.recalled == nil {
			s.recalled = make(chan struct{})
		}
		recalled := s.recalled
		s.mu.Unlock()
		time.AfterFunc(longestStand, func() {}) // stops a jump of the clock that has begun just before a recall
		select {
		case <-recalled:
		case <-time.After(longestStand):
		}
	}
}

// cover blocks a stand-in for each waiting goroutine that has none. It is called from outside, while the bubble is stuck.
func (s *standIns) cover(w waits) {
	if s.made < w.forLocks {
		percent := debug.SetGCPercent(-1) // the runtime does count a coroutine whose stack it is scanning
		for ; s.made < w.forLocks; s.made++ {
			s.add()
		}
		debug.SetGCPercent(percent)
	}
	for range w.forLocks - w.standIns {
		s.called <- struct{}{}
	}
}

// recall makes the count of the runtime exact again. s may be nil.
func (s *standIns) recall() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.recalled != nil {
		close(s.recalled)
		s.recalled = nil
	}
}

// othersRun estimates whether a goroutine other than the caller runs. That is much cheaper than reading all stacks.
func othersRun() bool {
	counts := []metrics.Sample{{Name: "/sched/goroutines/running:goroutines"}, {Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(counts)
	return counts[0].Value.Uint64()+counts[1].Value.Uint64() > 1
}
