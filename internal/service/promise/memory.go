package promise

import (
	"slices"
	"time"

	"trial/faults"
	"trial/internal/phrase"
	"trial/internal/service"
	"trial/internal/xslices"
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
	first := kills[0]
	var s recordStory
	for _, f := range all {
		at := time.Duration(f.At)
		switch {
		case at < begun-lingering || at > first.At:
		case service.IsEvent(faults.Fault{Action: f.Action()}):
			s.tell(at, f.data(EvWorkload, ""), "%s", f.Sentence())
		default:
			s.tell(at, f.data(EvFault, ""), "%s", faultLabel+f.Sentence())
		}
	}
	s.exited(first)
	if n := len(kills) - 1; n > 0 {
		s.tell(kills[n].At, repeats(n, EvExited), "it had been killed there %s", phrase.Count(n, "more time"))
	}
	return s.failureOf(first.Machine, OutOfMemory, WithinMemory, first.Machine+" was killed at its memory limit after a burst of large records")
}
