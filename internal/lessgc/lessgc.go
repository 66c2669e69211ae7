// Package lessgc is the setting of the garbage collector for programs with many
// simulated runs.
//
// Not here: servers, which have more live data and share their machine (simrun serve).
package lessgc

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
)

const (
	most  = 400       // percent of the live data by which the heap may grow
	least = 25        // the same for very large heaps
	room  = 256 << 20 // bytes by which the heap may grow, between these percentages
)

// Set lets the heap grow to five times the live data before a garbage collection starts. A simulated
// run has only a few MB of live data but allocates all the time. This reduces the collector's share
// of the time from a third to a tenth. Long runs have hundreds of MB of live data: there the heap grows
// by 256 MB only. GOGC in the environment has priority.
func Set() {
	if os.Getenv("GOGC") == "" {
		useHugePages(room)
		debug.SetGCPercent(most)
		afterCollection(&marker{percent: most})
	}
}

// longRoom is room for each long run. Such a run has about 100 MB of live data.
const longRoom = 96 << 20

// longRuns is the argument of ForLongRuns.
var longRuns atomic.Int64

// ForLongRuns tells Set that the program has this many long runs at a time. For one or two runs the heap then grows
// by less.
func ForLongRuns(n int) { longRuns.Store(int64(n)) }

// marker is unreachable, so its finalizer runs after each collection.
type marker struct {
	percent int
	_       *byte // without a pointer it would share its memory with other tiny objects, which may stay reachable
}

func afterCollection(m *marker) { runtime.SetFinalizer(m, (*marker).adjust) }

// adjust sets the percentage for the live data that the last collection has found.
func (m *marker) adjust() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	if p := percentFor(live[0].Value.Uint64()); p != m.percent {
		m.percent = p
		debug.SetGCPercent(p)
	}
	afterCollection(m)
}

func percentFor(live uint64) int {
	by := uint64(room)
	if n := longRuns.Load(); n > 0 {
		by = min(by, uint64(n)*longRoom)
	}
	return int(min(most, max(least, by*100/max(live, 1))))
}
