package lessgc

import (
	"os"
	"runtime"
	"runtime/debug"
)

// oneRunRoom is what most runs of simtest.Live allocate.
const oneRunRoom = 64 << 20

// Such a run is a process of a fraction of a second, and much of that would go to page faults. So its heap begins with huge pages.
// This is an init function, because those of later packages allocate, too. Package simtest sets the variable.
func init() {
	if os.Getenv("SIM_RUN_DIR") == "" || os.Getenv("GOGC") != "" {
		return
	}
	debug.SetGCPercent(-1)
	useHugePages(oneRunRoom)
	debug.SetGCPercent(100 * oneRunRoom / (4 << 20)) // Go's least heap is this percentage of 4 MB
	runtime.SetFinalizer(new(marker), func(*marker) { debug.SetGCPercent(most) })
}
