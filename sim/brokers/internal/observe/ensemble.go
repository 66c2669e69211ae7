package observe

import "github.com/twmb/franz-go/pkg/kbin"

// leaderInfo is the type of the packet in which a leader of ZooKeeper proposes its epoch (Leader.LEADERINFO).
const leaderInfo = 17

// FirstQuorumPacket gets the first bytes that a ZooKeeper server writes to a follower. Without brokers, the server with the
// highest epoch counts as the controller.
func (o *Observer) FirstQuorumPacket(id int32, packet []byte) {
	r := kbin.Reader{Src: packet}
	kind := r.Int32()
	epoch := r.Int32() // the upper half of a zxid
	if o.plan.Engine.IsEnsemble() && r.Ok() && kind == leaderInfo {
		o.sawController(o.nodes[id], id, epoch)
	}
}
