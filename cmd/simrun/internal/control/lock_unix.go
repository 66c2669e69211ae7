//go:build unix

package control

import (
	"errors"
	"os"
	"syscall"
)

// holdReadyFile locks a file until release is called or the process ends.
func holdReadyFile(path string) (release func()) {
	f, err := os.Open(path)
	if err != nil {
		return func() {}
	}
	_ = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) // some file systems have no locks
	return func() { _ = f.Close() }
}

// readyFileInUse reports whether the process that wrote a file still runs. It tests the lock, because
// process ids repeat in containers.
func readyFileInUse(path string, _ int) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	return errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
