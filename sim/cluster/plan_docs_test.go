package cluster_test

import (
	"os"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

func TestThePageOfActionsIsComplete(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/plans.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range plan.Verbs() {
		if !strings.Contains(string(page), "`"+v+" ") && !strings.Contains(string(page), "`"+v+"`") {
			t.Errorf("docs/reference/plans.md does not explain the action %s", v)
		}
	}
	_, example, _ := strings.Cut(string(page), "```\nplan 2\n")
	example, _, _ = strings.Cut(example, "```")
	if p, err := plan.ParsePlan("plan 2\n" + example); err != nil || len(p.Actions) != 5 {
		t.Errorf("the example of docs/reference/plans.md: %v", err)
	}
}
