package simtest

import (
	"slices"
	"time"

	"trial/internal/xslices"
	"trial/sim/simtest/internal/memory"
)

// A buffer, a cache and a log all have the id of a record. So a control run erases it there at the end of the process, as a real crash
// would. The service needs that memory if the record then gets no effect.

// trySuspects returns the survivors of one process without their harmless holders, or else one survivor with the holder that it needs.
// They stay as they are if all control runs break.
func (r *runner) trySuspects(a attempt, list []survivor) []survivor {
	suspects := slices.Concat(xslices.Map(list, survivor.Suspects)...)
	if len(suspects) == 0 {
		return list
	}
	after := r.erase(a, list, erasure{Holders: suspects, Restore: theirVariables})
	if after == nil {
		after = r.erase(a, list, erasure{Holders: suspects, Restore: noVariables})
	}
	if after == nil || slices.ContainsFunc(after, survivor.IsLost) { // another variable may keep a restart from reading its store
		fresh := r.erase(a, list, erasure{Holders: suspects, Restore: ownVariables})
		if after == nil || fresh != nil && !slices.ContainsFunc(fresh, survivor.IsLost) {
			after = fresh
		}
	}
	for i, s := range after {
		if s.IsLost() {
			s.Needs = r.neededOf(a, list[i], s.Erased())
			return []survivor{s}
		}
		list[i].AtKill = xslices.Filter(s.AtKill, func(h memory.Holder) bool { return !slices.Contains(s.Erased(), h) })
	}
	return list
}

// neededOf chooses the holder that a report names.
func (r *runner) neededOf(a attempt, s survivor, holders []memory.Holder) *memory.Holder {
	for _, h := range holders[1:] {
		after := r.erase(a, []survivor{s}, erasure{Holders: []memory.Holder{h}, Restore: theirVariables})
		if slices.ContainsFunc(after, survivor.IsLost) {
			return &h
		}
	}
	return &holders[0]
}

// erase makes a control run. It returns nil if that crashes, or fails before an effect is due.
func (r *runner) erase(a attempt, list []survivor, e erasure) []survivor {
	a.Probe = &probeOrder{Erasure: &e, Survivors: xslices.Map(list, func(s survivor) survivor {
		s.Left = s.AtKill
		return s
	})}
	o := r.Repeat(a, "")
	isEarly := func(s survivor) bool { return !s.Reached && o.Key() != "" && time.Duration(o.Fails[0].At) <= s.Done }
	if slices.ContainsFunc(o.Examined, isEarly) {
		return nil
	}
	return o.Examined
}
