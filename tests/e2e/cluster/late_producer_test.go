package cluster_test

import (
	"testing"

	"trial/sim/cluster"
)

func TestARunWaitsForAProducerThatBeginsAfterTheRecovery(t *testing.T) {
	p, err := cluster.ParsePlan("plan 1\nfor 1s\nbrokers 1\nnet latency=1ms bytes.per.ms=1000 tcp.timeout=9s\n" +
		"disk latency=1ms sync=1ms bytes.per.ms=1000\ntopic t partitions=1 replicas=1\nclient c1 producer start.ms=5000\n")
	if err != nil {
		t.Fatal(err)
	}
	if r := cluster.Run(p, cluster.RunOptions{}); r.Verdict != cluster.Pass {
		t.Error(r.Sentence())
	}
}
