package cluster_test

import (
	"encoding/binary"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka"
	"trial/sim"
	"trial/sim/cluster"
)

// A requester sends every API, and the rules of responses check the answers.
func TestRandomRequestsOfEveryAPI(t *testing.T) {
	t.Parallel()
	p, err := cluster.Draw(1, cluster.Options{Scenario: "light", For: 25 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	c, err := workload.Parse("requester partitions=3 every.ms=1 request.ms=2000 until.ms=25000 shares=1")
	if err != nil {
		t.Fatal(err)
	}
	p.Faults, p.Clients = nil, append(p.Clients, cluster.Client{Name: "c9", Config: c})
	for _, name := range []string{"offsets.topic.num.partitions", "transaction.state.log.num.partitions", "share.coordinator.state.topic.num.partitions",
		"group.initial.rebalance.delay.ms"} {
		p.Set(name, "1")
	}
	sent := map[int16]bool{}
	r := cluster.Run(p, cluster.RunOptions{OnFrame: func(f sim.Frame) {
		if !f.Response && int32(f.From) > p.Brokers {
			sent[int16(binary.BigEndian.Uint16(f.Data))] = true
		}
	}})
	if r.Failed() {
		t.Error(r.Sentence())
	}
	for _, key := range append(kafka.DisturbedAPIs(), 88, 89, 93, 94) {
		if !sent[key] {
			t.Errorf("%s is not sent", kmsg.NameForKey(key))
		}
	}
	for _, e := range r.Evaluations {
		if e.Rule[0] == 'R' && e.Rule != "R7" && e.Evaluated < 100 { // R7 is about the errors of groups and transactional producers
			t.Errorf("%s was evaluated only %d times", e.Rule, e.Evaluated)
		}
	}
}
