package explore

import (
	"fmt"
	"slices"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

func TestObserverDoesNotChangeTheRun(t *testing.T) {
	p, err := scenario.Draw(0xa5000001, scenario.Options{For: 6 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	observed, seen := Run(p)
	if plain := run.Run(p, run.RunOptions{}); plain.Hash != observed.Hash {
		t.Errorf("hash %#x with an observer, %#x without", observed.Hash, plain.Hash)
	}
	names := map[string]bool{}
	for i, s := range seen.Features() {
		if names[seen.Name(i)] {
			t.Errorf("two features have the name %q", seen.Name(i))
		}
		names[seen.Name(i)] = true
		if i > 0 && s.At < seen.Features()[i-1].At {
			t.Errorf("%q comes after a later feature", seen.Name(i))
		}
	}
	for _, want := range []string{"leader", "broker unfenced", "quorum role candidate to leader"} {
		if !names[want] {
			t.Errorf("%q is missing in %d features", want, len(names))
		}
	}
}

// hunted makes n trials with invented results, and returns what was chosen.
func hunted(t *testing.T, n int) (s *Search, chosen []string) {
	s = NewSearch(Options{Draw: scenario.Options{For: 10 * clock.Second}, First: 0xa5000010})
	for i := range n {
		x, err := s.Next()
		if err != nil {
			t.Fatal(err)
		}
		chosen = append(chosen, fmt.Sprint(x.Origin, x.Changes, x.Plan))
		seen := NewObserver()
		for k := range 9 {
			seen.add(clock.Instant(k)*clock.Instant(clock.Second), engine.NodeID(1+k%3), fmt.Sprint("event ", i*k), nil)
		}
		s.Done(&x, &run.Result{Verdict: run.Pass, Events: int64(1000 + i%7)}, seen)
	}
	return s, chosen
}

// A hunt chooses plans before earlier runs have ended. A later hunt must run those that never ended.
func TestSeedsThatDidNotRunAreNotCounted(t *testing.T) {
	s := NewSearch(Options{Draw: scenario.Options{For: 10 * clock.Second}, First: 1, Plain: true})
	first, err := s.Next()
	if err != nil {
		t.Fatal(err)
	}
	for range 4 {
		_, _ = s.Next()
	}
	if s.Done(&first, &run.Result{Verdict: run.Pass}, NewObserver()); s.Seeds() != 1 {
		t.Errorf("%d seeds", s.Seeds())
	}
}

func TestSearchDependsOnlyOnItsSeed(t *testing.T) {
	const trials = 120
	_, a := hunted(t, trials)
	s, b := hunted(t, trials)
	if !slices.Equal(a, b) {
		t.Error("two searches with one seed have chosen different plans")
	}
	if seeds := s.Seeds(); seeds < trials/4 || seeds > trials*3/4 {
		t.Errorf("%d of %d plans come from new seeds", seeds, trials)
	}
	for _, k := range s.Kept() {
		text := k.Plan.String()
		if p, err := plan.ParsePlan(text); err != nil || p.String() != text {
			t.Fatalf("a changed plan cannot be read again: %v\n%s", err, text)
		}
	}
	s.Forget()
	for range 100 {
		if x, err := s.Next(); err != nil || x.Plan.Validate() != nil {
			t.Fatalf("after Forget: %v, %v", err, x.Plan.Validate())
		}
	}
}

func TestEachChangeIsPossible(t *testing.T) {
	s, _ := hunted(t, 40)
	for _, c := range changes {
		done := 0
		for range 100 {
			k := s.list[s.choices.Pick(len(s.list))]
			m := mutation{s: s, draw: s.choices, p: s.kept[k.Plan].Plan.Clone(), at: k.At, node: k.Node}
			if !c.do(&m) {
				continue
			}
			done++
			m.removeForeign()
			if err := m.p.Validate(); err != nil {
				t.Errorf("%s: %v", c.name, err)
			}
		}
		if done == 0 {
			t.Errorf("%s was never possible", c.name)
		}
	}
}

func TestFailureKindIsRuleAndSituation(t *testing.T) {
	kind := func(rule, reason string) string {
		return FailureKind(&run.Result{Violations: []checks.Violation{{Rule: rule, Reason: reason}}})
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
