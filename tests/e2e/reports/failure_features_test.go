package reports

import (
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service/failure"
)

func TestAnEntryAcceptsOnlyItsFeature(t *testing.T) {
	t.Chdir(t.TempDir())
	e := &plan.Engine{Name: "mine", Described: true, Offer: &plan.Offer{Broken: []plan.BrokenFeature{{Code: "groups"}, {Code: "transactions"}}}}
	err := readAccepted(t, e, `- {accepted: later, kind: FEATURE, subject: groups}
- {accepted: corrected, kind: FEATURE, subject: idempotence}
- {accepted: not mine, kind: FEATURE, subject: transactions, trial: other.yaml}`)
	if left := failure.BrokenFeatures(e); err != nil || len(left) != 1 || left[0].Code != "transactions" {
		t.Errorf("%v, %v", left, err)
	}
	sum := failure.Of(&run.Result{Plan: plan.Plan{Engine: e}})
	wantIn(t, sum.Lines(true).String(), "(groups), left out of all runs: later", "(idempotence), in no run")
}
