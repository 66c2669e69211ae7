package cluster

import "testing"

func TestARunWaitsForAProducerThatBeginsAfterTheRecovery(t *testing.T) {
	p, err := ParsePlan("plan 1\nfor 1s\nbrokers 1\nnet latency=1ms bytes.per.ms=1000 tcp.timeout=9s\n" +
		"disk latency=1ms sync=1ms bytes.per.ms=1000\ntopic t partitions=1 replicas=1\nclient c1 producer start.ms=5000\n")
	if err != nil {
		t.Fatal(err)
	}
	if r := Run(p, RunOptions{}); r.Verdict != Pass {
		t.Error(r.Sentence())
	}
}
