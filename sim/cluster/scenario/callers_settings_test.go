package scenario

import (
	"testing"

	"trial/sim/cluster/plan"
)

func TestGeneratedPlansHonourTheCallersSettings(t *testing.T) {
	set := []plan.Setting{
		{Key: plan.DefaultReplicas, Value: "2"}, {Key: plan.DefaultPartitions, Value: "5"}, {Key: "log.retention.hours", Value: "1"},
		{Key: "log.segment.bytes", Value: "2000000"}, {Key: "fetch.max.bytes", Value: "77777"},
	}
	for seed := range uint64(60) {
		p, err := Draw(seed, Options{Scenario: []string{plan.Core, plan.All}[seed%2], Set: set})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for _, topic := range p.Topics {
			if topic.Partitions != 5 || topic.Replicas != 2 || p.Config(&topic, "retention.ms") != "" || p.Config(&topic, plan.SegmentBytes) != "" {
				t.Errorf("seed %d has the topic %+v", seed, topic)
			}
		}
		if got := p.Setting("fetch.max.bytes"); got != "77777" {
			t.Errorf("seed %d has fetch.max.bytes=%s", seed, got)
		}
	}
}

func TestLosslessPlansKeepTwoReplicas(t *testing.T) {
	for seed := range uint64(125) {
		p, err := Draw(seed, Options{Scenario: plan.Core, Mode: plan.Lossless, Set: []plan.Setting{{Key: plan.MinISR, Value: "1"}}})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range p.Clients {
			if c.Anew != 0 && c.MinISR < 2 {
				t.Errorf("seed %d: %s may leave a partition with one replica", seed, c.Name)
			}
		}
	}
}
