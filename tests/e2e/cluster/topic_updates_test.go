package cluster_test

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// Under load, partitions are added to a topic and its configs change, another topic is created, and a
// third one is deleted. Clients write to the new partitions, and only deleted records are lost.
func TestTopicsChangeUnderLoad(t *testing.T) {
	t.Parallel()
	for _, seed := range sweep.Seeds(t, 1, 2) {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: "calm", Acks: "all", For: 30 * clock.Second, Topics: []cluster.Topic{
			{Name: "orders", Partitions: 2, Replicas: 3, Configs: []cluster.Setting{{Key: plan.MinISR, Value: "2"}}},
			{Name: "old", Partitions: 2, Replicas: 3, Until: clock.Instant(12 * clock.Second)},
			{Name: "returns", Partitions: 3, Replicas: 3, From: clock.Instant(11 * clock.Second)},
		}})
		if err != nil {
			t.Fatal(err)
		}
		at := clock.Instant(10 * clock.Second)
		p.Updates = []plan.Update{{At: at, Topic: "orders", Setting: cluster.Setting{Key: "partitions", Value: "5"}}, {At: at, Topic: "orders", Setting: cluster.Setting{Key: "retention.ms", Value: "600000"}}}
		for i := range p.Clients {
			p.Clients[i].MetadataAgeMs = 2000
		}
		if p, err = cluster.ParsePlan(p.String()); err != nil {
			t.Fatal(err)
		}
		acked, last := map[string]int64{}, clock.Instant(0) // by partition; time of the last acknowledgement in the deleted topic
		r := cluster.Run(p, cluster.RunOptions{OnFact: func(at clock.Instant, _ engine.NodeID, _ engine.Incarnation, f engine.Fact) {
			if a, ok := f.(view.ProduceAcked); ok {
				acked[plan.PartitionName(a.Topic, a.Partition)] += a.Batch.Last - a.Batch.Base + 1
				if a.Topic == "old" {
					last = at
				}
			}
		}})
		if r.Failed() {
			t.Errorf("seed %s: %s", plan.SeedString(seed), r.Sentence())
		}
		for _, part := range []string{"orders-2", "orders-3", "orders-4", "returns-0", "returns-1", "returns-2"} {
			if sweep.Fixed() && acked[part] == 0 { // the producers of another seed may skip a partition
				t.Errorf("seed %s: no record was acknowledged by %s", plan.SeedString(seed), part)
			}
		}
		endedEarly := last < p.Topics[1].Until-clock.Instant(clock.Second)
		if r.Lost > 0 || sweep.Fixed() && endedEarly || last > p.Topics[1].Until.Add(5*clock.Second) {
			t.Errorf("seed %s: %d records were lost; the topic deleted at %v took writes until %v", plan.SeedString(seed), r.Lost, p.Topics[1].Until, last)
		}
	}
}

func TestWrongTopicUpdates(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{ // unordered: each line is a case of its own
		"update 9s other partitions=9":       "no topic other",
		"update 9s t partitions=1":           "the number can only increase",
		"update 9s t partitions=many":        "the number can only increase",
		"update 9s t retention.ms=soon":      "retention.ms",
		"update 9s t retention.span=1":       "no topic config retention.span",
		"update 9s t cleanup.policy=compact": "cannot change during a run",
		"update 9s t min.insync.replicas=1":  "needs mode unbounded",
	} {
		if _, err := changing(t, line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}
