package liveness_test

import (
	"testing"

	"trial/checks"
	"trial/checks/liveness"
	"trial/clock"
)

func TestADescribedEngineNeedsNoISRAndHasTimeForItsLeases(t *testing.T) {
	c := liveness.New(0, checks.Timeouts{Patience: clock.Minute})
	v := &liveness.View{Nodes: []liveness.Node{{ID: 1, Up: true, Active: true, Controller: 1}}, Partitions: []liveness.Partition{{Name: "t-0", Leader: -1, Replicas: []int32{1}}}}
	v.At = c.Deadlines().V4
	c.Observe(v)
	if !c.Findings().Failed() || c.Findings().Fails() {
		t.Errorf("want only differences: %v", c.Findings().Violations())
	}
	v.Partitions[0].Leader = 1
	c.Observe(v)
	if !c.Settled() {
		t.Error("the run waits for the ISR")
	}
	v.At, v.Partitions[0].Leader = c.Deadlines().V3, -1
	c.Observe(v)
	if !c.Findings().Fails() {
		t.Error("a partition may stay without a leader")
	}
}
