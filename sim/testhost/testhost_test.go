package testhost

import (
	"fmt"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/internal/must"
	"trial/sim"
)

// recorder is a test that stores its failure.
type recorder struct {
	*testing.T
	failure string
}

func (r *recorder) Fatalf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

// A test uses a host between events, as a program does in its events.
func TestAHostIsUsedBetweenEvents(t *testing.T) {
	w := New(t, sim.Options{Nodes: []sim.NodeSpec{{ID: 1, Volumes: 1}}})
	h := w.Boot(1)
	w.Run(clock.Second)
	fired, created := clock.Instant(0), clock.Instant(0)
	h.SetTimer(&engine.Timer{Fire: func() { fired = h.Now() }}, h.Now().Add(clock.Millisecond))
	h.Disk(&engine.DiskOp{Kind: engine.OpCreate, Path: "f", Done: func(*engine.DiskOp) { created = h.Now() }})
	w.Until("the timer fires", clock.Second, func() bool { return fired > 0 })
	if at := clock.Instant(clock.Second); fired != at.Add(clock.Millisecond) || created != at.Add(diskTime) {
		t.Errorf("the timer fired at %v, the file was created at %v", fired, created)
	}
	h.SetTimer(&engine.Timer{Fire: func() { t.Error("a timer of a dead process fires") }}, h.Now())
	w.Boot(1)
	w.Run(clock.Second)
}

func TestFailuresOfTheWorldFailTheTest(t *testing.T) {
	r := &recorder{T: t}
	w := New(r, sim.Options{Nodes: []sim.NodeSpec{{ID: 1}}})
	w.Until("nothing", clock.Second, func() bool { return false })
	if !strings.Contains(r.failure, "waiting for: nothing") {
		t.Errorf("after a timeout: %q", r.failure)
	}
	h := w.Boot(1)
	h.SetTimer(&engine.Timer{Fire: func() { must.Fail("broken") }}, h.Now())
	w.Run(clock.Second)
	if !strings.Contains(r.failure, "ASSERT") || !strings.Contains(r.failure, "broken") {
		t.Errorf("after a violated assertion: %q", r.failure)
	}
}
