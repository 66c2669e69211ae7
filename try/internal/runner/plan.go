package runner

import (
	"cmp"
	"slices"

	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/try/internal/report"
)

// newPlan returns the part of the plan that holds for all runs of a trial.
func (t *trial) newPlan() search.Plan {
	s, o := t.spec, &t.o
	p := search.Plan{Seed: o.FirstSeed, Selection: s.Situations, Shard: o.Shard, For: o.For, Corpus: o.Corpus, OnlyList: o.List, HasDeadline: s.Promised(promise.Within),
		Trial: o.Name, Mistakes: o.Mistakes, Replays: o.Replays, Reruns: o.Reruns, Hide: s.Hide, Jobs: o.Jobs,
		KeepGoing: o.KeepGoing, Baseline: o.KeepGoing && o.Artifacts != "" && !o.RealTime && !o.Replays}
	p.OnlyEntries = p.Baseline && !o.ShrinksAll
	if s.Schedule != nil {
		p.Given = spec.FaultsText(s.Schedule, s.Brief)
		was, err := report.ReadRecord(o.Recorded)
		if err == nil { // a replay stands for the situation that has found its failure
			p.Given = cmp.Or(was.Origin.Situation, p.Given)
		}
	} else if !o.RealTime {
		p.ShrinkRuns, p.MayKill, p.CostlyStarts = o.ShrinkRuns, s.Setting(false).Has(service.Crashes), hasCostlyStarts(s)
	}
	return p
}

// calm returns the run without faults.
func (t *trial) calm() search.Attempt {
	return search.Attempt{Purpose: search.Showing, Seed: t.o.FirstSeed, Branch: len(t.spec.Situations) > 0 || t.spec.Promised(spec.SameResult)}
}

// planRuns completes the plan of the search. It follows prepare, which may change the rounds of a seed.
func (x *executor) planRuns() {
	p, s := &x.search.Plan, x.spec
	p.Kept, p.Seeds, p.History = x.kept(x.rep), x.seeds(), x.perSeed
	if len(s.Situations.Names()) > 0 {
		p.Offered = baseline.Offered(x.o.Artifacts).For(x.o.Name)
	}
	// Each run begins without faults, so a single one needs no such run before it.
	if isSingle := s.Schedule != nil || x.o.RealTime && s.Rounds > 0; !isSingle {
		p.Calm = new(x.calm())
	}
}

// seeds returns the runs with given or random faults.
func (t *trial) seeds() search.Seeds {
	s, first := t.spec, t.o.FirstSeed
	switch {
	case s.Schedule != nil:
		return search.Seeds{Count: 1, Least: 1, Draw: func(int) search.Attempt {
			return search.Attempt{Purpose: search.Showing, Seed: first, Schedule: s.Schedule}
		}}
	case len(s.Situations) > 0:
		hasLongFile := slices.ContainsFunc(s.Loads, func(l *spec.Load) bool { return l.Lines() > firstShare(l) })
		rounds := s.Situations.HistoryRounds(t.perSeed, hasLongFile)
		return search.Seeds{Count: min(rounds, 1), Draw: func(int) search.Attempt {
			return search.Attempt{Seed: first, Schedule: t.paced(t.setting().History(first, rounds)), Branch: true}
		}}
	}
	seedsFor := func(rounds int) int { return (rounds + t.perSeed - 1) / t.perSeed }
	return search.Seeds{Count: seedsFor(s.Rounds), Least: seedsFor(min(s.Rounds, defaultRounds)), Draw: func(i int) search.Attempt {
		a := search.Attempt{Seed: first + uint64(i)}
		a.Schedule = t.paced(t.setting().Draw(a.Seed, min(t.perSeed, s.Rounds-i*t.perSeed)))
		if t.o.RealTime { // no second run can make the timeline
			a.Purpose = search.Showing
		}
		return a
	}}
}
