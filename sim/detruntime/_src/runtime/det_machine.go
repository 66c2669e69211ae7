package runtime

import (
	"internal/runtime/atomic"
	_ "unsafe" // for go:linkname
)

// detProcessors is the number of processors that a bubble sees.
const detProcessors = 4

// detEarly is the state of the random numbers that a process for one run uses before its bubble
// exists. Zero means that it is not known yet whether it is such a process.
var detEarly atomic.Uint64

const detNotEarly = ^uint64(0)

// detOneRun reports whether this process exists for one run only. Package sim/simtest starts such
// processes, with this variable. Then package variables must not differ between processes either.
func detOneRun() bool {
	if detEarly.Load() == 0 {
		state := detNotEarly
		if gogetenv("SIM_RUN_DIR") != "" {
			state = 1
		}
		detEarly.CompareAndSwap(0, state)
	}
	return detEarly.Load() != detNotEarly
}

// detHidden reports whether the caller must not see the machine on which it runs.
//
//go:linkname detHidden
func detHidden() bool { return detOn() || detOneRun() }

// detRealProcessors returns what runtime.GOMAXPROCS hides. The caller has pinned its processor.
//
//go:linkname detRealProcessors
func detRealProcessors() int { return int(gomaxprocs) }
