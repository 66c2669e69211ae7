//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"encoding/binary"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The parts of Linux's ABI that the guests need, and that package unix lacks.
const (
	pageSize           = 4096
	cwdFD              = 1<<64 + unix.AT_FDCWD
	fionread, fioasync = 0x541b, 0x5452
	saRestart          = 0x1000_0000
	semaphoreUndo      = 0x1000
	robustHeadSize     = 24

	futexOpWait, futexOpWake, futexOpLock, futexOpUnlock = 0, 1, 6, 7
	futexWaiters, futexOwnerDied, futexOwner             = 1 << 31, 1 << 30, 1<<30 - 1
)

type siginfo struct {
	_, _, code, _, _, _ int32
	value               uint64
	_                   [96]byte
}

var le = binary.LittleEndian

func words(v ...uint64) (b []byte) {
	for _, w := range v {
		b = le.AppendUint64(b, w)
	}
	return b
}

func bytesOf[T any](v *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v)) }
