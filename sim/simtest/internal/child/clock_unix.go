//go:build unix

package child

import (
	"encoding/binary"
	"os"
	"sync/atomic"
	"syscall"
	"unsafe"

	"trial/clock"
	"trial/sim/simtest/internal/testrun"
)

// sharedClock returns a counter whose value stays in a file, also when the process crashes.
func sharedClock(name string) *atomic.Int64 {
	f, err := os.Create(name)
	if err != nil {
		return nil
	}
	defer f.Close()
	if f.Truncate(8) != nil {
		return nil
	}
	b, err := syscall.Mmap(int(f.Fd()), 0, 8, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		return nil
	}
	return (*atomic.Int64)(unsafe.Pointer(&b[0]))
}

// readClock returns the time in a file of sharedClock.
func readClock(name string) clock.Instant {
	b, err := os.ReadFile(name)
	if err != nil || len(b) != 8 {
		return testrun.UnknownTime
	}
	return clock.Instant(binary.NativeEndian.Uint64(b))
}
