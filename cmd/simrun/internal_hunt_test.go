package main_test

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"trial/checks"
	"trial/clock"
	"trial/cmd/simrun/explore"
	"trial/cmd/simrun/internal/hunt"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

// The rule of three: without a failure in n seeds, at most 3/n of them fail.
func TestUpperBound(t *testing.T) {
	for _, c := range []struct {
		failed, n int
		want      float64
	}{{0, 0, 1}, {0, 1000, 0.0029957}, {1, 1000, 0.0047439}, {10, 20_000, 0.00084811},
		{1000, 10_000, 0.105360}, {1_000_000, 100_000_000, 0.01001646}} {
		if got := hunt.UpperBound(c.failed, c.n); got < c.want*0.9999 || got > c.want*1.0001 {
			t.Errorf("%d of %d: %v, want %v", c.failed, c.n, got, c.want)
		}
	}
}

// calls records what a hunt reports.
type calls struct {
	seeds    []uint64
	progress int
}

func (c *calls) Ran(t *explore.Trial, _ *run.Result, _ time.Duration, _ int) {
	c.seeds = append(c.seeds, t.Plan.Seed)
}
func (c *calls) Progress()            { c.progress++ }
func (c *calls) Found(*hunt.Failure)  {}
func (c *calls) Shrunk(*hunt.Failure) {}

func (c *calls) Shrinking(*hunt.Failure, int, *plan.Plan) {}

var seedsOfShard = hunt.New(hunt.Config{Shard: 1}).FirstSeed()

// scripted returns a hunt that runs the plans of some results in their order, and gets those results. It shrinks nothing.
func scripted(t *testing.T, cfg hunt.Config, results ...run.Result) (h *hunt.Hunt, play func(hunt.Reporter)) {
	ran := 0
	cfg.Corpus, cfg.Jobs, cfg.Runs = cmp.Or(cfg.Corpus, t.TempDir()), 1, len(results)+1
	cfg.Run = func(plan.Plan, run.RunOptions) run.Result {
		ran++
		return results[min(ran, len(results))-1]
	}
	cfg.Check = func(*run.Result) error {
		if ran > len(results) {
			return hunt.ErrEnough
		}
		return nil
	}
	h, err := hunt.Open(cfg)
	must(t, err)
	for _, r := range append(results, run.Result{}) {
		h.Search.Enqueue(r.Plan)
	}
	return h, func(out hunt.Reporter) {
		if err := h.Run(t.Context(), out); err != hunt.ErrEnough {
			t.Fatal(err)
		}
	}
}

// huntWith returns a scripted hunt that has ended.
func huntWith(t *testing.T, results ...run.Result) *hunt.Hunt {
	h, play := scripted(t, hunt.Config{}, results...)
	play(&calls{})
	return h
}

// violating returns the result of a plan that violates some rules.
func violating(p plan.Plan, rules ...string) run.Result {
	r := run.Result{Verdict: run.Failed, Plan: p}
	for _, rule := range rules {
		r.Violations = append(r.Violations, checks.Violation{Rule: rule, Reason: "a reason"})
	}
	return r
}

func TestAShardContinuesWithItsOwnSeeds(t *testing.T) {
	search := explore.Options{First: 1, Scenarios: []string{"calm"}, Draw: scenario.Options{For: clock.Second}}
	cfg := hunt.Config{Search: search, Shard: 2, Runs: 1, Jobs: 1, Corpus: t.TempDir(), Warnings: t.Output()}
	var got calls
	for before := range 2 {
		h, err := hunt.Open(cfg)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(h.Run(t.Context(), &got), h.Save()); err != nil || h.Before != before || h.Runs != 1 {
			t.Fatalf("%v; %d runs after %d plans", err, h.Runs, h.Before)
		}
	}
	if want := []uint64{2*seedsOfShard + 1, 2*seedsOfShard + 2}; !slices.Equal(got.seeds, want) || got.progress != 2 {
		t.Errorf("%+v, want the seeds %v", got, want)
	}
}

func TestSeedsAreReportedInOrderAndNoRunOutlivesTheHunt(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	begun := make(chan struct{})
	run := func(ctx context.Context, seed uint64) uint64 {
		if seed == seedsOfShard+2 {
			<-begun
			interrupt()
			<-ctx.Done()
		} else if seed == seedsOfShard {
			close(begun)
			<-ctx.Done()
		}
		return seed - seedsOfShard
	}
	var got []uint64
	err := hunt.RunSeeds(ctx, hunt.New(hunt.Config{Shard: 1, Runs: 100, Jobs: 2}), choosing(run), func(n uint64) error {
		got = append(got, n)
		return nil
	})
	if err != nil || !slices.Equal(got, []uint64{0, 1, 2}) {
		t.Errorf("%v, %v", got, err)
	}
}

func TestAHuntOfSeedsEndsWhenItHasEnough(t *testing.T) {
	reports := 0
	err := hunt.RunSeeds(t.Context(), hunt.New(hunt.Config{Time: time.Hour, Jobs: 2}), choosing(func(context.Context, uint64) bool { return true }), func(bool) error {
		reports++
		return hunt.ErrEnough
	})
	if err != nil || reports != 1 {
		t.Errorf("%d reports, %v", reports, err)
	}
}

func TestCountReturnsTheFirstFailureOfEachKind(t *testing.T) {
	var h hunt.Hunt
	var firsts []int
	for i, kind := range []string{"", "a", "a", "b", ""} {
		f := h.Count(i != 2, kind)
		if f != nil {
			firsts = append(firsts, f.Runs)
		}
	}
	if !slices.Equal(firsts, []int{2, 4}) || h.Runs != 5 || h.Fresh != 4 || h.Failed != 2 || h.Failures[0].Times != 2 {
		t.Errorf("first failures in the runs %v of %+v", firsts, &h)
	}
}

func TestParseShard(t *testing.T) {
	for text, want := range map[string]int{"0/1": 0, "19/20": 19, "20/20": -1, "-1/2": -1, "0/0": -1, "3": -1, "a/b": -1, "0/100001": -1} {
		if got, err := hunt.ParseShard(text); (err != nil) != (want < 0) || err == nil && got != want {
			t.Errorf("%s: %d, %v", text, got, err)
		}
	}
}

func choosing[R any](run func(context.Context, uint64) R) func(context.Context, uint64) func(context.Context) R {
	return func(_ context.Context, seed uint64) func(context.Context) R {
		return func(ctx context.Context) R { return run(ctx, seed) }
	}
}
