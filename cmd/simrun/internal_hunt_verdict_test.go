package main_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"trial/cmd/simrun/explore"
	"trial/cmd/simrun/internal/hunt"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/verdict"
)

// afterRuns returns a hunt that has had some passing runs. Its corpus has the given plans as failures.
func afterRuns(t *testing.T, cfg hunt.Config, runs int, failures ...string) *hunt.Hunt {
	cfg.Corpus, cfg.Warnings, cfg.Search = t.TempDir(), t.Output(), explore.Options{Scenarios: []string{"calm"}}
	dir := filepath.Join(cfg.Corpus, "failures")
	unwritten := os.Mkdir(dir, 0o755)
	for i, text := range failures {
		unwritten = errors.Join(unwritten, os.WriteFile(filepath.Join(dir, fmt.Sprint(i, ".plan")), []byte(text), 0o644))
	}
	h, err := hunt.Open(cfg)
	if err != nil || unwritten != nil {
		t.Fatal(err, unwritten)
	}
	h.Runs = runs
	return h
}

func TestAPassNeedsTheLeastWork(t *testing.T) {
	const known = "plan 1\nscenario calm\nfor 1s\nbrokers 1\nnet latency=1ms bytes.per.ms=1000 tcp.timeout=9s\n" +
		"disk latency=1ms sync=1ms bytes.per.ms=1000\ntopic t partitions=1 replicas=1\nclient c1 producer\n"
	timed := hunt.Config{Time: time.Second}
	for i, x := range []struct {
		hunt *hunt.Hunt
		want verdict.Verdict
	}{
		{hunt.New(timed), verdict.None},
		{afterRuns(t, timed, 9), verdict.None},
		{afterRuns(t, timed, 10), verdict.Pass},
		{afterRuns(t, timed, 10, "damaged"), verdict.None},
		{afterRuns(t, hunt.Config{Runs: 1}, 1, known), verdict.Pass},
		{afterRuns(t, hunt.Config{Runs: 1}, 1, known, known), verdict.None},
	} {
		if facts := x.hunt.Facts(); verdict.Decide(facts) != x.want {
			t.Errorf("row %d: %+v", i, facts)
		}
	}
}

// factsAfterASecond runs a hunt of one virtual second, which has had its required runs. play runs the plans, whose seeds count from 0.
func factsAfterASecond(t *testing.T, jobs int, e *plan.Engine, play func(seed uint64, o run.RunOptions) run.Result) verdict.Facts {
	h, err := hunt.Open(hunt.Config{Time: time.Second, Jobs: jobs, Corpus: t.TempDir(), Search: explore.Options{Draw: scenario.Options{Engine: e}},
		Run: func(p plan.Plan, o run.RunOptions) run.Result { return play(p.Seed, o) }})
	must(t, err)
	h.Runs = hunt.DescribedSeeds
	for seed := range uint64(4 * jobs) {
		h.Search.Enqueue(plan.Plan{Seed: seed, Engine: e})
	}
	must(t, h.Run(t.Context(), &calls{}))
	return h.Facts()
}

func TestAFailureBehindALongRunCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var once atomic.Bool
		facts := factsAfterASecond(t, 2, nil, func(seed uint64, _ run.RunOptions) run.Result {
			if seed == 0 {
				<-t.Context().Done()
			} else if seed == 1 && !once.Swap(true) { // shrinking then has nothing to do
				return run.Result{Verdict: run.Empty}
			}
			return run.Result{Verdict: run.Pass}
		})
		if !facts.Failed {
			t.Errorf("%+v", facts)
		}
	})
}

func TestTheRunInProgressDecidesTheVerdict(t *testing.T) {
	for _, x := range []struct {
		takes time.Duration
		ends  run.Verdict
		want  verdict.Verdict
	}{{time.Minute, run.Pass, verdict.Pass}, {time.Minute, run.Empty, verdict.Fail}, {time.Hour, run.Pass, verdict.None}} {
		synctest.Test(t, func(t *testing.T) {
			facts := factsAfterASecond(t, 1, &plan.Engine{Name: "mine", Described: true}, func(_ uint64, o run.RunOptions) run.Result {
				if o.Cancelled == nil { // a run for shrinking
					return run.Result{Verdict: run.Pass}
				}
				for end := time.Now().Add(x.takes); time.Now().Before(end); time.Sleep(time.Second) {
					if o.Cancelled() {
						return run.Result{Verdict: run.Stuck, Cancelled: true}
					}
				}
				return run.Result{Verdict: x.ends}
			})
			if verdict.Decide(facts) != x.want {
				t.Errorf("%+v: %+v", x, facts)
			}
		})
	}
}
