package group

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group/assign"
)

// This file is about members of the classic protocol in a consumer group (KIP-848). They send
// JoinGroup, SyncGroup and heartbeats as in a classic group, but there is no group leader. The
// coordinator computes the assignment, and makes them join again for each step of it.

// joinConsumerGroup handles a JoinGroup for a consumer group (KIP-848), which has or had members
// of the new protocol (GroupMetadataManager.classicGroupJoinToConsumerGroup). Unlike in a
// classic group, an error response contains no member id.
func (c *Coordinator) joinConsumerGroup(g *consumerGroup, j *joinRequest) {
	id := j.id
	if id == "" {
		id = c.newConsumerMemberID()
	}
	switch {
	case g.validateSize(c, cmp.Or(g.statics[orEmpty(j.instance)], id)) != nil: // a static member keeps its place
		j.respondError("", kerr.GroupMaxSizeReached.Code)
		return
	case !g.supportsClassic(j):
		j.respondError("", inconsistentGroupProtocol)
		return
	case j.version >= 4 && j.id == "" && j.instance == nil:
		j.respondError(id, kerr.MemberIDRequired.Code)
		return
	}
	subscription, wellFormed := readSubscription(j.protocols[0].metadata)
	// An unknown member with owned partitions was removed from the group.
	// Kafka accepts it as a new member. In its new epoch it can then commit offsets of
	// partitions that another member already consumes. The new protocol has no list of pending
	// members (KIP-394), which would distinguish it from a new member.
	if j.id != "" && j.instance == nil && g.members[id] == nil && len(subscription.OwnedPartitions) > 0 {
		j.respondError("", unknownMember)
		return
	}
	old, d, code := c.findOrCreateClassicMember(g, j, id)
	if code != 0 || !wellFormed {
		j.respondError("", cmp.Or(code, inconsistentGroupProtocol))
		return
	}
	d.sender = id
	m := *old
	m.client, m.regex = j.client, "" // its assignor stays: the classic protocol cannot name another one
	if ms := int32(j.rebalanceTimeout.Ms()); ms != -1 {
		m.rebalanceTimeoutMs = ms
	}
	m.topicNames = slices.Compact(slices.Sorted(slices.Values(subscription.Topics)))
	m.classic = &classicMetadata{int32(j.sessionTimeout.Ms()), j.protocols}
	if j.instance != nil {
		m.instance = j.instance
	}
	if subscription.Rack != nil {
		m.rack = subscription.Rack
	}
	resubscribed := !slices.Equal(m.topicNames, old.topicNames) || old.regex != ""
	if d.g.members[id] == nil || !m.sameRecord(old) {
		d.add(memberRecord(g.id, &m), id)
	}
	d.resolveRegex("", old.regex)
	d.maybeBumpEpoch(resubscribed)
	owned := c.ownedByClassicMember(subscription)
	if d.downgrades {
		c.downgradeOnJoin(d, j, id, owned)
		return
	}
	if r := d.updateTargetAssignment(); r != nil {
		j.respondError("", r.code)
		return
	}
	d.reconcile(id, owned, resubscribed)
	c.writeClassicJoin(g, d, j, id)
}

// writeClassicJoin writes the changes of a JoinGroup, responds, and starts the timers of the member.
func (c *Coordinator) writeClassicJoin(g *consumerGroup, d *draft, j *joinRequest, id string) {
	r := kmsg.NewJoinGroupResponse()
	r.MemberID, r.Generation, r.ProtocolType, r.Protocol = id, d.g.members[id].epoch, new(consumerType), new(j.protocols[0].name)
	c.writeDraft(d, func(code int16) {
		if code != 0 {
			r = joinError("", code)
		}
		j.respond(r)
	})
	if m := g.members[id]; m != nil {
		c.restartTimers(g, m)
		c.env.StopTimer(&g.timers[id].rebalance)
		c.endWait(g.id, id, kmsg.JoinGroup, kmsg.SyncGroup)
		c.awaitRequest(g, m, kmsg.SyncGroup)
	}
}

// downgradeOnJoin converts the group into a classic group, because a static member joins with the
// classic protocol, and all others use it already. The members must join again only if the
// assignment is out of date. The joining member then keeps its epoch, which is 0 if it has
// restarted.
func (c *Coordinator) downgradeOnJoin(d *draft, j *joinRequest, id string, owned map[assign.Partition]bool) {
	why := ""
	if d.g.targetEpoch < d.g.epoch {
		why = "Downgrade group " + d.g.id + " from consumer to classic with stale assignment."
	} else {
		d.reconcile(id, owned, false)
	}
	r := kmsg.NewJoinGroupResponse()
	r.MemberID, r.Generation, r.ProtocolType, r.Protocol = id, d.g.members[id].epoch, new(consumerType), new(j.protocols[0].name)
	c.emitJoinReceived(d.g.id, j)
	c.endWait(d.g.id, id, kmsg.JoinGroup)
	code := c.downgrade(d, nil, why, func(code int16) {
		if code != 0 {
			r = joinError("", code)
		}
		j.respond(r)
	})
	if code != 0 {
		j.respondError("", code)
	}
}

// supportsClassic reports whether a member of the classic protocol has a protocol that all others have.
func (g *consumerGroup) supportsClassic(j *joinRequest) bool {
	common := slices.ContainsFunc(j.protocols, func(p protocol) bool {
		// unordered: it checks whether all members support it
		for _, m := range g.members {
			if m.classic != nil && !slices.ContainsFunc(m.classic.protocols, func(q protocol) bool { return q.name == p.name }) {
				return false
			}
		}
		return true
	})
	return j.protocolType == consumerType && common
}

// findOrCreateClassicMember finds the member that joins, or creates it. The group becomes a
// classic group if the member is static and was in the group, and all others use the classic
// protocol. It does not matter whether the member has restarted.
func (c *Coordinator) findOrCreateClassicMember(g *consumerGroup, j *joinRequest, id string) (*consumerMember, *draft, int16) {
	d := c.newDraft(g)
	if j.instance == nil {
		if m := g.members[id]; m != nil {
			return m, d, 0
		}
		return &consumerMember{memberState: newMemberState(id)}, d, 0
	}
	existing := g.members[g.statics[*j.instance]]
	switch {
	case j.id != "" && existing == nil:
		return nil, nil, unknownMember
	case j.id != "" && existing.id != j.id:
		return nil, nil, fencedInstance
	case existing == nil:
		return &consumerMember{memberState: newMemberState(id)}, d, 0
	}
	d.downgrades = c.mayDowngrade(g, []string{existing.id}, 1)
	if j.id != "" {
		return existing, d, 0
	}
	return d.replaceStaticMember(existing, id), d, 0
}

// ownedByClassicMember returns the partitions that a member of the classic protocol reports as
// owned.
func (c *Coordinator) ownedByClassicMember(subscription kmsg.ConsumerMemberMetadata) map[assign.Partition]bool {
	set := map[assign.Partition]bool{}
	for _, t := range subscription.OwnedPartitions {
		if topic, ok := c.env.Topic(t.Topic); ok {
			for _, p := range t.Partitions {
				set[assign.Partition{Topic: topic.ID, Index: p}] = true
			}
		}
	}
	return set
}

// findClassicMember finds the member of the classic protocol that sent a request.
func (g *consumerGroup) findClassicMember(id string, instance *string, generation int32) (*consumerMember, int16) {
	if instance != nil {
		switch known := g.statics[*instance]; known {
		case "":
			return nil, unknownMember
		case id:
		default:
			return nil, fencedInstance
		}
	}
	m := g.members[id]
	switch {
	case m == nil || m.classic == nil:
		return nil, unknownMember
	case m.epoch != generation:
		return nil, illegalGeneration
	}
	return m, 0
}

// syncConsumerGroup responds to a SyncGroup with the coordinator's assignment.
func (c *Coordinator) syncConsumerGroup(g *consumerGroup, req *kmsg.SyncGroupRequest, instance *string, respond func(kmsg.SyncGroupResponse)) {
	m, code := g.findClassicMember(req.MemberID, instance, req.Generation)
	switch {
	case code != 0:
	case req.ProtocolType != nil && *req.ProtocolType != consumerType, req.Protocol != nil && *req.Protocol != m.classic.protocols[0].name:
		code = inconsistentGroupProtocol
	case g.targetEpoch > m.epoch && m.state != unrevokedPartitions:
		c.awaitRequest(g, m, kmsg.JoinGroup)
		code = rebalanceInProgress
	}
	if code != 0 {
		respond(syncError(code))
		return
	}
	c.restartTimers(g, m)
	c.endWait(g.id, m.id, kmsg.SyncGroup)
	r := kmsg.NewSyncGroupResponse()
	r.ProtocolType, r.Protocol, r.MemberAssignment = req.ProtocolType, req.Protocol, c.encodeAssignment(m, sortedPartitions(m.assigned))
	c.whenCommitted(func(code int16) {
		if code != 0 {
			r = syncError(code)
		}
		respond(r)
	})
}

// heartbeatConsumerGroup tells a member of the classic protocol to join again if there is a new
// target assignment, if it must revoke partitions, or if partitions have become free for it.
func (c *Coordinator) heartbeatConsumerGroup(g *consumerGroup, req *kmsg.HeartbeatRequest, instance *string) int16 {
	m, code := g.findClassicMember(req.MemberID, instance, req.Generation)
	if code != 0 {
		return code
	}
	c.restartTimers(g, m)
	if m.epoch < g.targetEpoch || m.state == unrevokedPartitions || m.state == unreleasedPartitions && !g.waitsForPartitions(m) {
		c.awaitRequest(g, m, kmsg.JoinGroup)
		return rebalanceInProgress
	}
	return 0
}

// waitsForPartitions reports whether other members still have partitions from a member's target
// assignment.
func (g *consumerGroup) waitsForPartitions(m *consumerMember) bool {
	return slices.ContainsFunc(g.target[m.id], func(p assign.Partition) bool {
		_, has := m.assigned[p]
		return !has && g.owners[p] > 0
	})
}

// leaveClassicMembers removes the members in a LeaveGroup, all at once.
func (c *Coordinator) leaveClassicMembers(g *consumerGroup, members []kmsg.LeaveGroupRequestMember, done func([]kmsg.LeaveGroupResponseMember, int16)) {
	var responses []kmsg.LeaveGroupResponseMember
	var leaving []string
	for _, m := range members {
		a := kmsg.NewLeaveGroupResponseMember()
		a.MemberID, a.InstanceID = m.MemberID, m.InstanceID
		id := m.MemberID
		if m.InstanceID != nil {
			known := g.statics[*m.InstanceID]
			if id != "" && known != "" && known != id {
				a.ErrorCode = fencedInstance
			}
			id = known
		}
		switch {
		case a.ErrorCode != 0:
		case g.members[id] == nil:
			a.ErrorCode = unknownMember
		case !slices.Contains(leaving, id):
			leaving = append(leaving, id)
		}
		responses = append(responses, a)
	}
	respond := func(code int16) { done(responses, code) }
	if len(leaving) == 0 {
		c.whenCommitted(respond)
	} else if code := c.removeMembers(g, leaving, goneLeft, respond); code != 0 {
		respond(code)
	}
}

// removeMembers removes members from a consumer group. If the remaining ones all use the classic
// protocol, the group becomes a classic group. As with write, done is not called if an error
// code is returned.
func (c *Coordinator) removeMembers(g *consumerGroup, ids []string, why string, done func(code int16)) (refused int16) {
	d := c.newDraft(g)
	d.why = why
	if c.mayDowngrade(g, ids, 0) {
		return c.downgrade(d, ids, "Downgrade group "+g.id+" from consumer to classic for member leaving.", done)
	}
	d.removeMembers(ids...)
	for _, id := range ids {
		c.endWait(g.id, id, kmsg.JoinGroup, kmsg.SyncGroup)
	}
	emit := c.draftFacts(d)
	return c.write(d.batch(), func(code int16) {
		if code == 0 {
			emit()
		}
		done(code)
	})
}
