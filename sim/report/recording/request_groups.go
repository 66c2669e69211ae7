package recording

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// member sets the group and the member of all following parts.
func (d *described) member(group, id string, instance *string) {
	d.base.Group, d.base.Member, d.base.Instance = group, id, value(instance)
}

func value(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

func instance(s *string) string {
	if s == nil {
		return ""
	}
	return ", group.instance.id " + *s
}

func (d *described) offsetCommit(q *kmsg.OffsetCommitRequest, resp *kmsg.OffsetCommitResponse) {
	d.member(q.Group, q.MemberID, q.InstanceID)
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, t.TopicID, p.Partition, p.Offset, "offset %d, generation %d", p.Offset, q.Generation)
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "stored")
		}
	}
}

func (d *described) txnOffsetCommit(q *kmsg.TxnOffsetCommitRequest, resp *kmsg.TxnOffsetCommitResponse) {
	d.member(q.Group, q.MemberID, q.InstanceID)
	d.base.Txn, d.base.Producer, d.base.Epoch = q.TransactionalID, q.ProducerID, q.ProducerEpoch
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, t.TopicID, p.Partition, p.Offset, "offset %d, generation %d, producer epoch %d", p.Offset, q.Generation, q.ProducerEpoch)
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "stored in the transaction")
		}
	}
}

func committedOffset(offset int64) string {
	if offset < 0 {
		return "no committed offset"
	}
	return fmt.Sprintf("offset %d", offset)
}

func (d *described) offsetFetch(q *kmsg.OffsetFetchRequest, resp *kmsg.OffsetFetchResponse) {
	d.base.Group = q.Group
	for _, g := range q.Groups {
		d.member(g.Group, value(g.MemberID), nil)
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, [16]byte{}, p.Partition, -1, "committed offset")
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "%s", committedOffset(p.Offset))
			d.out[len(d.out)-1].Empty = p.Offset < 0
		}
	}
	code := resp.ErrorCode
	for _, g := range resp.Groups {
		code = max(code, g.ErrorCode)
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				d.about(t.Topic, t.TopicID, p.Partition, -1, "committed offset")
				d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "%s", committedOffset(p.Offset))
				d.out[len(d.out)-1].Empty = p.Offset < 0
			}
		}
	}
	if code != 0 || len(d.out) == 0 {
		d.plain(code, "none", "committed offsets")
	}
}

func (d *described) joinGroup(q *kmsg.JoinGroupRequest, resp *kmsg.JoinGroupResponse) {
	d.member(q.Group, cmp.Or(q.MemberID, resp.MemberID), q.InstanceID)
	what := "without a member id"
	if q.MemberID != "" {
		what = "with its member id"
	}
	d.plain(resp.ErrorCode, fmt.Sprintf("generation %d", resp.Generation), "%s%s", what, instance(q.InstanceID))
}

func (d *described) syncGroup(q *kmsg.SyncGroupRequest, resp *kmsg.SyncGroupResponse) {
	d.member(q.Group, q.MemberID, q.InstanceID)
	d.plain(resp.ErrorCode, "assignment", "generation %d%s", q.Generation, instance(q.InstanceID))
}

func (d *described) heartbeat(q *kmsg.HeartbeatRequest, resp *kmsg.HeartbeatResponse) {
	d.member(q.Group, q.MemberID, q.InstanceID)
	d.plain(resp.ErrorCode, "ok", "generation %d%s", q.Generation, instance(q.InstanceID))
}

func (d *described) leaveGroup(q *kmsg.LeaveGroupRequest, resp *kmsg.LeaveGroupResponse) {
	d.member(q.Group, q.MemberID, nil)
	what := ""
	for _, m := range q.Members {
		d.base.Member = m.MemberID
		what = instance(m.InstanceID)
	}
	d.plain(resp.ErrorCode, "ok", "%s", strings.TrimPrefix(what, ", "))
}

func (d *described) deleteGroups(q *kmsg.DeleteGroupsRequest, resp *kmsg.DeleteGroupsResponse) {
	for _, g := range q.Groups {
		d.base.Group = g
		d.about("", [16]byte{}, 0, -1, "group %s", g)
	}
	for _, g := range resp.Groups {
		for i := range d.out {
			if d.out[i].Group == g.Group {
				d.out[i].Code, d.out[i].Result = g.ErrorCode, result(g.ErrorCode, "deleted")
			}
		}
	}
}

func (d *described) groupHeartbeat(q *kmsg.ConsumerGroupHeartbeatRequest, resp *kmsg.ConsumerGroupHeartbeatResponse) {
	d.member(q.Group, cmp.Or(q.MemberID, value(resp.MemberID)), q.InstanceID)
	d.plain(resp.ErrorCode, fmt.Sprintf("member epoch %d", resp.MemberEpoch), "member epoch %d%s", q.MemberEpoch, instance(q.InstanceID))
}
