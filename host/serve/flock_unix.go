//go:build unix && !linux

package serve

import (
	"os"
	"syscall"
)

// flock takes an exclusive lock, which is released at the end of the process at the latest.
func flock(f *os.File) error {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}

// flockShared takes a lock that excludes only flock. The file may be read-only.
func flockShared(f *os.File) error {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB)
}
