//go:build unix

package bubble

import (
	"syscall"
	"time"
)

// cpuTime returns the processor time that this program has used, or zero if it is unknown.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
