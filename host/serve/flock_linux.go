package serve

import (
	"os"
	"syscall"
)

// ofdSetLock is F_OFD_SETLK. The lock belongs to the open file, not to the process, so it also
// excludes a second cluster in this process.
const ofdSetLock = 37

// flock takes an exclusive lock, which is released at the end of the process at the latest. It also
// excludes Apache Kafka, which takes an ordinary lock on the same file.
func flock(f *os.File) error {
	return syscall.FcntlFlock(f.Fd(), ofdSetLock, &syscall.Flock_t{Type: syscall.F_WRLCK})
}

// flockShared takes a lock that excludes only flock. The file may be read-only.
func flockShared(f *os.File) error {
	return syscall.FcntlFlock(f.Fd(), ofdSetLock, &syscall.Flock_t{Type: syscall.F_RDLCK})
}
