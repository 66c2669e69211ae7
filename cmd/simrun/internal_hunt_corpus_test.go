package main_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/cmd/simrun/explore"
	"trial/cmd/simrun/internal/hunt"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// A corpus that cannot be written any more does not end the hunt, and failures are still kept.
func TestHuntContinuesWithoutItsCorpus(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	dir := filepath.Join(t.TempDir(), "corpus")
	var warnings strings.Builder
	h, play := scripted(t, hunt.Config{Corpus: dir, Warnings: &warnings},
		run.Result{Verdict: run.Pass}, run.Result{Verdict: run.Pass, Plan: plan.Plan{Seed: 1}}, violating(plan.Plan{}, "W1"), violating(plan.Plan{}, "W2"))
	must(t, os.RemoveAll(dir))
	play(&calls{})
	for _, f := range h.Failures {
		if _, missing := os.Stat(f.File); missing != nil {
			t.Errorf("the plan of %s is lost: %v", f.Rule, missing)
		}
	}
	if lost := h.Save(); lost == nil || len(h.Failures) != 2 || strings.Count(warnings.String(), "the hunt continues") != 1 {
		t.Errorf("%v, with %d failures\n%s", lost, len(h.Failures), warnings.String())
	}
}

func TestCorpusIsADirectory(t *testing.T) {
	name := filepath.Join(t.TempDir(), "corpus")
	if err := os.WriteFile(name, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := hunt.Open(hunt.Config{Corpus: name}); err == nil || !strings.Contains(err.Error(), "this is a file") {
		t.Error(err)
	}
}

func TestACorpusIncludesItsFolders(t *testing.T) {
	const text = "plan 1\nscenario calm\nfor 1s\nbrokers 1\nnet latency=1ms bytes.per.ms=1000 tcp.timeout=9s\n" +
		"disk latency=1ms sync=1ms bytes.per.ms=1000\ntopic t partitions=1 replicas=1\nclient c1 producer\n"
	dir := t.TempDir()
	for name, more := range map[string]string{
		"failures/W1.plan": "seed 11\n", "top.plan": "seed 12\n", "sorted/mine.plan": "seed 13\n",
		"kafka/real.plan":   "engine kafka:4.4.0\n",
		"corpus/other.plan": "", "corpus/failures/W2.plan": "",
	} {
		name = filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text+more), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	var warnings strings.Builder
	h, err := hunt.Open(hunt.Config{Corpus: dir, Warnings: &warnings, Search: explore.Options{Scenarios: []string{"calm"}}})
	must(t, err)
	var seeds []uint64
	for next, _ := h.Search.Next(); next.Origin == explore.Stored; next, _ = h.Search.Next() {
		seeds = append(seeds, next.Plan.Seed)
	}
	if warnings.Len() > 0 || !slices.Equal(seeds, []uint64{11, 12, 13}) {
		t.Errorf("the plans have the seeds %v\n%s", seeds, warnings.String())
	}
}
