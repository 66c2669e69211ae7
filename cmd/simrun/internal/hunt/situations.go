package hunt

import (
	"slices"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/situation"
)

// Isolate returns a plan with fewer situations that still fails, and the number of runs. It tries halves, and moves no fault. The
// early half comes first: its run is equal to the failing one as far as it goes, and is short.
func Isolate(p plan.Plan, list []situation.Situation, budget int, fails func(plan.Plan) bool) (plan.Plan, int) {
	used := 0
	try := func(part []situation.Situation) bool {
		if len(part) == 0 || len(part) == len(list) || used == budget {
			return false
		}
		used++
		smaller, end := p.Clone(), clock.Instant(0)
		for _, s := range part {
			end = max(end, s.Until)
		}
		smaller.Faults, smaller.For = situation.Schedule(part), min(p.For, clock.Duration(end))
		failed := fails(smaller)
		if failed {
			p, list = smaller, part
		}
		return failed
	}
	ofNodes := slices.DeleteFunc(slices.Clone(list), situation.Situation.OfClient)
	ofClients := slices.DeleteFunc(slices.Clone(list), func(s situation.Situation) bool { return !s.OfClient() })
	_ = try(ofNodes) || try(ofClients)
	for smaller := true; smaller; {
		half := len(list) / 2
		smaller = try(list[:half]) || try(list[half:])
	}
	return p, used
}
