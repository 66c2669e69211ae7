//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"
	"strings"
	"testing"
)

// The letters are states without the counter of an inner loop, which is in memory then.
func TestALoopIsTheSameWhereverItsThreadWasStopped(t *testing.T) {
	loop := strings.Fields("a b count1 a b count2 a b count3 outer")
	states := slices.Repeat(loop, 3)
	for stop := range loop {
		seen := states[stop : stop+len(loop)+4]
		if got := periodOf(seen); got != len(loop) {
			t.Errorf("stopped at %d: the period is %d, want %d", stop, got, len(loop))
		}
		if got := (stop + leastRotation(seen[:len(loop)])) % len(loop); got != 0 {
			t.Errorf("stopped at %d: the thread rests at %d, want 0", stop, got)
		}
	}
	if got := periodOf(loop); got != 0 {
		t.Errorf("a thread that makes progress has the period %d", got)
	}
}
