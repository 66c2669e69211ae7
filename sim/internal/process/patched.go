//go:build detruntime

package process

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	_ "unsafe" // for go:linkname
)

// This file is for programs with the patched runtime. The functions are described in stock.go.

// CanKill is true.
const CanKill = true

// shuffle is the chance in 256 that the next goroutine to run is chosen at random instead of
// in order. Half of the choices find more interleavings than all or none.
const shuffle = 128

// Follow lets the bubble follow the seed.
func Follow(seed uint64) { detStart(seed, shuffle) }

// FollowInOrder lets the bubble follow the seed, except for the order of goroutines.
func FollowInOrder(seed uint64) { detStart(seed, 0) }

// UseNetwork gives the bubble a network.
func UseNetwork(n Network) { detUseNetwork(n) }

// Start runs f as a process.
func Start(id uint32, f func()) {
	former := detProcess(id)
	go f()
	detProcess(former)
}

// exits has the functions of OnExit by process.
var exits sync.Map

func init() {
	detOnExit(func(code int) {
		if f, ok := exits.Load(Current()); ok {
			f.(func(int))(code)
			Pause(Current(), true)
			select {}
		}
	})
}

// OnExit makes os.Exit call f.
func OnExit(id uint32, f func(code int)) { exits.Store(id, f) }

// Current returns the process of the caller.
func Current() uint32 {
	id := detProcess(0)
	detProcess(id)
	return id
}

// Kill ends a process.
func Kill(id uint32) (locks []string) {
	exits.Delete(id)
	terminations.Delete(id)
	detKill(id)
	fileLocks.release(id)
	files.release(id)
	return leftLocks(func(process uint32, global, awaited bool) bool { return process == id && (global || awaited) })
}

// AwaitedLocks names the locks of killed processes that are needed.
func AwaitedLocks() []string {
	return leftLocks(func(_ uint32, _, awaited bool) bool { return awaited })
}

// leftLocks names the locks of killed processes that want selects.
func leftLocks(want func(process uint32, global, awaited bool) bool) (names []string) {
	pcs := make([]uintptr, 16)
	for i := 0; ; i++ {
		n, process, global, awaited := detLeftLock(i, pcs)
		if process == 0 {
			return slices.Compact(names)
		}
		if want(process, global, awaited) {
			names = append(names, lockedAt(pcs[:n]))
		}
	}
}

// lockedAt names the function and the line that called Lock, or a function of package sync that
// uses a lock, such as Once.Do.
func lockedAt(pcs []uintptr) string {
	frames := runtime.CallersFrames(pcs)
	for {
		f, more := frames.Next()
		if !strings.HasPrefix(f.Function, "sync.") && !strings.HasPrefix(f.Function, "internal/sync.") && f.Function != "" {
			return fmt.Sprintf("%s (%s:%d)", f.Function, filepath.Base(f.File), f.Line)
		}
		if !more {
			return "a lock of package sync"
		}
	}
}

// HasOpenedFiles reports whether a process has done so.
func HasOpenedFiles() bool { return files.end.Load()+fileLocks.end.Load() > 0 }

// Pause pauses a process or lets it continue.
func Pause(id uint32, paused bool) { detPause(id, paused) }

// Uninterrupted keeps the polls of the caller from taking virtual time.
func Uninterrupted(on bool) { detExempt(on) }

//go:linkname detExempt runtime.detExempt
func detExempt(on bool)

//go:linkname detStart runtime.detStart
func detStart(seed uint64, random int32)

//go:linkname detUseNetwork runtime.detUseNetwork
func detUseNetwork(network any)

//go:linkname detProcess runtime.detProcess
func detProcess(id uint32) (former uint32)

//go:linkname detKill runtime.detKill
func detKill(id uint32) (ended, lost int)

//go:linkname detOnExit runtime.detOnExit
func detOnExit(f func(code int))

//go:linkname detPause runtime.detPause
func detPause(id uint32, paused bool)

//go:linkname detLeftLock runtime.detLeftLock
func detLeftLock(i int, pcs []uintptr) (n int, process uint32, global, awaited bool)
