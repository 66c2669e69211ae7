package run

import (
	"trial/engine/kafka"
	"trial/sim/cluster/world"
)

// settled reports whether the liveness rules held in the latest view, and no request awaits its response.
func (r *run) settled() bool { return r.panel.Settled() && !r.panel.Waits() }

// converged reports whether the checks that compare nodes (C1, C3, C4) may begin. The liveness rules cover the partitions, and
// followsController covers the metadata log. It only ends waits: a node that never catches up must fail those checks, not prevent them.
func (r *run) converged() bool {
	newest := r.NewestImage().Offset()
	for k := int32(1); k <= r.Plan.Brokers; k++ {
		if b := world.BrokerOf(r.Cluster, k); b != nil && !followsController(b, newest) {
			return false
		}
	}
	return r.settled()
}

// followsController reports whether a node has applied all metadata except the latest no-op records, including a record of the current
// quorum epoch. It is not enough to know the new controller: the node keeps its uncommitted records until its first fetch from there.
func followsController(b *kafka.Broker, newest int64) bool {
	return b.Image().Epoch() == b.View().ControllerEpoch && newest-b.Image().Offset() <= 2
}
