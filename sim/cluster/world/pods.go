package world

import (
	"slices"

	"trial/checks/bytes"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/weakness"
	"trial/faults"
	"trial/sim/cluster/plan"
)

var (
	_ faults.Pods   = Target{}
	_ faults.Graces = Target{}
)

// GraceOf returns the grace period of a node's pod.
func (t Target) GraceOf(node string) clock.Duration {
	if g := t.Plan.Node(int32(t.NodeID(node))).Grace; g != nil {
		return *g
	}
	return faults.Grace
}

// NewPod empties the ephemeral volumes of a node.
func (t Target) NewPod(node string) {
	id := t.NodeID(node)
	if id >= FirstClientID {
		return
	}
	if b := t.brokerProcess(id); b != nil {
		b.NewPod()
	}
	spec := t.Plan.Node(int32(id))
	var emptied []int
	for v := range t.Volumes(id) {
		if spec.Ephemeral(v) {
			emptied = append(emptied, v)
		}
	}
	t.empty(id, emptied)
}

// empty replaces volumes of a stopped node by empty ones.
func (t Target) empty(id engine.NodeID, emptied []int) {
	if len(emptied) == 0 {
		return
	}
	t.FaultLog.before(id)
	for _, v := range emptied {
		vol := t.Volume(id, engine.VolumeID(v))
		for _, f := range vol.SnapshotOf(bytes.MetadataDir) { // the other copies may be damaged
			t.KeepMetadata(vol, f.Path)
		}
		t.WipeDisk(id, engine.VolumeID(v))
	}
	t.Emptied[id-1], t.lossy[id-1] = true, true
	t.FaultLog.wipe(id, emptied)
}

// Zone returns the names of the nodes in a zone.
func (t Target) Zone(name string) []string { return t.Plan.NodesInZone(name) }

// Ready is the readiness probe of a Strimzi pod: a broker is unfenced, and a controller knows the
// active controller.
func (t Target) Ready(node string) bool {
	id := int32(t.NodeID(node))
	b := t.State(id)
	if b == nil {
		return false
	}
	if !t.Plan.IsBroker(id) {
		return b.View().ControllerID >= 0
	}
	return t.Serves(t.NewestImage(), id)
}

// quorumLag is the largest number of metadata records that a caught-up controller may be missing.
// The active controller writes no-op records all the time.
const quorumLag = 8

// Spare reports whether a node may be restarted now, by the rules of Strimzi's KafkaRoller. The active
// controller is restarted after the other controllers. A controller is restarted only if a majority
// without it has caught up; of two controllers, the other one must have caught up. A broker is restarted
// only if its partitions stay writable with acks=all. Partitions that need all replicas for that do not
// count.
func (t Target) Spare(node string, queue []string) bool {
	id := int32(t.NodeID(node))
	if t.Plan.IsVoter(id) && !t.mayRestartVoter(id, queue) {
		return false
	}
	return t.mayRestartBroker(id)
}

func (t Target) mayRestartVoter(id int32, queue []string) bool {
	voters := t.Plan.Voters()
	active, ok := t.ActiveController()
	otherVoter := func(n string) bool { return n != active && t.Plan.IsVoter(int32(t.NodeID(n))) }
	if ok && active == t.NodeName(engine.NodeID(id)) && slices.ContainsFunc(queue, otherVoter) {
		return false
	}
	if len(voters) == 1 {
		return true
	}
	newest, caughtUp := t.NewestImage().Offset(), 0
	for _, v := range voters {
		if b := t.State(v); v != id && b != nil && !t.World.Paused(engine.NodeID(v)) && b.View().MetadataOffset+quorumLag >= newest {
			caughtUp++
		}
	}
	return 2*caughtUp > len(voters) || len(voters) == 2 && caughtUp == 1
}

func (t Target) mayRestartBroker(id int32) bool {
	im := t.NewestImage()
	look := configs.Lookup{Image: im, Node: -1, Static: t.Plan.SettingsAt(t.Now())}
	for _, topic := range im.Topics() {
		minISR := int(look.Int(topic.Name, plan.MinISR)) // the current value, which an administrator may have changed
		for _, p := range topic.Partitions {
			in := slices.Contains(p.ISR, id)
			switch {
			case !slices.Contains(p.Replicas, id) || len(p.Replicas) <= minISR:
			case len(p.ISR) < minISR || len(p.ISR) == minISR && in:
				return false
			}
		}
	}
	return true
}

// Unelectable returns the weakness by which a partition gets no leader except in an unclean election, or "".
func (w *Cluster) Unelectable(p *image.Partition) weakness.Kind {
	switch {
	case p.Leader >= 0 || len(p.ISR) > 0:
	case len(p.ELR)+len(p.LastKnownELR) == 0 && w.Plan.Setting(configs.KeptLastLeader) != "true":
		return weakness.ClearedELR
	case len(p.ELR) > 0 && !slices.ContainsFunc(p.ELR, func(id int32) bool { return slices.Contains(p.Replicas, id) }) && w.Plan.Setting(configs.WeaknessesRepaired) != "true":
		return weakness.RemovedELRMember
	}
	return ""
}

// MayBeOffline reports whether a partition may stay without a leader. Either it is Unelectable, or all members of ISR and ELR
// came back with empty volumes. These are new directories, and the controller elects no replica in
// a directory that it does not know. It may not get to know the directory in time (KIP-858).
func (w *Cluster) MayBeOffline(p *image.Partition) bool {
	if w.Plan.Engine.Promise() != plan.InISR || w.Plan.Engine.OwnDesign() && w.Plan.Mode != plan.Unbounded {
		return false
	}
	if w.Unelectable(p) != "" {
		return true
	}
	if p.Leader >= 0 || !slices.ContainsFunc(p.Replicas, w.wasEmptied) {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(p.ISR, p.ELR), func(id int32) bool { return !w.wasEmptied(id) })
}

func (w *Cluster) wasEmptied(id int32) bool { return int(id) <= len(w.Emptied) && w.Emptied[id-1] }
