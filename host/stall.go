package host

import (
	"sync"
	"time"

	"trial/clock"
	"trial/clock/real"
)

// stallWatch keeps a slow or hanging disk from stopping a node whose event loop does writes itself. Heartbeats
// and the other volumes must continue. If a write blocks, another goroutine takes the loop over.
type stallWatch struct {
	takeOver func() // runs the event loop

	mu       sync.Mutex
	timer    *time.Timer
	armed    bool
	writing  bool
	replaced bool          // the goroutine that is writing has lost the event loop
	writes   uint64        // that have begun
	seen     uint64        // writes at the last check
	resumeAt clock.Instant // until then workers do all writes
}

const (
	// stallCheck is the interval of checks. A write blocks the event loop for at most two of them.
	stallCheck = 25 * time.Millisecond
	// After a write that took slowWrite or more, workers do all writes for slowPause times as long.
	slowWrite = 10 * clock.Millisecond
	slowPause = 10
)

// allowsWrites reports whether the event loop may do a write now.
func (s *stallWatch) allowsWrites(c *real.Clock) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.writing && c.Now() >= s.resumeAt
}

// watch calls write. It returns false if another goroutine has taken the event loop over meanwhile.
func (s *stallWatch) watch(c *real.Clock, write func()) bool {
	s.mu.Lock()
	s.writing = true
	s.writes++
	if s.timer == nil {
		s.timer = time.AfterFunc(stallCheck, s.check)
	} else if !s.armed {
		s.timer.Reset(stallCheck)
	}
	s.armed = true
	s.mu.Unlock()

	began := c.Now()
	write()
	now := c.Now()

	s.mu.Lock()
	defer s.mu.Unlock()
	if took := now.Sub(began); took >= slowWrite {
		s.resumeAt = now.Add(min(slowPause*took, clock.Minute))
	}
	kept := !s.replaced
	s.writing, s.replaced = false, false
	return kept
}

// check runs in the goroutine of the timer. That goroutine becomes the event loop if the last check saw the same write.
func (s *stallWatch) check() {
	s.mu.Lock()
	same := s.writes == s.seen
	stalled := s.armed && same && s.writing
	if s.armed = s.armed && !same; s.armed {
		s.timer.Reset(stallCheck)
	}
	s.seen, s.replaced = s.writes, s.replaced || stalled
	s.mu.Unlock()
	if stalled {
		s.takeOver()
	}
}

// stop ends the checks.
func (s *stallWatch) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.armed = false; s.timer != nil {
		s.timer.Stop()
	}
}
