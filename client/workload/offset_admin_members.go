package workload

import (
	"fmt"

	"trial/client"
)

// manage changes a group that has members at most times. The coordinator rejects most changes while they are there:
// with UNKNOWN_MEMBER_ID, GROUP_SUBSCRIBED_TO_TOPIC or NON_EMPTY_GROUP.
func (w *offsetAdmin) manage(at targetOffset) {
	again := func() { w.pause(w.begin) }
	switch w.rng.Pick(8) {
	case 0:
		w.remove()
	case 1, 2:
		done := w.recordCommit(at, -1)
		w.a.DeleteOffset(w.group(), at.topic, at.partition, func(r client.AdminReply) {
			done(r.Outcome, r.Code)
			again()
		})
	case 3, 4:
		end := w.invoke(fmt.Sprintf("remove a member of group %s", w.group()))
		w.a.RemoveMember(w.group(), w.rng.Pick(10), func(r client.AdminReply) {
			end(r)
			again()
		})
	default:
		w.rewind(at, again)
	}
}

// maxRewind keeps offsets near the log if that begins at a high offset.
const maxRewind = 1 << 20

// rewind sets a committed offset back, as with kafka-consumer-groups.sh --reset-offsets.
func (w *offsetAdmin) rewind(at targetOffset, then func()) {
	w.inProgress++
	w.a.GroupOffsetsNow(w.group(), at.topic, []int32{at.partition}, func(offsets []client.GroupOffset, code int16) {
		w.inProgress--
		if code != 0 || len(offsets) != 1 || offsets[0].Offset <= 0 {
			then()
			return
		}
		least := max(offsets[0].Offset-maxRewind, 0)
		o := client.GroupOffset{TopicPartition: client.TopicPartition{Topic: at.topic, Partition: at.partition}, Offset: least + w.rng.N(offsets[0].Offset-least), LeaderEpoch: -1}
		done := w.recordCommit(at, o.Offset)
		w.a.CommitOffset(w.group(), o, func(r client.AdminReply) {
			done(r.Outcome, r.Code)
			then()
		})
	})
}
