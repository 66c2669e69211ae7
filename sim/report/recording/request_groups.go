package recording

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// member sets the group and the member of all following parts.
func (d *described) member(group, id string) { d.base.Group, d.base.Member = group, id }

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

func (d *described) offsetCommit(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.OffsetCommitRequest)
	d.member(q.Group, q.MemberID)
	d.base.Instance = value(q.InstanceID)
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, t.TopicID, p.Partition, p.Offset, "offset %d, generation %d", p.Offset, q.Generation)
		}
	}
	if resp == nil {
		return
	}
	for _, t := range resp.(*kmsg.OffsetCommitResponse).Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "stored")
		}
	}
}

func (d *described) txnOffsetCommit(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.TxnOffsetCommitRequest)
	d.member(q.Group, q.MemberID)
	d.base.Instance = value(q.InstanceID)
	d.base.Txn, d.base.Producer, d.base.Epoch = q.TransactionalID, q.ProducerID, q.ProducerEpoch
	for _, t := range q.Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, [16]byte{}, p.Partition, p.Offset, "offset %d, generation %d, producer epoch %d", p.Offset, q.Generation, q.ProducerEpoch)
		}
	}
	if resp == nil {
		return
	}
	for _, t := range resp.(*kmsg.TxnOffsetCommitResponse).Topics {
		for _, p := range t.Partitions {
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "stored in the transaction")
		}
	}
}

func committedOffset(offset int64) string {
	if offset < 0 {
		return "no committed offset"
	}
	return fmt.Sprintf("offset %d", offset)
}

func (d *described) offsetFetch(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.OffsetFetchRequest)
	d.base.Group = q.Group
	for _, g := range q.Groups {
		d.member(g.Group, value(g.MemberID))
	}
	if resp == nil {
		d.plain(nil, "committed offsets")
		return
	}
	x := resp.(*kmsg.OffsetFetchResponse)
	for _, t := range x.Topics {
		for _, p := range t.Partitions {
			d.about(t.Topic, [16]byte{}, p.Partition, -1, "committed offset")
			d.answer(t.Topic, [16]byte{}, p.Partition, p.ErrorCode, "%s", committedOffset(p.Offset))
		}
	}
	code := x.ErrorCode
	for _, g := range x.Groups {
		code = max(code, g.ErrorCode)
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				d.about(t.Topic, t.TopicID, p.Partition, -1, "committed offset")
				d.answer(t.Topic, t.TopicID, p.Partition, p.ErrorCode, "%s", committedOffset(p.Offset))
			}
		}
	}
	if code != 0 || len(d.out) == 0 {
		d.plain(func() (int16, string) { return code, "none" }, "committed offsets")
	}
}

func (d *described) joinGroup(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.JoinGroupRequest)
	d.member(q.Group, q.MemberID)
	d.base.Instance = value(q.InstanceID)
	what := "without a member id"
	if q.MemberID != "" {
		what = "with its member id"
	}
	if resp == nil {
		d.plain(nil, "%s%s", what, instance(q.InstanceID))
		return
	}
	x := resp.(*kmsg.JoinGroupResponse)
	if q.MemberID == "" {
		d.base.Member = x.MemberID
	}
	d.plain(func() (int16, string) { return x.ErrorCode, fmt.Sprintf("generation %d", x.Generation) }, "%s%s", what, instance(q.InstanceID))
}

func (d *described) syncGroup(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.SyncGroupRequest)
	d.member(q.Group, q.MemberID)
	d.base.Instance = value(q.InstanceID)
	var code func() (int16, string)
	if resp != nil {
		code = func() (int16, string) { return resp.(*kmsg.SyncGroupResponse).ErrorCode, "assignment" }
	}
	d.plain(code, "generation %d%s", q.Generation, instance(q.InstanceID))
}

func (d *described) heartbeat(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.HeartbeatRequest)
	d.member(q.Group, q.MemberID)
	d.base.Instance = value(q.InstanceID)
	var code func() (int16, string)
	if resp != nil {
		code = func() (int16, string) { return resp.(*kmsg.HeartbeatResponse).ErrorCode, "ok" }
	}
	d.plain(code, "generation %d%s", q.Generation, instance(q.InstanceID))
}

func (d *described) leaveGroup(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.LeaveGroupRequest)
	d.member(q.Group, q.MemberID)
	what := ""
	for _, m := range q.Members {
		d.base.Member = m.MemberID
		what = instance(m.InstanceID)
	}
	if what != "" {
		what = what[2:]
	}
	var code func() (int16, string)
	if resp != nil {
		code = func() (int16, string) { return resp.(*kmsg.LeaveGroupResponse).ErrorCode, "ok" }
	}
	d.plain(code, "%s", what)
}

func (d *described) deleteGroups(req kmsg.Request, resp kmsg.Response) {
	for _, g := range req.(*kmsg.DeleteGroupsRequest).Groups {
		d.base.Group = g
		d.about("", [16]byte{}, 0, -1, "group %s", g)
	}
	if resp == nil {
		return
	}
	for _, g := range resp.(*kmsg.DeleteGroupsResponse).Groups {
		for i := range d.out {
			if d.out[i].Group == g.Group {
				d.out[i].Code, d.out[i].Result = g.ErrorCode, result(g.ErrorCode, "deleted")
			}
		}
	}
}

func (d *described) groupHeartbeat(req kmsg.Request, resp kmsg.Response) {
	q := req.(*kmsg.ConsumerGroupHeartbeatRequest)
	d.member(q.Group, q.MemberID)
	d.base.Instance = value(q.InstanceID)
	if resp == nil {
		d.plain(nil, "member epoch %d%s", q.MemberEpoch, instance(q.InstanceID))
		return
	}
	x := resp.(*kmsg.ConsumerGroupHeartbeatResponse)
	if q.MemberID == "" {
		d.base.Member = value(x.MemberID)
	}
	d.plain(func() (int16, string) { return x.ErrorCode, fmt.Sprintf("member epoch %d", x.MemberEpoch) }, "member epoch %d%s", q.MemberEpoch, instance(q.InstanceID))
}
