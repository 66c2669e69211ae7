package hunt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"trial/cmd/simrun/internal/explore"
	"trial/sim/cluster/run"
	"trial/sim/verdict"
)

// afterRuns returns a hunt that has had some passing runs. Its corpus has the given plans as failures.
func afterRuns(t *testing.T, cfg Config, runs int, failures ...string) *Hunt {
	cfg.Corpus, cfg.Warnings, cfg.Search = t.TempDir(), t.Output(), explore.Options{Scenarios: []string{"calm"}}
	dir := filepath.Join(cfg.Corpus, corpusFailures)
	unwritten := os.Mkdir(dir, 0o755)
	for i, text := range failures {
		unwritten = errors.Join(unwritten, os.WriteFile(filepath.Join(dir, fmt.Sprint(i, planSuffix)), []byte(text), 0o644))
	}
	h, err := Open(cfg)
	if err != nil || unwritten != nil {
		t.Fatal(err, unwritten)
	}
	h.Runs, h.out = runs, &calls{}
	return h
}

func TestAPassNeedsTheLeastWork(t *testing.T) {
	const known = "plan 1\nscenario calm\nfor 1s\nbrokers 1\nnet latency=1ms bytes.per.ms=1000 tcp.timeout=9s\n" +
		"disk latency=1ms sync=1ms bytes.per.ms=1000\ntopic t partitions=1 replicas=1\nclient c1 producer\n"
	timed := Config{Time: time.Second}
	for i, x := range []struct {
		hunt *Hunt
		want verdict.Verdict
	}{
		{New(timed), verdict.None},
		{afterRuns(t, timed, 9), verdict.None},
		{afterRuns(t, timed, 10), verdict.Pass},
		{afterRuns(t, timed, 10, "damaged"), verdict.None},
		{afterRuns(t, Config{Runs: 1}, 1, known), verdict.Pass},
		{afterRuns(t, Config{Runs: 1}, 1, known, known), verdict.None},
	} {
		if facts := x.hunt.Facts(); verdict.Decide(facts) != x.want {
			t.Errorf("row %d: %+v", i, facts)
		}
	}
}

func TestAFailureBehindALongRunCounts(t *testing.T) {
	h, failed := afterRuns(t, Config{Time: time.Second}, 10), make(chan *outcome, 1)
	failed <- &outcome{result: run.Result{Verdict: run.Empty}}
	err := h.useFailed([]attempt[*outcome]{{result: make(chan *outcome)}, {result: failed}})
	if err != nil || !h.Facts().Failed {
		t.Errorf("%+v, %v", h.Facts(), err)
	}
}

func TestTheRunInProgressDecidesTheVerdict(t *testing.T) {
	for _, x := range []struct {
		takes time.Duration
		ends  run.Verdict
		want  verdict.Verdict
	}{{time.Minute, run.Pass, verdict.Pass}, {time.Minute, run.Empty, verdict.Fail}, {time.Hour, run.Pass, verdict.None}} {
		synctest.Test(t, func(t *testing.T) {
			h, result := afterRuns(t, Config{Time: time.Second}, 10), make(chan *outcome)
			running, cancel := context.WithCancel(t.Context())
			go func() {
				select {
				case <-time.After(x.takes):
					result <- &outcome{result: run.Result{Verdict: x.ends}}
				case <-running.Done():
					result <- &outcome{result: run.Result{Verdict: run.Stuck, Cancelled: true}}
				}
			}()
			err := h.finish(t.Context(), []attempt[*outcome]{{result: result}}, cancel)
			if err != nil || verdict.Decide(h.Facts()) != x.want {
				t.Errorf("%+v: %+v, %v", x, h.Facts(), err)
			}
		})
	}
}
