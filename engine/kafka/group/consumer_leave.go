package group

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// leaveConsumerGroup handles the heartbeat of a member that leaves. If a static member leaves
// temporarily, it keeps its partitions until its session expires.
func (c *Coordinator) leaveConsumerGroup(req *kmsg.ConsumerGroupHeartbeatRequest, done func(*heartbeatError)) {
	g, ok := c.groups[req.Group].(*consumerGroup)
	switch {
	case c.groups[req.Group] == nil:
		done(newHeartbeatError(kerr.GroupIDNotFound, "Group %s not found.", req.Group))
		return
	case !ok:
		done(newHeartbeatError(kerr.GroupIDNotFound, "Group %s is not a consumer group.", req.Group))
		return
	}
	m, r := g.findLeavingMember(req)
	if r != nil {
		done(r)
		return
	}
	respond := func(code int16) {
		if code != 0 {
			done(heartbeatErrorFor(code))
			return
		}
		done(nil)
	}
	if req.MemberEpoch != epochLeaveStatic {
		if code := c.removeMembers(g, []string{m.id}, goneLeft, respond); code != 0 {
			respond(code)
		}
		return
	}
	d := c.newDraft(g)
	away := *m
	away.epoch, away.revoking, away.assigned = epochLeaveStatic, nil, map[topicIDPartition]int32{}
	// unordered: it makes a set
	for p := range m.assigned {
		away.assigned[p] = 0 // later commits with the old member id are rejected
	}
	d.add(currentAssignmentRecord(g.id, &away), m.id)
	c.writeDraft(d, respond)
}

// findLeavingMember finds the member that leaves.
func (g *consumerGroup) findLeavingMember(req *kmsg.ConsumerGroupHeartbeatRequest) (*consumerMember, *heartbeatError) {
	if req.InstanceID != nil {
		switch known := g.statics[*req.InstanceID]; known {
		case "":
			return nil, newHeartbeatError(kerr.UnknownMemberID, "Instance id %s is unknown.", *req.InstanceID)
		case req.MemberID:
		default:
			return nil, newHeartbeatError(kerr.FencedInstanceID, "Static member %s with instance id %s was fenced by member %s.", req.MemberID, *req.InstanceID, known)
		}
	}
	if m := g.members[req.MemberID]; m != nil {
		return m, nil
	}
	return nil, newHeartbeatError(kerr.UnknownMemberID, "Member %s is not a member of group %s.", req.MemberID, req.Group)
}

// removeMembers removes members and raises the group epoch, which requires a new assignment.
func (d *draft) removeMembers(ids ...string) {
	for _, id := range ids {
		regex := d.g.members[id].regex
		d.removeRecords(id)
		if regex != "" && !d.g.usesRegex(regex) {
			d.add(consumerGroupTombstone(kindConsumerGroupRegex, d.g.id, regex), regex)
		}
	}
	d.add(groupEpochRecord(d.g.id, d.g.epoch+1, d.c.hashTopics(d.g)), "")
}

// fence removes a member whose session has expired, or that has not revoked its partitions in
// time.
func (c *Coordinator) fence(g *consumerGroup, id, why string) {
	m := g.members[id]
	if m == nil || why == goneLate && m.classic == nil && (m.state != unrevokedPartitions || m.epoch != g.timers[id].rebalanceEpoch) {
		return
	}
	if c.env.Observed() {
		c.env.Emit(view.GroupMemberSeen{Group: g.id, ID: id, TimedOut: true})
	}
	c.env.Logf(engine.Info, "group %s: removed member %s because %s", g.id, id, m.fencingReason(why))
	if code := c.removeMembers(g, []string{id}, why, ignoreResult); code != 0 { // the member stays, and its timer tries again
		t := &g.timers[id].session
		if why == goneLate {
			t = &g.timers[id].rebalance
		}
		c.env.SetTimer(t, c.env.Now().Add(500*clock.Millisecond))
	}
}

// fencingReason describes a timeout in Kafka's words.
func (m *consumerMember) fencingReason(why string) string {
	switch {
	case why == goneExpired:
		return "the member session expired"
	case m.classic != nil:
		return fmt.Sprintf("the classic member failed to join or sync within %dms", m.rebalanceTimeoutMs)
	}
	return fmt.Sprintf("it failed to transition from epoch %d within %dms", m.epoch, m.rebalanceTimeoutMs)
}

// stopTimers stops the timers of a removed member.
func (c *Coordinator) stopTimers(g *consumerGroup, id string) {
	if t := g.timers[id]; t != nil {
		c.env.StopTimer(&t.session)
		c.env.StopTimer(&t.rebalance)
		delete(g.timers, id)
	}
}

// resumeConsumerGroup continues a group after loading.
func (c *Coordinator) resumeConsumerGroup(g *consumerGroup) {
	for _, id := range g.memberIDs() {
		c.restartTimers(g, g.members[id])
		c.bugSynG9(&g.timers[id].session, c.env.SettingsOf(g.id).ConsumerSession, g.targetTimeMs)
		c.bugSyn21(&g.timers[id].session)
	}
	c.emitConsumerGroupLoaded(g)
}

// ConsumerDescribe returns one group of a ConsumerGroupDescribe response.
func (c *Coordinator) ConsumerDescribe(id string) kmsg.ConsumerGroupDescribeResponseGroup {
	r := kmsg.NewConsumerGroupDescribeResponseGroup()
	r.Group = id
	found := c.committedState().group(id)
	g, ok := found.(*consumerGroup)
	if !ok {
		why := "Group " + id + " not found."
		if found != nil {
			why = "Group " + id + " is not a consumer group."
		}
		r.ErrorCode, r.ErrorMessage = groupNotFound, &why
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

func (c *Coordinator) describeAssignment(parts []topicIDPartition) kmsg.Assignment {
	a := kmsg.NewAssignment()
	for _, p := range parts {
		topic, ok := c.env.TopicByID(p.Topic)
		if !ok {
			continue
		}
		i := slices.IndexFunc(a.TopicPartitions, func(t kmsg.AssignmentTopicPartition) bool { return t.TopicID == p.Topic })
		if i < 0 {
			i = len(a.TopicPartitions)
			t := kmsg.NewAssignmentTopicPartition()
			t.TopicID, t.Topic = p.Topic, topic.Name
			a.TopicPartitions = append(a.TopicPartitions, t)
		}
		a.TopicPartitions[i].Partitions = append(a.TopicPartitions[i].Partitions, p.Index)
	}
	return a
}
