package scenario

import (
	"testing"

	"trial/client/workload"
	"trial/sim/cluster/plan"
)

// A broker rejects a batch that is larger than a segment. With acks=0 its records would be lost without a fault.
func TestCalmPlansSendNoBatchThatIsLostUnnoticed(t *testing.T) {
	checked := 0
	for seed := range uint64(300) {
		p, err := Draw(seed, Options{Scenario: "calm", Mode: plan.Unbounded})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range p.Clients {
			if c.Role != workload.Producer || c.Acks != 0 {
				continue
			}
			checked++
			if limit := p.SettingOr("internal.segment.bytes", 1<<30); int64(max(c.BatchBytes, c.EdgeBytes+1)) > limit {
				t.Errorf("seed %d: %s, but a segment has %d bytes", seed, c.Config.String(), limit)
			}
		}
	}
	if checked == 0 {
		t.Error("no producer has acks=0")
	}
}
