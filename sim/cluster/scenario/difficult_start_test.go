package scenario

import (
	"strconv"
	"testing"

	"trial/client/workload"
	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
)

// A change of min.insync.replicas before the prepared cluster has a leader would leave it without one, unless that is repaired.
func TestAPreparedClusterGetsNoEarlyChangeOfMinISR(t *testing.T) {
	for _, repaired := range []bool{false, true} {
		p := plan.Plan{Start: plan.Start{Offset: 5}, Clients: []plan.Client{{Config: workload.Config{Upkeep: 1}}}}
		p.Set(configs.WeaknessesRepaired, strconv.FormatBool(repaired))
		if fitStart(&p); (p.Start.Offset == 5) != repaired {
			t.Errorf("repaired: %v; the plan starts with %+v", repaired, p.Start)
		}
	}
}
