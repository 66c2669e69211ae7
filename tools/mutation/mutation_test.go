package main

import (
	"io"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/testkit/tier"
	"trial/tools/mutation/planted"
)

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in:\n%s", part, text)
		}
	}
}

func TestMutantsWithKnownFates(t *testing.T) {
	tier.Need(t, tier.Full, "it builds two binaries and waits for a hang")
	const toy = "./tools/mutation/testdata/toy"
	o := options{seed: 1, mutants: 100, seeds: 3, packages: toy, runner: toy + "/runner", patience: 5 * time.Second,
		out: filepath.Join(t.TempDir(), "out.json")}
	var out strings.Builder
	if err := measure(t.Context(), o, &out, &out); err != nil {
		t.Fatal(err)
	}
	survivor := "survived    2x tools/mutation/testdata/toy/account.go:18 Pay: drop a.Payments++"
	contains(t, out.String(), "8 of 11 possible", "seed 1 fails without a mutant: false alarm\n  replay 1", survivor,
		"drop a.Balance -= n\n  wrong balance", "use > in a.Balance >= 0\n  wrong answer", "crash: panic: runtime error",
		"drop n--\n  crash: more than 16 MiB", "drop done = true\n  hang",
		"no change      tools/mutation/testdata/toy/account.go:16", "detected: 5 of 6, 83 %")

	out.Reset()
	o.retry = o.out
	if err := measure(t.Context(), o, &out, &out); err != nil {
		t.Fatal(err)
	}
	contains(t, out.String(), survivor, "mutants:  3,", "detected: 0 of 1")
}

func TestMutantsOfTheEngineCompileAndPassWhenOff(t *testing.T) {
	tier.Need(t, tier.Full, "it compiles the engine")
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	all, err := population(root, []string{"./engine/kafka/..."})
	if err != nil {
		t.Fatal(err)
	}
	var w worker
	if w.binary, err = build(t.Context(), root, "./tools/mutation/runner", t.TempDir(), draw(all, 1, planted.Max)); err != nil {
		t.Fatal(err)
	}
	defer w.stop()
	for seed := range uint64(3) {
		if out, err := w.run(t.Context(), planted.Order{Seed: seed + 1}, longestRun); err != nil || out.Failure != "" || len(out.Changed) < planted.Max/10 {
			t.Errorf("%s: error %v, failure %q, %d mutants would change a value", out.Replay, err, out.Failure, len(out.Changed))
		}
	}
}

func TestOnlyAMutantThatFailsAloneIsDetected(t *testing.T) {
	h := &hunt{Mutants: []*mutant{{}, {}, {}, {}, {}}, log: io.Discard}
	h.run = func(o planted.Order) (planted.Outcome, error) {
		out := planted.Outcome{Changed: []int{0, 1, 2, 3}}
		on := func(id int) bool { return slices.Contains(o.On, id) }
		if o.Seed == 1 || on(0) && on(1) || o.Seed == 3 && on(2) {
			out.Failure = "L3"
		}
		return out, nil
	}
	if err := h.try(0, 5); err != nil {
		t.Fatal(err)
	}
	if m := h.Mutants[2]; m.Failure != "L3" || m.Seed != 3 {
		t.Errorf("mutant 2: %+v", *m)
	}
	var out strings.Builder
	h.report(&out)
	contains(t, out.String(), "seeds:    4, and 1 that fail", "mutants:  5, of which 4 changed", "detected: 1 of 4, 25 %")
}

func TestASampleFollowsFromItsSeed(t *testing.T) {
	var all []*mutant
	for i := range 1000 {
		all = append(all, &mutant{site: site{Nth: i}, from: i / 2, to: i/2 + 1})
	}
	first := draw(all, 1, 20)
	slices.Reverse(all)
	if len(first) != 20 || !slices.Equal(first, draw(all, 1, 20)) || slices.Equal(first, draw(all, 2, 20)) {
		t.Error("the sample does not depend on the seed alone")
	}
	if n := len(draw(all, 1, 1000)); n != 500 {
		t.Errorf("%d mutants for 500 places", n)
	}
	found, gone := undetected(all, []*mutant{{site: first[0].site}, {site: first[1].site, Failure: "L3"}, {site: site{Nth: -1}}})
	if !slices.Equal(found, first[:1]) || len(gone) != 1 {
		t.Errorf("found %v, gone %v", found, gone)
	}
}

// The figures are from Newcombe, "Two-sided confidence intervals for the single proportion", 1998.
func TestConfidenceInterval(t *testing.T) {
	for _, c := range []struct {
		hits, trials int
		low, high    float64
	}{{81, 263, 0.2553, 0.3662}, {0, 20, 0, 0.1611}} {
		if low, high := wilson(c.hits, c.trials); math.Abs(low-c.low)+math.Abs(high-c.high) > 1e-4 {
			t.Errorf("%v: %f to %f", c, low, high)
		}
	}
}

func TestBadInput(t *testing.T) {
	tier.Need(t, tier.Normal, "it starts the go command")
	for want, o := range map[string]options{
		"-mutants must be":           {seeds: 1},
		"not a file that -out":       {seeds: 1, mutants: 1, retry: "main.go"},
		"nowhere":                    {seeds: 1, mutants: 1, packages: "./nowhere"},
		"utf8 is not in this module": {seeds: 1, mutants: 1, packages: "unicode/utf8"},
	} {
		if err := measure(t.Context(), o, io.Discard, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}

func TestARecordingTriesTheSurvivors(t *testing.T) {
	var log strings.Builder
	h := &hunt{log: &log, Mutants: []*mutant{{Runs: 1, Failure: "by the hunt"}, {}, {}, {}}}
	h.run = func(o planted.Order) (planted.Outcome, error) {
		out := planted.Outcome{Changed: []int{0, 1, 2}}
		if slices.Contains(o.On, 2) {
			out.Failure = "another response"
		}
		return out, nil
	}
	err := h.replay(1)
	if detected, changing := count(h.Mutants); err != nil || detected != 2 || changing != 3 {
		t.Errorf("%d of %d are detected: %v", detected, changing, err)
	}
	contains(t, log.String(), "recording 2", "another response")
}
