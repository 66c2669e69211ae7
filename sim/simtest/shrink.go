package simtest

import (
	"fmt"
	"math"
	"slices"

	"trial/faults"
	"trial/internal/service"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// shrinking says how a reported attempt was shrunk.
type shrinking struct {
	runs int    // -1 if it was not shrunk
	note string // why the search has ended early, as a line of the report
}

// shrinkFirst replaces the input of a failed run by a shrunk one, if its failure is the first of the test that can be shrunk.
func (x *executor) shrinkFirst(in *input, found *search.Outcome) shrinking {
	if in.final || x.cfg.ShrinkRuns <= 0 || ranOf(found).endsTest() {
		return shrinking{}
	}
	if x.shrunk || !x.repeats() {
		return shrinking{runs: -1}
	}
	x.shrunk = true
	small, how := x.shrink(found)
	in.attempt = small
	return how
}

// shrink looks for fewer and milder faults with which the run shows the same mistake. It
// changes the faults of the plan and those of the function; for Live also the order of
// goroutines and the sizes that the function chose. The result does not depend on the machine.
func (x *executor) shrink(found *search.Outcome) (attempt, shrinking) {
	run := ranOf(found)
	quick := run.in.attempt
	quick.hasty, quick.screened = run.WaitedInVain, !x.cfg.testsBrokers() && !run.BreaksRule && len(run.Weaknesses) == 0
	small, how := x.shrinkFrom(found, quick)
	small.hasty, small.screened = false, false
	if !quick.hasty && !quick.screened || how.runs <= 0 {
		return small, how
	}
	if confirmed := x.repeat(small, found.Key); confirmed.key() == found.Key {
		return small, how
	}
	return x.shrinkFrom(found, run.in.attempt) // with those faults the record is only late, or a rule explains its fate
}

func (x *executor) shrinkFrom(found *search.Outcome, start attempt) (attempt, shrinking) {
	run := ranOf(found)
	s := &shrinker{r: x.runner, found: found, own: run.script.count, best: start}
	var how shrinking
	var progress shrinkProgress
	progress.begin()
	reduce := func(limit search.Cost, passes func()) {
		from := s.best
		x.search.Reduce(x.ctx, found, limit, func(k *search.Shrinker) {
			s.Shrinker, s.best = k, from
			passes()
			progress.tell(x.name, how.runs+k.Used.Runs, len(s.best.plan.Faults)+len(s.best.round)+s.own-len(s.best.skip))
		})
	}
	unlimited := search.Cost{Runs: math.MaxInt, Virtual: math.MaxInt64}
	minimize := func() {
		if x.cfg.minimizes && !s.Interrupted {
			reduce(unlimited, func() { s.singles(); s.unroll() })
			how.runs += s.Used.Runs
		}
	}
	// Without some faults a record has the fewest copies at another time, so each candidate gets its own power failure.
	aims := run.Durability.Lost && s.best.plan.Mode == plan.Lossless
	s.best.aims = aims
	reduce(search.Cost{Runs: x.cfg.ShrinkRuns, Virtual: x.cfg.ShrinkTime}, func() { s.passes(&run.outcome) })
	how = shrinking{s.Used.Runs, s.limitNote()}
	minimize()
	if aims && !s.Interrupted {
		s.best = ranOf(x.Run(x.ctx, s.candidate(s.best))).in.attempt
		s.best.aims, s.Interrupted = false, x.ctx.Err() != nil
		minimize()
	}
	small := s.best
	if !x.cfg.realBrokers() && !s.Interrupted { // the runs of real brokers take too long for this
		s.best.aims = aims
		reduce(unlimited, func() { small.needs = s.needs() })
	}
	if s.Interrupted {
		return run.in.attempt, shrinking{-1, "note:   go test's -timeout interrupted shrinking\n"}
	}
	return small, how
}

// limitNote returns the line for a limit of the Config that has ended the shrinking, or "".
func (s *shrinker) limitNote() string {
	const reached = "note:   shrinking stopped at its limit of %v; fewer faults may fail, too\n"
	switch {
	case !s.Reached || s.r.cfg.minimizes:
		return ""
	case s.Used.Runs >= s.Limit.Runs:
		return fmt.Sprintf(reached, count(s.Limit.Runs, "run")+" (Config.ShrinkRuns)")
	}
	return fmt.Sprintf(reached, s.Limit.Virtual.String()+" of virtual time (Config.ShrinkTime)")
}

// shrinker has the passes for the inputs that only a Go test has.
type shrinker struct {
	*search.Shrinker
	r     *runner
	found *search.Outcome
	own   int // number of faults of the function
	best  attempt
}

func (s *shrinker) passes(o *outcome) {
	if s.r.live {
		s.order()
		s.situation()
		s.few(o)
		if len(s.best.plan.Faults) <= 1 {
			s.smaller(o.script.sizes)
		}
	}
	if !s.r.live {
		s.situation()
		s.clients(o)
	}
	s.called()
	s.drawn()
	s.called()
	if s.r.live {
		s.smaller(o.script.sizes)
	}
}

// try reports whether an attempt shows the same mistake, and keeps it in this case.
func (s *shrinker) try(a attempt) bool {
	fails := !s.IsOver() && a.plan.Validate() == nil && s.Try(s.candidate(a))
	if fails {
		s.best = a
		s.takeRound()
	}
	return fails
}

// takeRound takes that of the best candidate, whose sudden kill was derived again.
func (s *shrinker) takeRound() {
	if s.Best != nil && len(s.Best.Schedule) > 0 {
		s.best.round, s.best.window = s.Best.Schedule[0], s.Best.Window
	}
}

// candidate keeps the situation of the failure, because its name decides which other mistakes are accepted.
func (s *shrinker) candidate(a attempt) search.Attempt {
	c := input{attempt: a, want: s.found.Key}.planned()
	c.Situation = s.found.Situation
	return c
}

// clients removes the faults of services from a run of Run without any. Otherwise it tries them without those of the brokers.
func (s *shrinker) clients(o *outcome) {
	if o.Machines == 0 {
		s.best.plan, _ = splitFaults(s.best.plan)
		return
	}
	all := s.choices(o)
	for i := range all {
		all[i].fault = service.Among(all[i].fault, o.Machines)
	}
	ofClients := xslices.Filter(all, func(c choice) bool { return c.own > 0 || service.HitsService(c.fault) })
	for _, keep := range append(slices.Collect(slices.Chunk(ofClients, 1)), ofClients, all) {
		fails := s.try(s.only(keep...))
		if fails {
			return
		}
	}
}

// called leaves out faults of the function: first all of them, then one by one.
func (s *shrinker) called() {
	all := make([]int, s.own)
	for i := range all {
		all[i] = i + 1
	}
	with := func(skip []int) attempt {
		a := s.best
		a.skip = skip
		return a
	}
	if len(s.best.skip) == s.own || s.try(with(all)) {
		return
	}
	for i := s.own; i > 0; i-- {
		if !slices.Contains(s.best.skip, i) {
			s.try(with(append(slices.Clone(s.best.skip), i)))
		}
	}
}

// drawn removes and simplifies faults of the plan.
func (s *shrinker) drawn() {
	if len(s.best.plan.Faults) == 0 {
		return
	}
	const repeated = 10 // a candidate that comes again costs no run
	faults.Shrink(s.best.plan.Faults, repeated*min(s.Limit.Runs, math.MaxInt/repeated), func(f faults.Schedule) bool {
		a := s.best
		a.plan = s.best.plan.Clone()
		a.plan.Faults = slices.Clone(f)
		return s.try(a)
	})
}

// singles removes faults one at a time, until none can be removed.
func (s *shrinker) singles() {
	for removed := true; removed; {
		before := len(s.best.plan.Faults) - len(s.best.skip)
		for i := len(s.best.plan.Faults) - 1; i >= 0; i-- {
			a := s.best
			a.plan.Faults = slices.Delete(slices.Clone(a.plan.Faults), i, i+1)
			s.try(a)
		}
		s.called()
		removed = len(s.best.plan.Faults)-len(s.best.skip) < before
	}
}

// order lets goroutines run first come, first served.
func (s *shrinker) order() {
	a := s.best
	a.inOrder = true
	s.try(a)
}

// smaller reduces the numbers that the function chose.
func (s *shrinker) smaller(sizes []size) {
	for _, z := range sizes {
		for _, n := range []int{1, z.n / 4, (z.n + 1) / 2, z.n * 3 / 4} {
			if slices.ContainsFunc(s.best.sizes, func(x size) bool { return x.what == z.what && x.n <= n }) {
				break
			}
			if n < 1 || n >= z.n {
				continue
			}
			a := s.best
			a.sizes = append(slices.DeleteFunc(slices.Clone(a.sizes), func(x size) bool { return x.what == z.what }), size{z.what, n})
			if s.try(a) {
				break
			}
		}
	}
}
