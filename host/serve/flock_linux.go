package serve

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// tryLock locks a file until it is closed or the process ends. Only an exclusive lock creates the file.
//
// Apache Kafka locks with fcntl, which on Linux does not see the locks of package flock. An OFD lock excludes Kafka, and also a second
// cluster in this process.
func tryLock(path string, exclusive bool) (fileLock, error) {
	flag, lock := os.O_RDONLY, unix.Flock_t{Type: unix.F_RDLCK}
	if exclusive {
		flag, lock.Type = os.O_CREATE|os.O_RDWR, unix.F_WRLCK
	}
	f, err := os.OpenFile(path, flag, 0o644)
	if err != nil {
		return nil, err
	}
	if err := unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &lock); err != nil {
		_ = f.Close()
		return nil, fmt.Errorf("%w: %w", errInUse, err)
	}
	return f, nil
}
