package why

import (
	_ "embed"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

//go:embed testdata/truncation.plan
var truncation string

// With this bug a follower truncates committed records when it gets a new leader. So the end of the old leader decides.
func TestTheEndOfTheLeaderDecides(t *testing.T) {
	p, err := plan.ParsePlan(truncation)
	if err != nil {
		t.Fatal(err)
	}
	r := recording.Run(p)
	turn := Search(r, Options{})
	var told []string
	for _, s := range explain.Happened(r, r.Result.Violations[0], turn.After.At) {
		told = append(told, s.Text)
	}
	if text := strings.Join(told, "\n"); !strings.Contains(text, "n1 was shut down.") {
		t.Errorf("the turn is %+v, after %+v\n%s", turn.After, turn.Before, text)
	}
	if turn.Before.Fails == turn.Before.Of {
		t.Errorf("the failure was inevitable before: %+v", turn.Before)
	}
}
