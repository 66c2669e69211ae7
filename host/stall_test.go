package host

import (
	"testing"
	"time"

	"trial/clock/real"
)

func TestABlockedWriteLosesTheEventLoop(t *testing.T) {
	c, taken := real.New(), make(chan bool)
	var s stallWatch
	s.takeOver = func() { taken <- s.allowsWrites(c) }
	defer s.stop()
	if !s.allowsWrites(c) {
		t.Fatal("the first write is not allowed")
	}
	kept := s.watch(c, func() {
		select {
		case allowed := <-taken:
			if allowed {
				t.Error("the new event loop may write beside the blocked one")
			}
		case <-time.After(time.Minute):
			t.Error("no goroutine has taken the event loop over")
		}
	})
	if kept {
		t.Error("two goroutines run the event loop")
	}
	if s.resumeAt == 0 {
		t.Error("workers do not get the writes after a slow one")
	}
}
