package main_test

import (
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/cmd/simrun/explore"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

func TestTheCorpusKeepsAPassingPlanForEachFeature(t *testing.T) {
	s := explore.NewSearch(explore.Options{})
	probe := func(name string, hits int64) []run.Probe { return []run.Probe{{Name: name, Hits: hits}} }
	for i, c := range []struct {
		result run.Result
		found  int
		kept   bool
	}{
		{run.Result{Verdict: run.Failed, Probes: probe("a", 2)}, 2, false},
		{run.Result{Verdict: run.Pass, Probes: probe("a", 2)}, 0, true},
		{run.Result{Verdict: run.Pass, Probes: probe("a", 3)}, 0, false},
		{run.Result{Verdict: run.Pass, Probes: probe("a", 4)}, 1, true},
		{run.Result{Verdict: run.Pass, Probes: probe("mutant.reached", 1)}, 0, false},
	} {
		found, kept := s.Done(&explore.Trial{}, &c.result, nil)
		if found != c.found || kept != c.kept || !s.Reached("a") || s.Reached("b") {
			t.Errorf("run %d has %d new features; it is kept: %v", i, found, kept)
		}
	}
}

// A hunt chooses plans before earlier runs have ended. A later hunt must run those that never ended.
func TestSeedsThatDidNotRunAreNotCounted(t *testing.T) {
	s := explore.NewSearch(explore.Options{Draw: scenario.Options{For: 10 * clock.Second}, First: 1})
	first, err := s.Next()
	if err != nil {
		t.Fatal(err)
	}
	for range 4 {
		_, _ = s.Next()
	}
	if s.Done(&first, &run.Result{Verdict: run.Pass}, nil); s.Seeds() != 1 {
		t.Errorf("%d seeds", s.Seeds())
	}
}

func TestFailureKindIsRuleAndSituation(t *testing.T) {
	kind := func(rule, reason string) string {
		return explore.FailureKind(&run.Result{Violations: []checks.Violation{{Rule: rule, Reason: reason}}})
	}
	said := checks.Violation{Rule: "W13"}
	said.Say("n%d truncated %s from %d to %d", 2, "orders", 235, 214)
	if got := explore.FailureKind(&run.Result{Violations: []checks.Violation{said}}); got != "W13 # truncated # from # to #" { // as stored hunts have it
		t.Errorf("a checker's violation has the kind %q", got)
	}
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"n2 truncated t-0 from 235 to 214", "n1 truncated t-4 from 5 to 1", true},
		{"the ISR n1, n2 and n3 has no leader", "the ISR n2 has no leader", true},
		{`group "a b" has no member`, `group "c" has no member`, true},
		{"n2 truncated t-0 from 235 to 214", "n2 truncated t-0 fully", false},
	} {
		if a, b := kind("W13", c.a), kind("W13", c.b); (a == b) != c.same {
			t.Errorf("%q and %q: %q, %q", c.a, c.b, a, b)
		}
	}
	if kind("W13", "x") == kind("W3", "x") {
		t.Error("two rules have the same kind of failure")
	}
}
