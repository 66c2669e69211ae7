package run

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

func TestInspectionChangesNoRunAndEndsADamagedOne(t *testing.T) {
	p, err := scenario.Draw(1, scenario.Options{Scenario: "light", For: 3 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	plain := Run(p, RunOptions{})
	p.Inspect = true
	if p, err = plan.ParsePlan(p.String()); err != nil {
		t.Fatal(err)
	}
	if res := Run(p, RunOptions{}); res.Failed() || res.Hash != plain.Hash {
		t.Errorf("hash %x, without inspection %x: %v", res.Hash, plain.Hash, res.Violations)
	}
	r := newRun(p, RunOptions{})
	r.At(clock.Instant(2*clock.Second), func() { r.Broker(2).Image().Topic("t").Partition(0).Replicas = nil })
	r.execute()
	if v := r.result().Violations; len(v) == 0 || v[0].Rule != "ASSERT" || !strings.Contains(v[0].Reason, "n2: broken invariant: t-0") {
		t.Errorf("violations %v", v)
	}
}
