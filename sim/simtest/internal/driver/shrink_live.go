package driver

import (
	"cmp"
	"slices"
	"strconv"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
)

// choice is a fault of the plan, or one of the function.
type choice struct {
	fault faults.Fault
	own   int // number of a fault of the function; 0 for a fault of the plan
	rank  int // low for faults that are likely to matter
}

// fewChoices is the number of faults that are tried alone.
const fewChoices = 16

// few tries single faults, and those that the failure itself names. To remove faults step by step takes many
// more runs: with real goroutines, each removed fault changes the times of all that happens later. So most
// candidates pass, although the failure needs only one of the faults.
func (s *shrinker) few(o *testrun.Outcome) {
	all := s.choices(o)
	if len(all) == 0 || s.try(s.only()) || len(all) == 1 {
		return
	}
	named := slices.IndexFunc(all, func(c choice) bool { return c.rank > 0 })
	if named < 0 {
		named = len(all)
	}
	if named > 1 && s.try(s.only(all[:named]...)) {
		return
	}
	alone := slices.Concat(all[:named], s.aimed(all), all[named:min(len(all), named+fewChoices)])
	for _, c := range alone {
		if s.try(s.only(c)) {
			return
		}
	}
}

// aims is the number of faults that are moved to other times.
const aims = 24

// aimedMoments are those at which the end of a machine shows most: what a service has done and what brokers know differ then.
var aimedMoments = []faults.RequestFault{
	{When: faults.After, Kind: faults.CommitRequest}, {When: faults.Before, Kind: faults.CommitRequest},
	{When: faults.Before, Kind: faults.SendRequest}, {When: faults.After, Kind: faults.SendRequest},
}

// aimed lets faults that end or pause machines of services begin with such moments, at times all over the plan.
func (s *shrinker) aimed(all []choice) (out []choice) {
	longest := map[faults.Action]faults.Fault{}
	for _, c := range all {
		if f := c.fault; c.own == 0 && (longest[f.Action].Action == "" || longest[f.Action].For < f.For) {
			longest[f.Action] = f
		}
	}
	for i := range aims {
		turn := 1 + i/len(aimedMoments)
		at := clock.Instant(clock.Ms(int64(spread(turn) * float64(s.best.Plan.For.Ms()))))
		for _, action := range []faults.Action{faults.Kill, faults.Pause, faults.Stop} {
			if f, happened := longest[action]; happened && len(out) < aims {
				machine := faults.Target{Node: faults.Service, Of: strconv.Itoa(turn)}
				out = append(out, choice{fault: faults.Fault{At: at, Action: action, Left: []faults.Target{machine}, For: f.For, Request: aimedMoments[i%len(aimedMoments)]}})
			}
		}
	}
	return out
}

// spread returns 1/2, 1/4, 3/4, 1/8, 5/8 and so on (van der Corput).
func spread(i int) (x float64) {
	for step := 0.5; i > 0; i, step = i/2, step/2 {
		x += step * float64(i%2)
	}
	return x
}

// choices returns the faults that happened in a run, the most likely causes first.
func (s *shrinker) choices(o *testrun.Outcome) (all []choice) {
	rank := func(e promise.Fault) int {
		onService := slices.ContainsFunc(slices.Concat(e.Spec.Left, e.Spec.Right), func(t faults.Target) bool {
			hasCopies := func(z testrun.Size) bool { return z.What == testrun.CopiesKey+" "+promise.ServiceOf(t.Node) }
			return t.Node == faults.Service || slices.ContainsFunc(o.Script.Sizes, hasCopies)
		})
		down := catalog.Of(e.Action()).Target == catalog.Process
		switch {
		case slices.ContainsFunc(o.Script.Suspects, func(f promise.Fault) bool { return f.String() == e.String() }):
			return 0
		case onService && down:
			return 1
		case onService || down:
			return 2
		}
		return 3
	}
	for _, f := range s.best.Plan.Faults {
		missed := f
		missed.Request.Missed = true
		texts := []string{f.String(), missed.String()}
		if i := slices.IndexFunc(o.Script.Story, func(e promise.Fault) bool { return e.Own == 0 && slices.Contains(texts, e.Spec.String()) }); i >= 0 {
			all = append(all, choice{fault: f, rank: rank(o.Script.Story[i])})
		}
	}
	for _, e := range o.Script.Story {
		if e.Own > 0 && s.own > 0 {
			all = append(all, choice{own: e.Own, rank: rank(e)})
		}
	}
	slices.SortStableFunc(all, func(a, b choice) int { return cmp.Compare(a.rank, b.rank) })
	return all
}

// only returns the attempt with only these faults.
func (s *shrinker) only(keep ...choice) testrun.Attempt {
	a := s.best
	a.Plan = s.best.Plan.Clone()
	a.Plan.Faults, a.Skip = nil, nil
	for i := range s.own {
		if !slices.ContainsFunc(keep, func(c choice) bool { return c.own == i+1 }) {
			a.Skip = append(a.Skip, i+1)
		}
	}
	for _, c := range keep {
		if c.own == 0 {
			a.Plan.Faults = append(a.Plan.Faults, c.fault)
		}
	}
	a.Plan.Faults = a.Plan.Faults.Sorted()
	return a
}

// situation removes and simplifies the faults of a situation.
func (s *shrinker) situation() {
	if len(s.best.Round) > 0 {
		s.Rounds(s.candidate(s.best))
		s.takeRound()
	}
}
