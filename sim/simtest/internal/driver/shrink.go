package driver

import (
	"fmt"
	"math"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/service/rounds"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// Shrinking says how a reported attempt was shrunk.
type Shrinking struct {
	Runs int    // -1 if it was not shrunk
	Note string // why the search has ended early, as a line of the report
}

// shrinkFirst shrinks the input of a failed run, if its failure is the first of the test that can be shrunk. It then also returns the
// result of rerun for that input.
func (x *Executor) shrinkFirst(in *Input, found *search.Outcome, rerun func(testrun.Attempt) testrun.Outcome) (*testrun.Outcome, Shrinking) {
	if in.final || x.Config.ShrinkRuns <= 0 || RanOf(found).EndsTest() {
		return nil, Shrinking{}
	}
	if x.shrunk || !x.repeats() {
		return nil, Shrinking{Runs: -1}
	}
	x.shrunk = true
	small, again, how := x.Shrink(found, rerun)
	in.Attempt = small
	return again, how
}

// Shrink looks for fewer and milder faults with which the run shows the same mistake. It changes the faults of the plan and those of
// the function; for Live also the order of goroutines and the sizes that the function chose. The result does not depend on the machine.
// Its candidates take shortcuts, so rerun must confirm the last one. Its outcome is nil if the -timeout has come first.
func (x *Executor) Shrink(found *search.Outcome, rerun func(testrun.Attempt) testrun.Outcome) (testrun.Attempt, *testrun.Outcome, Shrinking) {
	run := RanOf(found)
	start := run.In.Attempt
	start.Hasty, start.Screened = run.WaitedInVain || run.CutShort > 0, x.showsScreened(&run.Outcome)
	for {
		small, how := x.shrinkFrom(found, start)
		if small.Hasty, small.Screened = false, false; how.Runs < 0 {
			return small, nil, how
		}
		if again := rerun(small); again.Key() == found.Key || !start.Hasty && !start.Screened {
			return small, &again, how
		}
		start.Hasty, start.Screened = false, false // with those faults the record is only late, or a rule explains its fate
	}
}

var unlimited = search.Cost{Runs: math.MaxInt, Virtual: math.MaxInt64}

func (x *Executor) shrinkFrom(found *search.Outcome, start testrun.Attempt) (testrun.Attempt, Shrinking) {
	run := RanOf(found)
	s := &shrinker{r: x.Runner, found: found, own: run.Script.Count, best: start, repeated: map[string][]string{}}
	if len(run.Drawn.Words) > 0 { // rapid removes those with the draws that have chosen them
		s.own = 0
	}
	var how Shrinking
	reduce := func(limit search.Cost, passes func()) {
		from := s.best
		x.Search.Reduce(x.Ctx, found, limit, func(k *search.Shrinker) {
			s.Shrinker, s.best = k, from
			passes()
			left := len(s.best.Plan.Faults) + len(s.best.Round) + s.own - len(s.best.Skip)
			x.progress.tell(x.Name, count(left, "fault")+" left after "+count(how.Runs+k.Used.Runs, "run"))
		})
	}
	// Without some faults a record has the fewest copies at another time, so each candidate gets its own power failure.
	aims := run.Durability.Lost && s.best.Plan.Mode == plan.Lossless
	s.best.Aims = aims
	reduce(search.Cost{Runs: x.Config.ShrinkRuns, Virtual: x.Config.ShrinkTime}, func() {
		s.passes(&run.Outcome)
		if how.Note = s.limitNote(); x.Config.Minimizes {
			s.Limit, s.Reached = unlimited, false
			s.singles()
			s.unroll()
		}
	})
	how.Runs = s.Used.Runs
	if aims && !s.Interrupted {
		s.best = RanOf(x.Run(x.Ctx, s.candidate(s.best))).In.Attempt
		if s.best.Aims, s.Interrupted = false, x.Ctx.Err() != nil; x.Config.Minimizes && !s.Interrupted {
			reduce(unlimited, s.singles)
			how.Runs += s.Used.Runs
		}
	}
	small := s.best
	if !x.Config.RealBrokers() && !s.Interrupted { // the runs of real brokers take too long for this
		s.best.Aims = aims
		reduce(unlimited, func() { small.Needs = s.needs() })
	}
	if s.Interrupted {
		return run.In.Attempt, Shrinking{-1, "go test's -timeout interrupted shrinking"}
	}
	return small, how
}

// limitNote returns the line for a limit of the Config that has ended the shrinking, or "".
func (s *shrinker) limitNote() string {
	const reached = "shrinking stopped at its limit of %v; fewer faults may fail, too"
	switch {
	case !s.Reached || s.r.Config.Minimizes:
		return ""
	case s.Used.Runs >= s.Limit.Runs:
		return fmt.Sprintf(reached, count(s.Limit.Runs, "run")+" (Config.ShrinkRuns)")
	}
	return fmt.Sprintf(reached, s.Limit.Virtual.String()+" of virtual time (Config.ShrinkTime)")
}

// shrinker has the passes for the inputs that only a Go test has.
type shrinker struct {
	*search.Shrinker
	r     *Runner
	found *search.Outcome
	own   int // number of faults of the function
	best  testrun.Attempt

	repeated map[string][]string // see unroll
}

func (s *shrinker) passes(o *testrun.Outcome) {
	if s.r.Config.Live {
		s.order()
		s.situation()
		if s.few(o); len(s.best.Plan.Faults) <= 1 {
			s.smaller(o.Script.Sizes)
		}
	} else {
		s.situation()
		s.oneSide(o)
	}
	s.called()
	s.fewer()
	s.called()
	s.milder()
	s.smaller(o.Script.Sizes) // only a LiveCluster has sizes
}

// try reports whether an attempt shows the same mistake, and keeps it in this case.
func (s *shrinker) try(a testrun.Attempt) bool {
	fails := !s.IsOver() && a.Plan.Validate() == nil && s.Try(s.candidate(a))
	if fails {
		s.best = a
		s.takeRound()
	}
	return fails
}

// takeRound takes that of the best candidate, whose sudden kill was derived again.
func (s *shrinker) takeRound() {
	if s.Best != nil && len(s.Best.Schedule) > 0 {
		s.best.Round, s.best.Window = s.Best.Schedule[0], s.Best.Window
	}
}

// candidate keeps the situation of the failure, because its name decides which other mistakes are accepted.
func (s *shrinker) candidate(a testrun.Attempt) search.Attempt {
	c := Input{Attempt: a, want: s.found.Key}.Planned()
	c.Situation = s.found.Situation
	return c
}

// oneSide tries the faults of Run that its failure names, and then those of only the services or only the brokers. It also drops the
// faults that haven't struck.
func (s *shrinker) oneSide(o *testrun.Outcome) {
	if o.Machines == 0 {
		s.best.Plan, _ = testconfig.SplitFaults(s.best.Plan)
		return
	}
	all := s.choices(o)
	for i := range all {
		all[i].fault = service.Among(all[i].fault, o.Machines)
	}
	named := xslices.Filter(all, func(c choice) bool { return c.rank == 0 })
	side := xslices.Filter(all, func(c choice) bool { return c.own > 0 || service.HitsService(c.fault) != o.Durability.Lost })
	for _, keep := range [][]choice{named, side, all} {
		if len(keep) > 0 && s.try(s.only(keep...)) {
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
	with := func(skip []int) testrun.Attempt {
		a := s.best
		a.Skip = skip
		return a
	}
	if len(s.best.Skip) == s.own || s.try(with(all)) {
		return
	}
	for i := s.own; i > 0; i-- {
		if !slices.Contains(s.best.Skip, i) {
			s.try(with(append(slices.Clone(s.best.Skip), i)))
		}
	}
}

func (s *shrinker) tryFaults(list faults.Schedule) bool {
	a := s.best
	a.Plan.Faults = slices.Clone(list)
	return s.try(a)
}

func (s *shrinker) fewer() { faults.Fewer(s.best.Plan.Faults, s.tryFaults) }

// milder takes only the steps that change what a report means: a milder action, a fault that outlasts no timeout, and round times.
func (s *shrinker) milder() {
	change := func(i int, f faults.Fault) bool {
		return s.tryFaults(slices.Replace(slices.Clone(s.best.Plan.Faults), i, i+1, f))
	}
	for i := range s.best.Plan.Faults {
		for f, ok := s.best.Plan.Faults[i].MilderAction(); ok && change(i, f); {
			f, ok = f.MilderAction()
		}
		if f := s.best.Plan.Faults[i]; f.For > clock.Second {
			f.For = clock.Second
			change(i, f)
		}
	}
	round := xslices.Map(s.best.Plan.Faults, func(f faults.Fault) faults.Fault {
		f.At -= f.At % clock.Instant(clock.Second)
		return f
	})
	if faults.Schedule(round).String() != s.best.Plan.Faults.String() {
		s.tryFaults(round)
	}
}

// singles removes faults one at a time, until none can be removed.
func (s *shrinker) singles() {
	for removed := true; removed; {
		before := len(s.best.Plan.Faults) - len(s.best.Skip)
		for i := len(s.best.Plan.Faults) - 1; i >= 0; i-- {
			s.tryFaults(slices.Delete(slices.Clone(s.best.Plan.Faults), i, i+1))
		}
		s.called()
		removed = len(s.best.Plan.Faults)-len(s.best.Skip) < before
	}
}

// order lets goroutines run first come, first served.
func (s *shrinker) order() {
	a := s.best
	a.InOrder = true
	s.try(a)
}

// smaller reduces the numbers that the function chose.
func (s *shrinker) smaller(sizes []testrun.Size) {
	for _, z := range sizes {
		for _, n := range []int{1, z.N / 4, (z.N + 1) / 2, z.N * 3 / 4} {
			if slices.ContainsFunc(s.best.Sizes, func(x testrun.Size) bool { return x.What == z.What && x.N <= n }) {
				break
			}
			if n < 1 || n >= z.N {
				continue
			}
			a := s.best
			a.Sizes = append(slices.DeleteFunc(slices.Clone(a.Sizes), func(x testrun.Size) bool { return x.What == z.What }), testrun.Size{What: z.What, N: n})
			if s.try(a) {
				break
			}
		}
	}
}

// unroll replaces the repetition by the faults that it added, so that each can be removed on its own.
func (s *shrinker) unroll() {
	if !s.best.RepeatsFaults || s.IsOver() {
		return
	}
	a := s.best
	a.Plan, a.RepeatsFaults = a.Plan.Clone(), false
	if s.try(a) {
		return
	}
	key := s.best.Shrunk() // the passes come here again for each later candidate
	if _, isKnown := s.repeated[key]; !isKnown && !s.IsOver() {
		s.repeated[key] = s.r.Repeat(s.best, s.found.Key).Script.Repeated
	}
	for _, line := range s.repeated[key] {
		if err := a.ApplyPart(line); err != nil {
			return
		}
	}
	a.Plan.Faults = a.Plan.Faults.Sorted()
	if s.try(a) {
		s.fewer()
		s.milder()
		s.singles()
	}
}

// needs returns the names of the settings without which the best attempt does not fail in the same way.
// The attempt keeps all its settings, because the test function may rely on them. These runs do not count for the limits of shrinking.
func (s *shrinker) needs() []string {
	names := []string{}
	fails := func(p plan.Plan, _ rounds.Differences) bool {
		a := s.best
		a.Plan = p
		return s.try(a)
	}
	for _, d := range s.r.Config.Differences(&s.best.Plan).Needed(s.best.Plan, fails) {
		a := s.best
		a.Plan = a.Plan.Clone()
		if d.Reset(&a.Plan); s.allowsLoss(d) || s.decidesOnOtherSeeds(s.best, a) {
			names = append(names, d.Name())
		}
	}
	return names
}

// allowsLoss reports whether the brokers have lost records in a way that only this setting allows. Such losses rarely recur on other seeds.
func (s *shrinker) allowsLoss(d rounds.Difference) bool {
	o := RanOf(s.found)
	return slices.ContainsFunc(o.Durability.Risks, func(r run.Risk) bool { return r.Setting == d.Key+"="+d.Value && run.Allows(r, &o.Result) })
}

// decidesOnOtherSeeds reports whether most other seeds fail with a setting, and none fails without it. Any setting can change the
// timing of one run, and so hide a race that has nothing to do with it.
func (s *shrinker) decidesOnOtherSeeds(with, without testrun.Attempt) bool {
	const seeds = 5
	failures := func(a testrun.Attempt) (n int) {
		for range seeds {
			a.Plan.Seed++
			fails := s.Try(s.candidate(a))
			if fails {
				n++
			}
		}
		return n
	}
	return failures(without) == 0 && failures(with) > seeds/2
}
