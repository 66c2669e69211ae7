package driver

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/service/baseline"
	"trial/sim/service/coverage"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/testconfig"
)

// RunAll runs what the config and the environment select, and gives the test its verdict.
func (x *Executor) RunAll() {
	t, s := x.t, x.Search
	t.Helper()
	if err := x.Config.Check(); err != nil {
		t.Fatal(err)
	}
	x.Seeds = selectSeeds(t, x.Config)
	x.planReplayOrKept()
	if !s.Replays {
		x.PlanRuns()
	}
	if end := gotest.EndOfRuns(t); !end.IsZero() {
		ctx, cancel := context.WithDeadlineCause(x.Ctx, end, search.ErrBudget)
		defer cancel()
		x.Ctx = ctx
	}
	x.drive(func() {
		s.Run(x.Ctx)
		x.tryWithoutFaults()
		x.tryLostWrites()
	})
	if s.Misnamed != "" {
		t.Fatalf("Config.Situations: no fault scenario %q applies to these services; to list the names, use simtest.AllSituations and go test -v", s.Misnamed)
	}
	hasManySeeds := x.Passes >= coverage.EnoughRounds && (s.Seeds.Count >= coverage.EnoughRounds || s.Seeds.For > 0)
	if x.Config.MayKill() && hasManySeeds && x.hasServices && s.Situations == nil {
		s.ExpectKill()
	}
	if note := s.Unfit(); note != "" {
		t.Log("note: " + note)
	}
	x.Conclude()
	if x.drawsFaults && !t.Failed() && !x.found {
		x.printWarning(t, "this pass does not prove a fix, because SIM_SEED selects different faults after Trial or the test changes; run the whole test")
	}
}

// tryWithoutFaults follows the seeds, unless a fault-free run has already passed. Faults can hide a bug, as when a restart ends a
// Pause that the service has forgotten. The faults of Config.Plan stay, because the function may wait for them.
func (x *Executor) tryWithoutFaults() {
	s := x.Search
	isNeedless := s.Calm != nil || x.passedWithoutFaults || x.Config.Faults == testconfig.NoFaults || x.Config.RealBrokers() && !x.hasServices
	if isNeedless || x.t.Failed() || x.Passes == 0 || x.Seeds.Single || s.Replays || x.Config.Scenarios != nil {
		return
	}
	calm := x.InputOf(x.firstSeed)
	isDrawn := x.Config.KeepsDrawnFaults(calm.Plan)
	calm = calm.withRound(coverage.WithoutFaults, nil)
	if !isDrawn {
		written, _ := x.Config.PlanWith(x.firstSeed, func(p *plan.Plan) { p.Faults = nil })
		calm.Plan.Faults = written.Faults
	}
	underFaults, complete, weak := x.Passes, x.Complete, x.weak
	s.Try(calm.Planned())
	x.Passes, x.Complete, x.weak = underFaults, complete, weak // it must not make up for seeds that were skipped or too few
}

// planReplayOrKept plans the run of a replay line, or else the kept failures.
func (x *Executor) planReplayOrKept() {
	p := &x.Search.Plan
	x.t.Helper()
	in, replays := x.replayed(x.t)
	in.twice, x.drawsFaults = true, x.Seeds.Single && !replays && !x.Config.DrawsNoFaults()
	if replays {
		p.Replays, p.Given, p.Baseline = true, in.Shrunk(), false
		p.Seeds = search.Seeds{Count: 1, Least: 1, Draw: func(int) search.Attempt { return x.withWindow(in).Planned() }}
	} else if !x.Seeds.Single && !x.Config.Selection().HasOnlyNames() {
		p.Kept = x.keptFailures()
	}
	// A failure that needs no fault must not hide among the accepted ones.
	accepts := slices.ContainsFunc(p.Mistakes.Accepted(), func(e baseline.Entry) bool { return !e.FailsNoRun() })
	if (accepts || p.KeepGoing) && !replays && x.Config.Scenarios == nil {
		p.Calm = new(x.InputOf(x.Seeds.Seed(0)).withRound(coverage.WithoutFaults, nil).Planned())
	}
}

// PlanRuns plans the situations and the seeds.
func (x *Executor) PlanRuns() {
	p, s := &x.Search.Plan, x.Seeds
	x.t.Helper()
	s.MustFit(x.t, time.Duration(child.BuildTime.Load()))
	if s.Time > 0 {
		s.Count = gotest.ShortSeeds
	}
	p.Seed, p.Selection = s.Seed(0), x.Config.Selection()
	p.MayKill = x.repeatsInProcesses() && (len(p.Selection) > 0 || x.Config.MayKill() && !s.Single)
	p.Seeds = search.Seeds{Count: s.Count, Least: s.Count, For: s.Time, Draw: func(i int) search.Attempt {
		in := x.asSeed(x.InputOf(s.Seed(i)), i)
		in.isLast = i == min(s.Count, firstSeeds)-1
		return in.Planned()
	}}
	if len(p.Selection) == 0 {
		return
	}
	x.base = x.InputOf(p.Seed)
	calm := x.base.withRound(coverage.WithoutFaults, nil)
	calm.twice = true
	p.Calm, p.Seeds.Least = new(calm.Planned()), 0
	if x.Config.Faults == testconfig.NoFaults {
		p.Seeds = search.Seeds{}
	}
}

// selectsSubtests reports whether -run or -skip may leave out runs of a test. Then none may begin ahead of its subtest.
func selectsSubtests(t testing.TB) bool {
	return max(strings.Count(gotest.Flag("test.run"), "/"), strings.Count(gotest.Flag("test.skip"), "/")) > strings.Count(t.Name(), "/")
}
