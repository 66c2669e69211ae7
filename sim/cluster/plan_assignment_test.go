package cluster_test

import (
	"reflect"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

func TestAnAssignmentStartsOverAndReadsBack(t *testing.T) {
	p, err := plan.ParsePlan("plan 2\ntopic t partitions=3 replicas=2 assignment=3:1,2:3\ndo 5s reassign t-2 1:2\ndo 6s reassign t-2 cancel")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := p.Topics[0].Spec().Assignment, [][]int32{{3, 1}, {2, 3}, {3, 1}}; !reflect.DeepEqual(got, want) {
		t.Errorf("assignment %v, want %v", got, want)
	}
	if again, err := plan.ParsePlan(p.String()); err != nil || !reflect.DeepEqual(again, p) {
		t.Errorf("%v:\n%v", err, again)
	}
}

func TestWrongReplicasAreRefused(t *testing.T) {
	for lines, want := range map[string]string{
		" assignment=1:1":                           "different brokers",
		" assignment=1:2,1:4":                       "1:4 must have 2 different",
		" assignment=1:2:3":                         "different brokers",
		" assignment=n1:n2":                         "not a list of broker ids",
		" assignment=1:2\nnode n1 roles=controller": "the broker ids are [2 3]",
		"\ndo 5s reassign t-3 1:2":                  "no partition t-3",
		"\ndo 5s reassign t-0 1:1":                  "different brokers",
		"\ndo 5s reassign t-0 1:2,2:3":              "for example",
	} {
		if _, err := plan.ParsePlan("plan 2\ntopic t partitions=3 replicas=2" + lines); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", lines, err, want)
		}
	}
}
