package cluster_test

import (
	"testing"

	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

func TestClientsThatThePlanStopsNeedNotProgress(t *testing.T) {
	const (
		head = `plan 1
scenario core
for 10s
set offsets.topic.num.partitions=1
topic t partitions=2 replicas=3 min.insync.replicas=2
topic u partitions=1 replicas=3 min.insync.replicas=2
`
		producer = "client c1 producer topics=2 partitions=2 rate=2"
		worker   = " worker topics=2 partitions=2 output=1 group=1 group.session.ms=6000 max.poll.ms=10000"
		group    = producer + "\nclient c2" + worker + "\nclient c3" + worker
	)
	for name, lines := range map[string]string{
		"a finished producer":    producer + " records=5\nminority kill n2",
		"a refused upgrade":      group + " protocol=consumer start.ms=5000\nset group.consumer.migration.policy=disabled",
		"a full group":           group + "\nset group.max.size=1",
		"a deleted output topic": group + "\ndo 5s delete u",
	} {
		p, err := cluster.ParsePlan(head + lines)
		if err != nil {
			t.Fatal(err)
		}
		if r := cluster.Run(p, cluster.RunOptions{}); r.Verdict != cluster.Pass {
			t.Errorf("%s: %s", name, r.Sentence())
		}
	}
}

func TestGeneratedClientsObeyTheLimitsOfTheCaller(t *testing.T) {
	for seed := range uint64(25) {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: plan.Core, Set: []cluster.Setting{
			{Key: "group.min.session.timeout.ms", Value: "6000"}, {Key: "transaction.max.timeout.ms", Value: "2000"},
			{Key: "group.coordinator.rebalance.protocols", Value: "classic"},
		}})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range p.Clients {
			if c.GroupSessionMs > 0 && c.GroupSessionMs < 6000 || c.TxnTimeoutMs > 2000 || c.Protocol != 0 {
				t.Errorf("seed %d: the brokers would refuse %s %v", seed, c.Name, c.Config)
			}
		}
	}
}
