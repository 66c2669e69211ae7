//go:build linux && (amd64 || arm64)

package supervisor

import (
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

func TestTheTimerSlackIsRestored(t *testing.T) {
	runtime.LockOSThread() // a thread may always change its own
	defer runtime.UnlockOSThread()
	slack := func() int64 { return int64(ok(unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0))) }
	before := slack()
	restore := RelaxTimers()
	relaxed := slack()
	restore()
	if relaxed != timerSlack || slack() != before {
		t.Errorf("%d, %d, %d", before, relaxed, slack())
	}
}
