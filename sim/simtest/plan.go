package simtest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/service/baseline"
	"trial/internal/service/coverage"
	"trial/internal/service/search"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
)

// runAll runs what the config and the environment select, and gives the test its verdict.
func (x *executor) runAll() {
	t, s := x.t, x.search
	t.Helper()
	if err := x.cfg.check(); err != nil {
		t.Fatal(err)
	}
	x.seeds = selectSeeds(t, x.cfg)
	x.planReplayOrKept()
	if !s.Replays {
		x.planRuns()
	}
	if end := gotest.EndOfRuns(t); !end.IsZero() {
		ctx, cancel := context.WithDeadlineCause(x.ctx, end, search.ErrBudget)
		defer cancel()
		x.ctx = ctx
	}
	x.drive(func() {
		s.Run(x.ctx)
		x.tryWithoutFaults()
		x.tryLostWrites()
	})
	if s.Misnamed != "" {
		t.Fatalf("Config.Situations: no fault scenario %q applies to these services; to list the names, use simtest.AllSituations and go test -v", s.Misnamed)
	}
	hasManySeeds := x.passes >= coverage.EnoughRounds && (s.Seeds.Count >= coverage.EnoughRounds || s.Seeds.For > 0)
	if x.cfg.mayKill() && hasManySeeds && x.hasServices && s.Situations == nil {
		s.ExpectKill()
	}
	if note := s.Unfit(); note != "" {
		t.Log("note: " + note)
	}
	x.conclude()
	if x.drawsFaults && !t.Failed() && !x.found {
		x.printWarning(t, "this pass does not prove a fix, because SIM_SEED selects different faults after Trial or the test changes; run the whole test")
	}
}

// tryWithoutFaults follows the seeds, unless a fault-free run has already passed. Faults can hide a bug, as when a restart ends a
// Pause that the service has forgotten. The faults of Config.Plan stay, because the function may wait for them.
func (x *executor) tryWithoutFaults() {
	s := x.search
	isNeedless := s.Calm != nil || x.passedWithoutFaults || x.cfg.Faults == noFaults || x.cfg.realBrokers() && !x.hasServices
	if isNeedless || x.t.Failed() || x.passes == 0 || x.seeds.Single || s.Replays || x.cfg.scenarios != nil {
		return
	}
	calm := x.inputOf(x.firstSeed)
	isDrawn := x.cfg.keepsDrawnFaults(calm.plan)
	calm = calm.withRound(coverage.WithoutFaults, nil)
	if !isDrawn {
		written, _ := x.cfg.planWith(x.firstSeed, func(p *plan.Plan) { p.Faults = nil })
		calm.plan.Faults = written.Faults
	}
	underFaults, complete, weak := x.passes, x.complete, x.weak
	s.Try(calm.planned())
	x.passes, x.complete, x.weak = underFaults, complete, weak // it must not make up for seeds that were skipped or too few
}

// planReplayOrKept plans the run of a replay line, or else the kept failures.
func (x *executor) planReplayOrKept() {
	p := &x.search.Plan
	x.t.Helper()
	in, replays := x.replayed(x.t)
	in.twice, x.drawsFaults = true, x.seeds.Single && !replays && !x.cfg.drawsNoFaults()
	if replays {
		p.Replays, p.Given, p.Baseline = true, in.shrunk(), false
		p.Seeds = search.Seeds{Count: 1, Least: 1, Draw: func(int) search.Attempt { return x.withWindow(in).planned() }}
	} else if !x.seeds.Single && !x.cfg.selection().HasOnlyNames() {
		p.Kept = x.keptFailures()
	}
	// A failure that needs no fault must not hide among the accepted ones.
	accepts := slices.ContainsFunc(p.Mistakes.Accepted(), func(e baseline.Entry) bool { return !e.FailsNoRun() })
	if (accepts || p.KeepGoing) && !replays && x.cfg.scenarios == nil {
		p.Calm = new(x.inputOf(x.seeds.Seed(0)).withRound(coverage.WithoutFaults, nil).planned())
	}
}

// planRuns plans the situations and the seeds.
func (x *executor) planRuns() {
	p, s := &x.search.Plan, x.seeds
	x.t.Helper()
	s.MustFit(x.t, time.Duration(buildTime.Load()))
	if s.Time > 0 {
		s.Count = gotest.ShortSeeds
	}
	p.Seed, p.Selection = s.Seed(0), x.cfg.selection()
	p.MayKill = x.cfg.live && x.repeats() && (len(p.Selection) > 0 || x.cfg.mayKill() && !s.Single)
	p.Seeds = search.Seeds{Count: s.Count, Least: s.Count, For: s.Time, Draw: func(i int) search.Attempt {
		in := x.asSeed(x.inputOf(s.Seed(i)), i)
		in.isLast = i == min(s.Count, firstSeeds)-1
		return in.planned()
	}}
	if len(p.Selection) == 0 {
		return
	}
	x.base = x.inputOf(p.Seed)
	calm := x.base.withRound(coverage.WithoutFaults, nil)
	calm.twice = true
	p.Calm, p.Seeds.Least = new(calm.planned()), 0
	if x.cfg.Faults == noFaults {
		p.Seeds = search.Seeds{}
	}
}

// selectsSubtests reports whether -run or -skip may leave out runs of a test. Then none may begin ahead of its subtest.
func selectsSubtests(t testing.TB) bool {
	return max(strings.Count(gotest.Flag("test.run"), "/"), strings.Count(gotest.Flag("test.skip"), "/")) > strings.Count(t.Name(), "/")
}
