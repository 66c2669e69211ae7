package scripted

import (
	"fmt"
	"slices"

	"trial/client"
	"trial/client/workload"
	"trial/internal/kafka/xkerr"
	"trial/sim/cluster/plan"
)

// These queries serve the caller's own checks, so they stay out of the history.

// CommittedOffset queries the offset that a group has committed in a partition. The field Offset of the result is -1 if there
// is none. It makes one attempt.
func CommittedOffset(a *Admin, group, topic string, partition int32) *Asked {
	asked := &Asked{What: fmt.Sprintf("committed offset of group %s in %s", group, plan.PartitionName(topic, partition)), Offset: -1}
	a.run(asked, func(l *adminProgram) {
		l.c.GroupOffsetsNow(group, topic, []int32{partition}, func(offsets []client.GroupOffset, code int16) {
			if len(offsets) > 0 {
				asked.Offset = offsets[0].Offset
			}
			err := xkerr.ErrorForCode(code)
			l.done(asked, workload.OutcomeOf(err, false), err)
		})
	})
	return asked
}

// LogOffset is Admin.Offset without a record in the history.
func LogOffset(a *Admin, topic string, partition int32, which int64) *Asked {
	asked := &Asked{What: "offset of " + plan.PartitionName(topic, partition), Offset: -1}
	a.run(asked, func(l *adminProgram) {
		l.c.ListOffsets(topic, partition, which, false, func(r client.AdminReply, o client.Offset) {
			asked.Offset = o.Offset
			l.done(asked, r.Outcome, r.Err)
		})
	})
	return asked
}

// HasMembers reports whether the caller has started a GroupConsumer in a group.
func (s *Clients) HasMembers(group string) bool {
	return slices.ContainsFunc(s.groups, func(g *GroupConsumer) bool { return g.Group() == group })
}
