package bytes

// GroupType is a type of groups whose assignment the coordinator computes.
type GroupType int8

// The types.
const (
	ConsumerGroup GroupType = iota
	ShareGroup
	StreamsGroup
)

// groupOtherRecord stands for a record that only shows that its group exists.
const groupOtherRecord int16 = -2

// counterparts has record types of share groups and streams groups, with the kind that has their meaning in a consumer group.
var counterparts = map[int16]struct {
	typ  GroupType
	kind int16
}{
	10: {ShareGroup, GroupMemberRecord}, 11: {ShareGroup, GroupEpochRecord}, 12: {ShareGroup, GroupTargetRecord},
	14: {ShareGroup, GroupCurrentRecord}, 15: {ShareGroup, groupOtherRecord},
	17: {StreamsGroup, GroupEpochRecord}, 19: {StreamsGroup, GroupMemberRecord}, 20: {StreamsGroup, GroupTargetRecord},
	22: {StreamsGroup, GroupCurrentRecord}, 23: {StreamsGroup, groupOtherRecord},
}

// decodeCounterpart decodes the epochs, and what only one member may have: the active tasks of a streams group.
func (g *ConsumerGroupRecord) decodeCounterpart(v *reader) {
	activeTasks := func() []OwnedPartition {
		list := heldPartitions(v, g.Type, g.Epoch)
		for range 2 { // standby and warm-up tasks
			heldPartitions(v, g.Type, g.Epoch)
		}
		return list
	}
	switch g.Kind {
	case GroupEpochRecord, GroupTargetRecord:
		g.Epoch = v.i32()
	case GroupCurrentRecord:
		g.Epoch, g.PreviousEpoch = v.i32(), v.i32()
		if g.Type == StreamsGroup {
			v.i8() // state
			g.Has, g.Revoking = activeTasks(), activeTasks()
		}
	}
}
