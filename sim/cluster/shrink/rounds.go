package shrink

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// nearRounds is the number of rounds that are tried alone.
const nearRounds = 4

// cheapen first tries what makes the later runs on a described engine short. Its search may end after a few of them.
func (s *shrinker) cheapen() {
	if !s.oneRound() {
		s.shorten(2 * clock.Second)
		s.shorten(lossWithin)
		s.dropEarlyRounds()
	}
	s.faultsWithin(2 * len(s.best.Faults))
	s.time()
	for n := len(s.best.Clients) / 2; n > 1; n /= 2 {
		for end := len(s.best.Clients); end >= n; end -= n {
			s.edit(func(p *plan.Plan) { p.Clients = slices.Delete(p.Clients, end-n, end) })
		}
	}
	s.clients()
}

// roundAt returns the round of faults at a time, from 0 on.
func roundAt(at clock.Instant) int { return max(scenario.RoundsIn(clock.Duration(at)+1)-1, 0) }

// oneRound tries a plan of one round, with the faults of each round near the violation.
func (s *shrinker) oneRound() bool {
	whole, at := s.best, s.result.Violations[0].At
	if whole.For <= scenario.Rounds(1) {
		return false
	}
	short := whole.Clone()
	endFaultsAt(&short, scenario.Rounds(1))
	short.Faults = nil
	if s.result.Violations[0].Rule == "V17" { // it needs the minority, and mostly nothing else
		return s.try(short)
	}
	short.Minority = plan.Minority{}
	if len(whole.Faults) == 0 {
		return s.try(short)
	}
	rounds := xslices.Union(xslices.Map(whole.Faults, func(f faults.Fault) int { return roundAt(f.At) }))
	distance := func(round int) int { return max(round-roundAt(at), roundAt(at)-round) } // a lost record is older than its fault
	slices.SortStableFunc(rounds, func(a, b int) int { return distance(a) - distance(b) })
	for _, round := range rounds[:min(len(rounds), nearRounds)] {
		p := short.Clone()
		p.Faults = xslices.Filter(whole.Faults, func(f faults.Fault) bool { return roundAt(f.At) == round })
		for i := range p.Faults {
			p.Faults[i].At = p.Faults[i].At.Add(scenario.Rounds(0) - scenario.Rounds(round))
		}
		if s.try(p) {
			return true
		}
	}
	return false
}

// dropEarlyRounds tries the plan without the faults long before its violation.
func (s *shrinker) dropEarlyRounds() {
	first := roundAt(min(s.result.Violations[0].At, clock.Instant(s.best.For))) - 1
	s.edit(func(p *plan.Plan) {
		p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool { return roundAt(f.At) < first })
	})
}
