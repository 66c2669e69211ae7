package driver

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/simtest/internal/memory"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testrun"
)

// A buffer, a cache and a log all have the id of a record. So a control run erases it there at the end of the process, as a real crash
// would. The service needs that memory if the record then gets no effect.

// trySuspects returns the survivors of one process without their harmless holders, or else one survivor with the holder that it needs.
// They stay as they are if all control runs break.
func (r *Runner) trySuspects(a testrun.Attempt, list []sharedmem.Survivor) []sharedmem.Survivor {
	suspects := slices.Concat(xslices.Map(list, sharedmem.Survivor.Suspects)...)
	if len(suspects) == 0 {
		return list
	}
	after := r.erase(a, list, sharedmem.Erasure{Holders: suspects, Restore: sharedmem.TheirVariables})
	if after == nil {
		after = r.erase(a, list, sharedmem.Erasure{Holders: suspects, Restore: sharedmem.NoVariables})
	}
	if after == nil || slices.ContainsFunc(after, sharedmem.Survivor.IsLost) { // another variable may keep a restart from reading its store
		fresh := r.erase(a, list, sharedmem.Erasure{Holders: suspects, Restore: sharedmem.OwnVariables})
		if after == nil || fresh != nil && !slices.ContainsFunc(fresh, sharedmem.Survivor.IsLost) {
			after = fresh
		}
	}
	for i, s := range after {
		if s.IsLost() {
			s.Needs = r.neededOf(a, list[i], s.Erased())
			return []sharedmem.Survivor{s}
		}
		list[i].AtKill = xslices.Filter(s.AtKill, func(h memory.Holder) bool { return !slices.Contains(s.Erased(), h) })
	}
	return list
}

// neededOf chooses the holder that a report names.
func (r *Runner) neededOf(a testrun.Attempt, s sharedmem.Survivor, holders []memory.Holder) *memory.Holder {
	for _, h := range holders[1:] {
		after := r.erase(a, []sharedmem.Survivor{s}, sharedmem.Erasure{Holders: []memory.Holder{h}, Restore: sharedmem.TheirVariables})
		if slices.ContainsFunc(after, sharedmem.Survivor.IsLost) {
			return &h
		}
	}
	return &holders[0]
}

// erase makes a control run. It returns nil if that crashes, or fails before an effect is due.
func (r *Runner) erase(a testrun.Attempt, list []sharedmem.Survivor, e sharedmem.Erasure) []sharedmem.Survivor {
	a.Probe = &sharedmem.Order{Erasure: &e, Survivors: xslices.Map(list, func(s sharedmem.Survivor) sharedmem.Survivor {
		s.Left = s.AtKill
		return s
	})}
	o := r.Repeat(a, "")
	isEarly := func(s sharedmem.Survivor) bool {
		return !s.Reached && o.Key() != "" && time.Duration(o.Fails[0].At) <= s.Done
	}
	if slices.ContainsFunc(o.Examined, isEarly) {
		return nil
	}
	return o.Examined
}
