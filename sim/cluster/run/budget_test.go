package run

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// Without ELR, a leader that loses data after it has proposed to be the last in-sync replica is elected again (case C1).
func TestTheBudgetKnowsProposedISRs(t *testing.T) {
	p, err := scenario.Draw(1, scenario.Options{Scenario: "calm"})
	if err != nil {
		t.Fatal(err)
	}
	p.ELR = false
	r := newRun(p, RunOptions{BlackBox: true})
	r.start()
	r.until(clock.Instant(4 * clock.Second))
	topic := r.NewestImage().Topic(p.Topics[0].Name)
	now := topic.Partitions[0]
	for _, epoch := range []int32{now.PartitionEpoch - 1, now.PartitionEpoch} {
		r.onFact(r.Now(), 1, 1, view.ISRProposed{
			TP: view.TP{Topic: topic.Name, ID: view.TopicID(topic.ID)}, PartitionEpoch: epoch, ISR: []view.ISRMember{{Broker: now.Leader}},
		})
		ok, why := r.Budget().Allow(faults.Power, plan.NodeName(now.Leader))
		if outdated := epoch < now.PartitionEpoch; ok != outdated || !ok && !strings.Contains(why, "has proposed") {
			t.Errorf("proposal in partition epoch %d of %d: allowed %v: %s", epoch, now.PartitionEpoch, ok, why)
		}
	}
}
