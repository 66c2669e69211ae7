//go:build unix

package hunt

import "syscall"

// CPUSeconds returns the CPU time of this process.
func (h *Hunt) CPUSeconds() float64 {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return h.wall.Seconds()
	}
	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
}
