//go:build !detruntime

package process

import (
	"context"
	"runtime/pprof"
	"strconv"
	"sync"
	"sync/atomic"
	"unsafe"
)

// CanKill reports whether this program can kill and pause goroutines, and whether a seed gives the same run
// in every process.
const CanKill = false

// Follow lets the bubble of the calling goroutine follow the seed. It must be the first call in
// the bubble.
func Follow(seed uint64) {}

// FollowInOrder is Follow, but goroutines always run in the order in which they became ready.
func FollowInOrder(seed uint64) {}

// UseNetwork makes the packages net and net/http use n for the goroutines of the caller's bubble, which must follow a
// seed. With Go's own runtime they use real sockets, unless RedirectDials was called.
func UseNetwork(n Network) { network.Store(&n) }

var network atomic.Pointer[Network]

// Start runs f in a new goroutine. This goroutine and all that it starts are the process with the
// given id. An id is used only once. Zero is the id of the bubble's first goroutine.
func Start(id uint32, f func()) {
	go func() {
		pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("process", strconv.Itoa(int(id)))))
		ids.Store(labels(), id)
		f()
	}()
}

// ids has the processes by their labels for the profiler, which are all that a goroutine inherits in Go's own runtime.
var ids sync.Map

//go:linkname labels runtime/pprof.runtime_getProfLabel
func labels() unsafe.Pointer

// OnExit makes os.Exit call f if a goroutine of the process calls it. f must arrange that the process is killed, and
// must not wait. The process does nothing more after that. With Go's own runtime, os.Exit ends the program.
func OnExit(id uint32, f func(code int)) {}

// Current returns the id of the calling goroutine's process. It is zero outside of processes. With Go's own runtime it is also zero in
// the function of time.AfterFunc, and after pprof.Do.
func Current() uint32 {
	known, _ := ids.Load(labels())
	id, _ := known.(uint32)
	return id
}

// Kill ends all goroutines and timers of a process at this instant, without their deferred
// functions. It closes the files, pipes and sockets that the process has opened, and releases its file locks.
// The caller must belong to another process. The result names the locks of package sync that stay
// locked and that others may need: locks in global variables, and those for which a goroutine waits
// now. See AwaitedLocks for the others.
func Kill(id uint32) (locks []string) { return nil }

// AwaitedLocks names the locks of killed processes for which goroutines wait now. They wait
// forever.
func AwaitedLocks() []string { return nil }

// Terminate sends SIGTERM to the channels that a process has given to signal.Notify. If it has none yet, its first one gets the signal.
func Terminate(id uint32) {}

// HasOpenedFiles reports whether any process has opened a file, a pipe or a real socket, or has locked a file.
func HasOpenedFiles() bool { return false }

// Pause stops the goroutines and timers of a process, or lets them continue, as SIGSTOP and SIGCONT do. Time
// goes on for the others. When the process continues, its expired timers fire.
func Pause(id uint32, paused bool) {}

// Uninterrupted sets whether the calling goroutine runs until it waits. Other goroutines sleep for a moment when they
// have polled the clock, channels or contexts thousands of times at one instant, so that virtual time passes.
func Uninterrupted(on bool) {}
