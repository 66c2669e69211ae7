package run

import (
	"slices"
	"testing"

	"trial/checks"
)

func TestConsequencesAreGuaranteesWithoutACycle(t *testing.T) {
	var follow func(path ...string)
	follow = func(path ...string) {
		for _, next := range consequences[path[len(path)-1]] {
			if slices.Contains(path, next) || checks.RuleTitle(next) == next || checks.ClassOf(next) != checks.Guarantee {
				t.Fatalf("%s follows from %v", next, path)
			}
			follow(append(path, next)...)
		}
	}
	for rule := range consequences {
		follow(rule)
	}
}

func TestOnlyProcessingTwiceFollowsFromAnotherPartition(t *testing.T) {
	cause := checks.Violation{Rule: "T1", Partition: "out-0"}
	for rule, want := range map[string]bool{"T8": true, "T3": false} {
		if got := followsFrom(checks.Violation{Rule: rule, Partition: "in-0"}, cause); got != want {
			t.Errorf("%s follows: %v", rule, got)
		}
	}
}

func TestACauseExplainsNoIndependentViolation(t *testing.T) {
	type v = checks.Violation
	for _, c := range []struct {
		cause, other v
		follows      bool
	}{
		{v{Rule: "L3", At: 5, Offset: 5}, v{Rule: "L4", At: 6, Offset: 5}, true},
		{v{Rule: "L3", At: 5, Offset: 5}, v{Rule: "L4", At: 2, Offset: 2}, false},
		{v{Rule: "G5", Group: "g1"}, v{Rule: "G6", Group: "g1"}, true},
		{v{Rule: "G5", Group: "g1"}, v{Rule: "G6", Group: "g2"}, false},
		{v{Rule: "L9", Code: "corrupt"}, v{Rule: "V5", Code: "fetch"}, true},
		{v{Rule: "L9", Code: "corrupt"}, v{Rule: "V5", Code: "produce"}, false},
		{v{Rule: "L8", Code: "ends-early"}, v{Rule: "L6", Code: "skipped"}, false},
		{v{Rule: "L1", Code: "wrong-offset"}, v{Rule: "L4"}, false},
	} {
		if followsFrom(c.other, c.cause) != c.follows {
			t.Errorf("%+v", c)
		}
	}
}
