package rounds

import (
	"trial/engine"
	"trial/sim"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

// UseLinuxTimeouts says whether the connections of programs and of real clients have the TCP timeouts of Linux from now on. Those among
// brokers and simulated clients always have the timeouts of the plan.
func UseLinuxTimeouts(stage *run.Stage, on bool) {
	sim.SetOnLinux(run.NetworkOf(stage), func(id engine.NodeID) bool { return on && id >= world.GuestID(0) && id < world.SetupID })
}
