package syscall

import "unsafe"

// detLockHook replaces the system calls that set file locks. lock is the third argument of fcntl, and nil for flock.
var detLockHook func(trap, fd, how uintptr, lock unsafe.Pointer) Errno

//go:linkname detOnFileLock
func detOnFileLock(f func(trap, fd, how uintptr, lock unsafe.Pointer) Errno) { detLockHook = f }

// detCallHook is called after each successful system call. The stack may move, so it must not use an argument as a pointer.
var detCallHook func(trap, a1, a3 uintptr)

//go:linkname detOnCall
func detOnCall(f func(trap, a1, a3 uintptr)) { detCallHook = f }

// detLocks reports whether a system call sets a file lock.
//
//go:nosplit
func detLocks(trap, how uintptr) bool {
	const ofdSet, ofdSetWait = 37, 38
	return trap == SYS_FLOCK || trap == fcntl64Syscall && (how == F_SETLK || how == F_SETLKW || how == ofdSet || how == ofdSetWait)
}

// detFileLock calls the hook. The stack must not move before arg is a pointer again.
//
//go:nosplit
func detFileLock(trap, fd, how, arg uintptr) (r1, r2 uintptr, err Errno) {
	var lock unsafe.Pointer
	if trap != SYS_FLOCK {
		lock = unsafe.Pointer(arg)
	}
	if err = detLockHook(trap, fd, how, lock); err != 0 {
		return ^uintptr(0), 0, err
	}
	return 0, 0, 0
}
