//go:build detruntime

package process

import (
	"syscall"
	"time"
	"unsafe"
)

// Commands of fcntl for locks that belong to an open file, as those of flock do.
const (
	ofdSet     = 37
	ofdSetWait = 38
)

// lockPoll is the time between two attempts to get a file lock.
const lockPoll = 10 * time.Millisecond

func init() { detOnFileLock(lockFile) }

// lockFile does the system calls flock and fcntl, and notes the owner of the lock. A process waits for a lock in
// virtual time, because the owner may be another process of the bubble.
func lockFile(trap, fd, how uintptr, lock unsafe.Pointer) syscall.Errno {
	now := how
	switch {
	case Current() == 0:
	case trap == syscall.SYS_FLOCK:
		now |= syscall.LOCK_NB
	case how == syscall.F_SETLKW:
		now = syscall.F_SETLK
	case how == ofdSetWait:
		now = ofdSet
	}
	for {
		_, _, err := syscall.Syscall6(trap, fd, now, uintptr(lock), 0, 0, 0)
		if err == 0 {
			fileLocks.set(int(fd), func() { unlockFile(fd) })
		}
		if now == how || err != syscall.EAGAIN {
			return err
		}
		time.Sleep(lockPoll)
	}
}

// unlockFile removes locks of all three kinds. The calls fail only if the descriptor is closed.
func unlockFile(fd uintptr) {
	_ = syscall.Flock(int(fd), syscall.LOCK_UN)
	_ = syscall.FcntlFlock(fd, syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_UNLCK})
	_ = syscall.FcntlFlock(fd, ofdSet, &syscall.Flock_t{Type: syscall.F_UNLCK})
}

//go:linkname detOnFileLock syscall.detOnFileLock
func detOnFileLock(f func(trap, fd, how uintptr, lock unsafe.Pointer) syscall.Errno)
