package simtest_test

import (
	"runtime"
	"testing"
	"time"

	"trial/sim/simtest/internal/coroutine"
)

func TestACoroutineEndsWithoutItsCaller(t *testing.T) {
	for _, locked := range []bool{false, true} {
		if locked {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
		}
		var co *coroutine.Coroutine
		turns := 0
		co = coroutine.New(func() {
			turns++
			co.Suspend()
			turns++
			runtime.Goexit()
		}, time.Minute)
		if !co.Resume() || turns != 1 || !co.Resume() || turns != 2 {
			t.Errorf("locked to a thread: %v; %d turns", locked, turns)
		}
	}
}
