package traceback

import (
	"context"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync"
	"unsafe"
)

// This file tells which goroutine is calling, in a few nanoseconds. Current takes too long for each call of a simulated service.

// words is the start of the runtime's struct g.
type words [64]uintptr

// Self distinguishes the calling goroutine from all others that have not ended.
func Self() uintptr {
	if g := current(); g != nil {
		return uintptr(unsafe.Pointer(g))
	}
	return uintptr(Current().ID)
}

// Locked reports whether the calling goroutine is locked to its OS thread.
func Locked() bool {
	if i := lockedField(); i > 0 {
		return current()[i] != 0
	}
	return strings.Contains(Current().State, "locked to thread")
}

// lockedField finds g.lockedm, which equals g.m while the goroutine is locked. It is 0 if the layout is unknown.
var lockedField = sync.OnceValue(func() int {
	const m = 6
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	for g, i := current(), m+1; g != nil && i < len(g); i++ {
		if g[i] == g[m] {
			return i
		}
	}
	return 0
})

// Family identifies a goroutine together with all that it starts. It is nil for a goroutine without pprof labels.
type Family unsafe.Pointer

// NewFamily replaces the pprof labels of the calling goroutine. Go prints them in a crash.
func NewFamily(labels ...string) Family {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels(labels...)))
	return CurrentFamily()
}

// CurrentFamily returns the family of the calling goroutine.
func CurrentFamily() Family { return Family(labels()) }

//go:linkname labels runtime/pprof.runtime_getProfLabel
func labels() unsafe.Pointer
