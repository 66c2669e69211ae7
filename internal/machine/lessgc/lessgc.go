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
	"sync"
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
// by 256 MB only. GOGC in the environment has priority. Only the first call has an effect.
func Set() { set() }

var set = sync.OnceFunc(func() {
	if os.Getenv("GOGC") == "" {
		useHugePages(room)
		debug.SetGCPercent(most)
		afterCollection(&marker{percent: most})
	}
})

// usual is Go's default percentage.
const usual = 100

// borrowed counts the callers of Borrow, which share one marker.
var borrowed struct {
	sync.Mutex
	callers int
	ended   *bool // of that marker; nil if the program has a setting of its own
}

// Borrow is Set for a library, until it calls the result. It leaves a setting of the program as it is.
func Borrow() (restore func()) {
	borrowed.Lock()
	defer borrowed.Unlock()
	if borrowed.callers++; borrowed.callers == 1 && os.Getenv("GOGC") == "" && read("/gc/gogc:percent") == usual {
		borrowed.ended = new(false)
		(&marker{percent: usual, ended: borrowed.ended}).follow()
	}
	return func() {
		borrowed.Lock()
		defer borrowed.Unlock()
		if borrowed.callers--; borrowed.callers == 0 && borrowed.ended != nil {
			*borrowed.ended, borrowed.ended = true, nil
			debug.SetGCPercent(usual)
		}
	}
}

func read(metric string) uint64 {
	sample := []metrics.Sample{{Name: metric}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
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
	ended   *bool // nil after Set. Without a pointer, a marker would share its memory with other tiny objects, which may stay reachable
}

func afterCollection(m *marker) { runtime.SetFinalizer(m, (*marker).adjust) }

func (m *marker) adjust() {
	borrowed.Lock()
	defer borrowed.Unlock()
	if m.ended == nil || !*m.ended {
		m.follow()
	}
}

// follow sets the percentage for the live data that the last collection has found. A library never makes collections more frequent.
func (m *marker) follow() {
	p := percentFor(read("/gc/heap/live:bytes"))
	if m.ended != nil {
		p = max(p, usual)
	}
	if p != m.percent {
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
