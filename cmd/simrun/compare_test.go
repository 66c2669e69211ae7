package main

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/cluster/plan"
)

func TestPartitionsDecideAComparisonOnlyIfLuckCannot(t *testing.T) {
	for scenario, agree := range map[string]bool{plan.Comparable: false, plan.Mixed: true} {
		p, err := plan.ParsePlan("plan 2\nscenario " + scenario + "\nfor 20s\ntopic t replicas=3 assignment=1:2:3\nclient c1 producer\nfaults\n4s stop n3 for 0.5s")
		if err != nil {
			t.Fatal(err)
		}
		quick := p.Clone()
		quick.Set("trial.shutdown.ends.session", "true")
		c := compareSides([]*side{runSide(p), runSide(quick)})
		var text strings.Builder
		c.print(cli.NewScreen(&text))
		if c.Agree != agree || len(c.Partitions) != 1 || !strings.Contains(text.String(), "ISR {n1, n2}") {
			t.Errorf("scenario %s: agree %t, want %t and one difference:\n%s", scenario, c.Agree, agree, &text)
		}
	}
}
