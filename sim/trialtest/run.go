package trialtest

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"trial/clock"
	"trial/internal/machine/lessgc"
	"trial/internal/text/escape"
	"trial/internal/text/phrase"
	"trial/sim/internal/gotest"
	"trial/sim/internal/seededrand"
	"trial/sim/trialrun"
	"trial/sim/verdict"
)

// Config selects the runs of a test. The zero value runs 100 seeds.
type Config struct {
	// Options pin parts of every plan, such as the number of servers. Failures with a Mutant are not saved.
	Options trialrun.Options

	// RandomSeeds uses fresh seeds in each invocation. By default the seeds are derived from the test name.
	RandomSeeds bool
	// Seeds is the number of seeds; SIM_RUNS overrides it.
	Seeds int
	// SeedsFor runs seeds for this much real time instead of a fixed number. At least three seeds run.
	SeedsFor time.Duration
	// WantFailure marks a test that is expected to find a known bug. The test passes at the first failure whose first line contains
	// this text, such as "rule LIN", and fails if there is none.
	WantFailure string
	// ShrinkRuns limits the runs spent on shrinking. The default is trialrun.ShrinkBudget.
	ShrinkRuns int
	// Each, if set, gets the result of every seed and regression case, for example to check that a probe was reached.
	Each func(r *trialrun.Result)
}

const defaultSeeds = 100

func init() { seededrand.Install() }

// Run runs the regression cases of a test and then its seeds, each as a subtest, until one fails.
func Run(t *testing.T, cfg Config, sys *trialrun.System) {
	t.Helper()
	defer lessgc.Borrow()()
	x := newTest(t, cfg, sys, gotest.CountCall(t))
	x.seeds.MustFit(t, 0)
	subtest := func(in input) {
		t.Helper()
		t.Run(in.name, func(t *testing.T) {
			t.Helper()
			x.run(t, in)
		})
	}
	first, replays := x.firstInputs(t)
	for _, in := range first {
		if x.mayGoOn() {
			subtest(in)
		}
	}
	least, end := x.seeds.Count, time.Now().Add(x.seeds.Time)
	if x.seeds.Time > 0 {
		least = gotest.ShortSeeds
	}
	for i := 0; !replays && (i < least || time.Now().Before(end) && !x.isLate()) && x.mayGoOn(); i++ {
		in := x.inputOf(x.seeds.Seed(i))
		in.twice = gotest.IsSampled(i)
		subtest(in)
	}
	x.conclude(t)
}

// test is one call of Run or Fuzz.
type test struct {
	cfg   Config
	sys   *trialrun.System
	name  string
	store gotest.Store
	seeds gotest.Seeds
	end   time.Time // of the runs; may be zero

	facts          verdict.Facts
	found          bool // the failure of Config.WantFailure
	passes, faults int
	virtual        clock.Duration
}

func newTest(t testing.TB, cfg Config, sys *trialrun.System, call int) *test {
	t.Helper()
	if cfg.Seeds < 0 || cfg.SeedsFor < 0 || cfg.ShrinkRuns < 0 {
		t.Fatal("Config.Seeds, SeedsFor and ShrinkRuns must not be negative")
	}
	if _, err := sys.Draw(0, cfg.Options); err != nil {
		t.Fatal(escape.Text(err.Error()))
	}
	cfg.Seeds, cfg.ShrinkRuns = cmp.Or(cfg.Seeds, defaultSeeds), cmp.Or(cfg.ShrinkRuns, trialrun.ShrinkBudget)
	return &test{
		cfg: cfg, sys: sys, name: t.Name(), store: gotest.StoreOf(t.Name(), call),
		seeds: gotest.SelectSeeds(t, cfg.Seeds, cfg.SeedsFor, cfg.RandomSeeds), end: gotest.EndOfRuns(t),
	}
}

func (x *test) isLate() bool { return !x.end.IsZero() && time.Now().After(x.end) }

// mayGoOn reports whether a required run may start.
func (x *test) mayGoOn() bool {
	if x.facts.Failed || x.found {
		return false
	}
	if x.isLate() {
		x.facts.Undone = []string{"go test's -timeout stopped the test; raise it, as in go test -timeout 30m"}
		return false
	}
	return true
}

// run runs an input and reports its result.
func (x *test) run(t testing.TB, in input) {
	t.Helper()
	if in.err != nil {
		x.facts.Failed = true
		t.Error(escape.Text(in.err.Error()))
		return
	}
	begun := time.Now()
	r := x.execute(in)
	took := time.Since(begun)
	if x.cfg.Each != nil {
		x.cfg.Each(&r)
	}
	if r.Failed() {
		x.failed(t, in, r, took)
		return
	}
	x.passes, x.faults, x.virtual = x.passes+1, x.faults+r.Faults, x.virtual+r.Virtual
	t.Logf("pass: %s, %v of virtual time, hash %#016x", phrase.Count(r.Faults, "fault"), r.Virtual, r.Hash)
}

// execute runs an input, and again if it is sampled or fails.
func (x *test) execute(in input) trialrun.Result {
	if in.twice {
		return x.sys.Verify(in.plan, trialrun.RunOptions{})
	}
	r := x.sys.Run(in.plan, trialrun.RunOptions{})
	if !r.Failed() {
		return r
	}
	again := x.sys.Verify(in.plan, trialrun.RunOptions{})
	if again.Verdict != trialrun.Nondeterministic && (again.Hash != r.Hash || again.First() != r.First()) {
		again.Note = fmt.Sprintf("two runs of one plan differ: first %s, then %s", r.Sentence(), again.Sentence())
		again.Verdict, again.Violations = trialrun.Nondeterministic, nil
	}
	return again
}

// conclude gives the test its verdict.
func (x *test) conclude(t testing.TB) {
	t.Helper()
	switch v := verdict.Decide(x.facts); {
	case v == verdict.Fail:
		t.Fail()
	case v == verdict.None:
		t.Errorf("NO VERDICT after %s: %s", phrase.Count(x.passes, "run"), x.facts.Undone[0])
	case x.found || x.passes == 0: // -run has selected none of the subtests
	case x.cfg.WantFailure != "":
		t.Errorf("Config.WantFailure: no run failed with %q (%s)", x.cfg.WantFailure, phrase.Count(x.passes, "run"))
	default:
		t.Logf("pass: %s, %s, %v of virtual time", phrase.Count(x.passes, "run"), phrase.Count(x.faults, "fault"), x.virtual)
	}
}
