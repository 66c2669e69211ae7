package run

import (
	"testing"

	"trial/client/workload"
	"trial/sim/cluster/plan"
)

func TestOnlyReadCommittedConsumersWaitForAnOpenTransaction(t *testing.T) {
	for _, c := range []struct {
		committed  int
		hang, want bool
	}{{0, false, true}, {0, true, true}, {1, false, true}, {1, true, false}} {
		var k plan.Client
		k.Role, k.Committed = workload.Consumer, c.committed
		if got := mustDeliver([]plan.Client{k}, c.hang); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
