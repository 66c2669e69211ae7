package kafka

import (
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/share"
	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/view"
)

// ShareWindow returns the records of a share group that are in flight, if this broker leads the partition and a member has
// fetched from it.
func (in Inspector) ShareWindow(group string, topic image.UUID, partition int32) (_ view.ShareWindow, found bool) {
	if in.b.shareManager == nil {
		return view.ShareWindow{}, false
	}
	return in.b.shareManager.Window(group, share.TP{Topic: topic, Partition: partition})
}

// ShareProgress returns the stored start offset of a share group in a partition, and the number of final records from there
// on, if this broker is the share coordinator.
func (in Inspector) ShareProgress(group string, topic image.UUID, partition int32) (start int64, complete int32, found bool) {
	k := state.Key{Group: group, Topic: topic, Partition: partition}
	m, code := in.b.coordinatorOf(shareTopic, k.String())
	if code != 0 {
		return 0, 0, false
	}
	return m.(*state.Coordinator).Progress(k)
}
