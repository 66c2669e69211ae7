package service

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Failure is what a failed run tells about its causes.
type Failure struct {
	Schedule Schedule // the rounds that had begun
	Round    int      // in which its record was sent, from 1; 0 is before the faults
	Suspects []Place  // the faults that its report names
}

// Place is a fault of a schedule: its round, from 1, and its index there.
type Place struct{ Round, Index int }

// Runner runs a candidate. It returns how many rounds have begun, and whether the run fails in the same way. It keeps the budget:
// once that is spent, no candidate fails.
type Runner func(candidate Schedule) (rounds int, fails bool)

// shrinker looks for fewer faults with which a run fails in the same way. Each run costs seconds, so it tries the likely
// candidates first: a single fault of the round in which the record was sent, as the only round of a run.
type shrinker struct {
	run   Runner
	best  Schedule
	tried map[string]bool
}

// Shrink returns the smallest failing schedule that it finds.
func Shrink(f Failure, run Runner) Schedule {
	s := &shrinker{run: run, best: f.Schedule, tried: map[string]bool{}}
	s.try(atUsualSize(s.best)) // the further runs are cheaper then
	if len(f.Schedule) > 1 {
		found := s.try(f.likely())
		if !found {
			s.repeat(withoutOneRound)
		}
	}
	if len(s.best) == 1 && xslices.Count(s.best[0], DelaysLine) > 1 {
		s.try(withOneLongDelay(s.best[0]))
	}
	s.repeat(withFewerOfMany)
	if len(s.best) == 1 {
		s.thin()
	}
	s.try(atUsualSize(s.best))
	s.repeat(withoutOneFault)
	if len(s.best) == 1 {
		s.simplify()
	}
	return s.best
}

// thin tries once to remove each fault of a dense round, two at a time at first. Most of them do not matter, and a new beginning after
// each success would try the others again and again.
func (s *shrinker) thin() {
	const few, many = 3, 6
	for _, pass := range []struct{ step, above int }{{2, many}, {1, few}} {
		if len(s.best[0]) <= pass.above {
			continue
		}
		for i := 0; i+pass.step <= len(s.best[0]); {
			removed := s.try([]Schedule{{slices.Concat(s.best[0][:i], s.best[0][i+pass.step:])}})
			if !removed {
				i += pass.step
			}
		}
	}
}

// simplify looks for milder actions and fewer targets, such as a kill in place of a power failure. Other times and durations
// would cost runs, and tell nothing about the mistake.
func (s *shrinker) simplify() {
	const mostCandidates = 200
	alike := func(a, b faults.Fault) bool {
		return a.At == b.At && a.For == b.For && (!IsRollout(b) || slices.Equal(a.Left, b.Left))
	}
	faults.Shrink(faults.Schedule(s.best[0]), mostCandidates, func(c faults.Schedule) bool {
		if !slices.EqualFunc(Round(c), s.best[0], alike) {
			return false
		}
		return s.try([]Schedule{{Round(c)}})
	})
}

// repeat applies a reduction as long as it finds a smaller schedule.
func (s *shrinker) repeat(smaller func(Schedule) []Schedule) {
	for again := true; again; {
		again = s.try(smaller(s.best))
	}
}

// try keeps the first candidate that fails in the same way, and reports whether there is one.
func (s *shrinker) try(candidates []Schedule) bool {
	s.tried[s.best.String()] = true
	for _, c := range candidates {
		if s.tried[c.String()] {
			continue
		}
		s.tried[c.String()] = true
		if rounds, fails := s.run(c); fails {
			s.best = c[:max(rounds, 1)]
			return true
		}
	}
	return false
}

// shifts move a round against the records and the timers of the programs. Earlier rounds have done that in the failed run.
var shifts = []clock.Duration{0, 370 * clock.Millisecond, 1130 * clock.Millisecond}

// atUsualSize returns a round of the wide cluster for the usual one, with two timings, because the clusters start at another pace.
func atUsualSize(s Schedule) []Schedule {
	if len(s) != 1 || !s.Shape().IsWide() {
		return nil
	}
	return xslices.Map(shifts[:2], func(by clock.Duration) Schedule { return Schedule{s[0].WithoutShape().Shifted(by)} })
}

// likely returns schedules with one round.
func (f Failure) likely() (candidates []Schedule) {
	last := len(f.Schedule)
	rounds := slices.Compact([]int{max(f.Round, 1), last})
	for _, p := range f.Suspects {
		rounds = xslices.AppendNew(rounds, p.Round)
	}
	for _, shift := range shifts {
		for _, n := range rounds {
			round := f.Schedule[n-1].Shifted(shift)
			var named Round
			for _, p := range f.Suspects {
				if p.Round == n {
					named = append(named, round[p.Index])
				}
			}
			slices.SortStableFunc(named, func(a, b faults.Fault) int { return cmp.Compare(b.At, a.At) })
			for _, x := range named {
				candidates = append(candidates, Schedule{{x}})
			}
			candidates = append(candidates, Schedule{round})
		}
	}
	if from := max(f.Round-1, 1); from > 1 || from < last {
		candidates = append(candidates, f.Schedule[from-1:])
	}
	return candidates
}

// withOneLongDelay returns schedules that delay only one of the lines of a round, and for longer. A short delay shows a race only by
// luck, which changes with each other delay.
func withOneLongDelay(r Round) (candidates []Schedule) {
	const most, delay = 8, 3 * clock.Second
	lines, others := xslices.Filter(r, DelaysLine), slices.DeleteFunc(slices.Clone(r), DelaysLine)
	for k := range min(len(lines), most) {
		f := lines[k*len(lines)/min(len(lines), most)]
		f.At, f.For = lines[0].At, max(f.For, delay)
		candidates = append(candidates, Schedule{append(slices.Clone(others), f).sorted()})
	}
	return candidates
}

// withoutOneRound returns the schedules that lack the first half of the rounds, or one round.
func withoutOneRound(s Schedule) (candidates []Schedule) {
	if len(s) > 2 {
		candidates = append(candidates, s[len(s)/2:])
	}
	for i := range len(s) - 1 {
		candidates = append(candidates, slices.Concat(s[:i], s[i+1:]))
	}
	return candidates
}

// withoutOneFault keeps a round that becomes empty: the failure may need its records, but no fault at all.
func withoutOneFault(s Schedule) (candidates []Schedule) {
	for n, r := range s {
		for i := range r {
			candidates = append(candidates, slices.Concat(s[:n], Schedule{slices.Concat(r[:i], r[i+1:])}, s[n+1:]))
		}
	}
	return candidates
}

// withFewerOfMany returns the schedules with one half of the varied records, refusals or delayed lines of a round, and then those without a
// quarter. A round has dozens of them, and mostly one matters.
func withFewerOfMany(s Schedule) (candidates []Schedule) {
	isOneOfMany := func(f faults.Fault) bool {
		return f.Action == VariedRecord || DelaysLine(f) || f.RefusesClient() || plan.RefusesCalls(f)
	}
	for n, r := range s {
		count := xslices.Count(r, isOneOfMany)
		for _, parts := range []int{2, 4} {
			for part := parts - 1; part >= 0 && count > parts; part-- {
				var kept Round
				k := 0
				for _, f := range r {
					if !isOneOfMany(f) || k*parts/count != part {
						kept = append(kept, f)
					}
					if isOneOfMany(f) {
						k++
					}
				}
				candidates = append(candidates, slices.Concat(s[:n], Schedule{kept}, s[n+1:]))
			}
		}
	}
	return candidates
}
