//go:build linux && (amd64 || arm64)

package supervisor

import (
	"os"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// timerSlack is small beside watchEvery.
const timerSlack = 5 * milli

// RelaxTimers lets the timers of this process expire some milliseconds late, until restore is called. Go's monitor thread else wakes
// each 20 µs while a supervisor waits for programs. A build with cgo needs CAP_SYS_NICE for this. Only speed depends on it.
func RelaxTimers() (restore func()) {
	before, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	setTimerSlack(timerSlack)
	return func() { setTimerSlack(int64(before)) }
}

func setTimerSlack(ns int64) {
	_, _, no := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(ns), 0)
	if no == 0 {
		return
	}
	threads, _ := os.ReadDir("/proc/self/task")
	for _, t := range threads {
		_ = os.WriteFile("/proc/"+t.Name()+"/timerslack_ns", strconv.AppendInt(nil, ns, 10), 0)
	}
}
