//go:build unix

package hunt

import "syscall"

// CPUSeconds returns the CPU time of this process and of its ended children.
func (h *Hunt) CPUSeconds() float64 {
	var u, children syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil || syscall.Getrusage(syscall.RUSAGE_CHILDREN, &children) != nil {
		return h.wall.Seconds()
	}
	return float64(u.Utime.Nano()+u.Stime.Nano()+children.Utime.Nano()+children.Stime.Nano()) / 1e9
}
