package cluster_test

import (
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/shrink"
)

const manyActions = `plan 1
seed 0x2a
mode unbounded
for 8s
brokers 3
net latency=5ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=2ms bytes.per.ms=500000
topic orders replicas=3
do 1s producer shop topic=orders rate=50
do 1s producer desk topic=orders rate=10
do 2s create other
do 3s send desk orders value=hello
do 4s kill leader of orders-0 for 1s
do 6s send desk orders value=late
faults
`

// A shrunk plan has only the actions that its result needs.
func TestActionsAreShrunk(t *testing.T) {
	p, err := plan.ParsePlan(manyActions)
	if err != nil {
		t.Fatal(err)
	}
	small, _, _ := shrink.Plan(p, shrink.Options{Budget: 30, KeepTimes: true, Showing: func(r *run.Result) bool { return r.Acked > 100 && r.Faults > 0 }})
	if len(small.Actions) != 2 || small.Actions[0].Args[0] != "shop" || small.Actions[1].Verb != "kill" {
		t.Errorf("shrunk to\n%v", small)
	}
}
