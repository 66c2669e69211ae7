package bubble

import (
	"testing"

	"trial/sim/cluster/plan"
)

func TestADescribedBrokerMayAdvertiseItsOwnAddress(t *testing.T) {
	c := &Cluster{plan: plan.Plan{Brokers: 2, Engine: &plan.Engine{Described: true}}}
	if got := c.withHostName(plan.NodeIP(2).String() + ":9092"); got != "n2:9092" {
		t.Errorf("a client dials %s", got)
	}
}
