package rounds

import (
	"trial/engine"
	"trial/sim"
	"trial/sim/cluster/run"
)

// UseLinuxTimeouts gives all connections the TCP timeouts of Linux from now on, or else those of the plan. Without a call, only real
// clients have Linux's. A shorter timeout anywhere would be kinder than Linux: it frees a sender that waits for a dead peer, and it
// drops requests that would have arrived late.
func UseLinuxTimeouts(stage *run.Stage, on bool) {
	sim.SetOnLinux(run.NetworkOf(stage), func(engine.NodeID) bool { return on })
}
