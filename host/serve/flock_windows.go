package serve

import (
	"math"
	"os"

	"golang.org/x/sys/windows"
)

// flock takes an exclusive lock, which is released at the end of the process at the latest. It also
// excludes Apache Kafka, which locks the same file.
func flock(f *os.File) error { return lockRange(f, windows.LOCKFILE_EXCLUSIVE_LOCK) }

// flockShared takes a lock that excludes only flock. The file may be read-only.
func flockShared(f *os.File) error { return lockRange(f, 0) }

func lockRange(f *os.File, flags uint32) error {
	return windows.LockFileEx(windows.Handle(f.Fd()), flags|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, math.MaxUint32, math.MaxInt32, new(windows.Overlapped))
}
