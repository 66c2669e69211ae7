package group

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/view"
)

// shareEdit is an edit of a share group.
type shareEdit struct{ *edit[*shareGroup] }

// InvalidShareHeartbeat is the response to a heartbeat that every broker rejects; nil if it is valid.
func InvalidShareHeartbeat(req *kmsg.ShareGroupHeartbeatRequest) *kmsg.ShareGroupHeartbeatResponse {
	r := validateIDs(&req.MemberID, &req.GroupID, nil, req.RackID)
	switch {
	case !ValidShareMemberID(req.MemberID):
		r = errorFor(kerr.InvalidRequest.Code)
	case r != nil:
	case req.MemberEpoch == epochJoin && len(req.SubscribedTopicNames) == 0:
		r = invalidRequest("SubscribedTopicNames must be set in first request.")
	case req.MemberEpoch < epochLeave:
		r = invalidRequest("MemberEpoch is invalid.")
	default:
		return nil
	}
	return shareRefusal(r)
}

// ValidShareMemberID reports whether an id has 1 to 36 characters, as a UUID has.
func ValidShareMemberID(id string) bool { return id != "" && !longerUTF16(id, 36) }

func shareRefusal(r *requestError) *kmsg.ShareGroupHeartbeatResponse {
	resp := kmsg.NewPtrShareGroupHeartbeatResponse()
	resp.ErrorCode, resp.ErrorMessage = r.fields()
	return resp
}

// ShareHeartbeat handles a valid heartbeat, with which a member joins a share group, stays in it or leaves it
// (GroupMetadataManager.shareGroupHeartbeat). A partition is assigned only after its share coordinator has initialized
// it, so the first response for a new topic has none.
func (c *Coordinator) ShareHeartbeat(req *kmsg.ShareGroupHeartbeatRequest, from Client, done func(*kmsg.ShareGroupHeartbeatResponse)) {
	id := req.MemberID
	resp := kmsg.NewPtrShareGroupHeartbeatResponse()
	resp.MemberID, resp.MemberEpoch = &id, req.MemberEpoch
	respond := func(code int16) {
		if code != 0 {
			resp = shareRefusal(errorFor(code))
		}
		done(resp)
	}
	d, r := c.editForShareMember(req)
	if r != nil {
		done(shareRefusal(r))
		return
	}
	if req.MemberEpoch == epochLeave {
		d.removeMember(id)
		d.write(respond)
		return
	}
	old := d.g.memberCopy(id)
	d.updateMember(req, from)
	d.updateTargetAssignment()
	m := d.reconcile(id)
	resp.MemberEpoch, resp.HeartbeatIntervalMillis = m.epoch, int32(c.limits(d.g.header()).Heartbeat.Ms())
	if req.SubscribedTopicNames != nil || !sameSet(old.assigned, m.assigned) {
		resp.Assignment = &kmsg.ShareGroupHeartbeatResponseAssignment{}
		for _, t := range byTopic(m.assigned) {
			resp.Assignment.TopicPartitions = append(resp.Assignment.TopicPartitions, kmsg.ShareGroupHeartbeatResponseAssignmentTopicPartition{TopicID: t.id, Partitions: t.indexes})
		}
	}
	missing := d.uninitialized()
	starts := d.g.partitions.startsOfAdded(missing)
	d.writeInitializing(missing, func(code int16) {
		if code == 0 && len(missing) > 0 {
			c.initialize(d.g.id, d.g.epoch, missing, starts, func(partitionErrors, int16) {})
		}
		respond(code)
	})
	c.heardFrom(d.g.id, id)
}

// editForShareMember finds the group of a heartbeat, and checks the sender.
func (c *Coordinator) editForShareMember(req *kmsg.ShareGroupHeartbeatRequest) (d shareEdit, r *requestError) {
	if d.edit, r = editForHeartbeat(c, shareKind, newShareGroup, req.GroupID, req.MemberEpoch); r != nil {
		return d, r
	}
	if r := d.g.validateSize(c, req.MemberID); r != nil && req.MemberEpoch != epochLeave {
		return d, r
	}
	m, _, r := d.g.findSender(req.MemberID, nil, req.MemberEpoch == epochJoin)
	if r != nil || req.MemberEpoch <= epochJoin {
		return d, r
	}
	detail := fmt.Sprintf(", and it does not match the previous member epoch (%d)", m.previousEpoch)
	return d, d.g.validateEpoch(m.base(), req.MemberEpoch, req.MemberEpoch == m.previousEpoch, detail)
}

// updateMember stores the fields of a heartbeat, and raises the group epoch if there is a reason for a new assignment.
func (d shareEdit) updateMember(req *kmsg.ShareGroupHeartbeatRequest, from Client) {
	old, m := d.g.memberCopy(req.MemberID), d.g.memberCopy(req.MemberID)
	m.update(from, nil, req.RackID, -1)
	if req.SubscribedTopicNames != nil {
		m.topicNames = sortedSet(req.SubscribedTopicNames)
	}
	resubscribed := !slices.Equal(m.topicNames, old.topicNames)
	if resubscribed || m.client != old.client || !sameOptional(m.rack, old.rack) {
		d.add(d.g.memberRecord(m), m.id)
	}
	topics := d.g.topicNames()
	if hash := d.c.hashNames(topics); resubscribed || hash != d.g.topicsHash || d.g.targetEpoch >= d.g.epoch && d.hasUnassigned(topics) {
		d.add(d.g.nextEpochRecord(hash), "")
	}
}

// assignable returns the initialized partitions of a topic.
func (d shareEdit) assignable(topic string) []assign.Partition {
	t, ok := d.c.env.Topic(topic)
	if !ok {
		return nil
	}
	return shareTopics{d.g.partitions.initialized.get(t.ID)}.partitions()
}

// hasUnassigned reports whether partitions of these topics were initialized after the last assignment.
func (d shareEdit) hasUnassigned(topics []string) bool {
	assigned := map[assign.Partition]bool{}
	// unordered: it makes a set
	for _, parts := range d.g.target {
		for _, p := range parts {
			assigned[p] = true
		}
	}
	return slices.ContainsFunc(topics, func(topic string) bool {
		return slices.ContainsFunc(d.assignable(topic), func(p assign.Partition) bool { return !assigned[p] })
	})
}

func (d shareEdit) updateTargetAssignment() {
	if !d.assignmentDue() {
		return
	}
	var members []assign.Member
	for _, id := range d.g.memberIDs() {
		members = append(members, assign.Member{ID: id, Names: d.g.members[id].topicNames, Assigned: d.g.target[id]})
	}
	target := assign.Simple(members, d.assignable)
	for _, m := range members {
		if had, ok := d.g.target[m.ID]; !ok || !sameSet(had, target[m.ID]) {
			slices.SortStableFunc(target[m.ID], assign.Compare)
			d.add(d.g.targetRecord(m.ID, target[m.ID]), m.ID)
		}
	}
	d.c.emitTarget(view.GroupTargetAssigned{Group: d.g.id, Assignor: assign.NameSimple, Epoch: d.g.epoch}, members, d.g.target, d.assignable)
	d.completeAssignment(d.c.env.WallMs())
}

// reconcile gives a member its target assignment, without the topics that it has left since (ShareGroupAssignmentBuilder).
func (d shareEdit) reconcile(id string) *shareMember {
	old, m := d.g.members[id], d.g.memberCopy(id)
	if m.epoch != d.g.targetEpoch {
		m.previousEpoch, m.epoch = m.epoch, d.g.targetEpoch
	}
	m.assigned = slices.DeleteFunc(slices.Clone(d.g.target[id]), func(p assign.Partition) bool {
		t, exists := d.c.env.TopicByID(p.Topic)
		_, subscribed := slices.BinarySearch(m.topicNames, t.Name)
		return !exists || !subscribed
	})
	if m.epoch != old.epoch || !sameSet(m.assigned, old.assigned) {
		d.add(d.g.currentRecord(m), id)
	}
	return m
}

func (d shareEdit) removeMember(id string) {
	d.removeRecords(id)
	d.add(d.g.nextEpochRecord(d.c.hashNames(d.g.topicNames())), "")
	d.completeIfEmpty()
}

func (g *shareGroup) expel(c *Coordinator, id, _ string, done func(code int16)) int16 {
	d := shareEdit{newEdit(c, g)}
	d.removeMember(id)
	return c.write(d.batch(), done)
}
