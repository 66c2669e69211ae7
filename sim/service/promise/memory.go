package promise

import (
	"slices"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
)

// WithinMemory is the name of the check that a machine with a memory limit bounds what it keeps of a burst of large records. Any
// other kill at the limit is only a crash.
const WithinMemory = "within-memory"

// KilledByBacklog describes the first kill of a machine at its limit after such a burst. It returns nil if there is none.
func KilledByBacklog(kills []Crash, all Faults) *Failure {
	var begun time.Duration
	for _, event := range []faults.Action{service.Burst, service.LargeRecords} {
		i := slices.IndexFunc(all, func(f Fault) bool { return f.Action() == event })
		if i < 0 {
			return nil
		}
		begun = max(begun, time.Duration(all[i].At))
	}
	kills = xslices.Filter(kills, func(c Crash) bool { return c.At >= begun })
	if len(kills) == 0 {
		return nil
	}
	machine := kills[0].Machine
	return failureOf(machine, OutOfMemory, WithinMemory, machine+" was killed at its memory limit after a burst of large records", causes.OfOutOfMemory(kills, all, begun-ledger.Lingering))
}
