package group

import (
	"github.com/twmb/franz-go/pkg/kmsg"
)

// leaveConsumerGroup handles the heartbeat of a member that leaves. If a static member leaves
// temporarily, it keeps its partitions until its session expires.
func (c *Coordinator) leaveConsumerGroup(req *kmsg.ConsumerGroupHeartbeatRequest, done func(*requestError)) {
	g, r := asKind[*consumerGroup](consumerKind, req.Group, c.groups[req.Group])
	if r != nil {
		done(r)
		return
	}
	m, _, r := g.findSender(req.MemberID, req.InstanceID, false)
	if r != nil {
		done(r)
		return
	}
	respond := func(code int16) { done(errorFor(code)) }
	if req.MemberEpoch != epochLeaveStatic {
		if code := c.removeMembers(g, []string{m.id}, goneLeft, respond); code != 0 {
			respond(code)
		}
		return
	}
	d := c.newDraft(g)
	away := *m
	away.epoch, away.revoking, away.assigned = epochLeaveStatic, nil, withEpochZero(m.assigned)
	d.add(currentAssignmentRecord(g.id, &away), m.id)
	c.writeDraft(d, respond)
}

// removeMembers removes members and raises the group epoch, which requires a new assignment.
func (d *draft) removeMembers(ids ...string) {
	for _, id := range ids {
		regex := d.g.members[id].regex
		d.removeRecords(id)
		if regex != "" && !d.g.usesRegex(regex) {
			d.add(tombstoneOf(kindConsumerGroupRegex, d.g.id, regex), regex)
		}
	}
	d.add(groupEpochRecord(d.g.id, d.g.epoch+1, d.c.hashTopics(d.g)), "")
	d.completeIfEmpty()
}

func (g *consumerGroup) expel(c *Coordinator, id, why string, done func(code int16)) int16 {
	return c.removeMembers(g, []string{id}, why, done)
}

func (g *consumerGroup) resume(c *Coordinator) {
	for _, id := range g.memberIDs() {
		c.restartTimers(g, g.members[id])
		if g.members[id].classic != nil { // its own timeout applies from its next request on (GroupMetadataManager.onLoaded)
			c.env.SetTimer(&g.timers[id].session, c.env.Now().Add(c.limits(g.header()).Session))
		}
	}
	c.emitConsumerGroupLoaded(g)
}

// ConsumerDescribe returns one group of a ConsumerGroupDescribe response.
func (c *Coordinator) ConsumerDescribe(id string) kmsg.ConsumerGroupDescribeResponseGroup {
	r := kmsg.NewConsumerGroupDescribeResponseGroup()
	r.Group = id
	g, err := asKind[*consumerGroup](consumerKind, id, c.committedState().group(id))
	if err != nil {
		r.ErrorCode, r.ErrorMessage = err.fields()
		return r
	}
	r.State, r.Epoch, r.AssignmentEpoch, r.AssignorName = g.state(), g.epoch, g.targetEpoch, g.preferredAssignor(c.env.Settings().ConsumerAssignors)
	for _, id := range g.memberIDs() {
		m := g.members[id]
		to := kmsg.NewConsumerGroupDescribeResponseGroupMember()
		to.MemberID, to.InstanceID, to.RackID, to.MemberEpoch = m.id, m.instance, m.rack, m.epoch
		to.ClientID, to.ClientHost, to.SubscribedTopics, to.SubscribedTopicRegex = m.client.ID, m.client.Host, m.topicNames, &m.regex
		// The member is responsible for these partitions until it has revoked them.
		all := append(sortedPartitions(m.assigned), sortedPartitions(m.revoking)...)
		to.Assignment, to.TargetAssignment, to.MemberType = c.describeAssignment(all), c.describeAssignment(g.target[id]), 1
		if m.classic != nil {
			to.MemberType = 0
		}
		r.Members = append(r.Members, to)
	}
	return r
}
