package client

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client/assignor"
	"trial/clock"
)

// join starts the next generation (JoinGroup). The response arrives when all members have joined or
// the rebalance timeout has passed.
func (m *classicMember) join() {
	m.phase, m.joinSent, m.joinedTopics, m.rebalancing = joining, m.h.Now(), m.cfg.Topics, true
	req := kmsg.NewPtrJoinGroupRequest()
	req.Group, req.MemberID, req.InstanceID, req.ProtocolType = m.cfg.GroupID, m.id, m.instance(), "consumer"
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = int32(m.cfg.SessionTimeout.Ms()), int32(m.cfg.MaxPollInterval.Ms())
	p := kmsg.NewJoinGroupRequestProtocol()
	p.Name, p.Metadata = m.cfg.strategy(), m.subscription()
	req.Protocols = []kmsg.JoinGroupRequestProtocol{p}
	if m.cfg.Assignor == DefaultAssignor {
		p.Name = CooperativeSticky.String()
		req.Protocols = append(req.Protocols, p)
	}
	m.sendToCoordinator(req, max(m.k.cfg.RequestTimeout, m.cfg.MaxPollInterval+5*clock.Second), m.whenRead(m.onJoined))
}

func (m *classicMember) onJoined(r *Reply) {
	resp, ok := r.Resp.(*kmsg.JoinGroupResponse)
	code := codeOf(r.Err)
	if ok && r.Err == nil {
		code = resp.ErrorCode
	}
	m.phase = unjoined
	switch {
	case code == codeNone:
		m.id, m.joinedGeneration, m.fails, m.lastHeartbeat = resp.MemberID, resp.Generation, 0, m.h.Now()
		m.phase = syncing
		if resp.LeaderID == m.id {
			m.onElected(resp)
		} else {
			m.sync(resp, nil)
		}
	case code == kerr.RebalanceInProgress.Code: // the group was converted, or a late JoinGroup of this member has replaced this one
		m.id, m.fails = cmp.Or(resp.MemberID, m.id), 0
		m.retry()
	case code == kerr.MemberIDRequired.Code: // KIP-394
		m.id = resp.MemberID
		m.join()
	default:
		m.handleError(code)
	}
}

// onElected prepares the assignment. The group leader needs the metadata of all topics to which
// members subscribe, and waits for it (ConsumerCoordinator.updateGroupSubscription). The subscriptions
// are read at once, because the response does not outlive this event.
func (m *classicMember) onElected(joined *kmsg.JoinGroupResponse) {
	members := make([]assignor.Member, len(joined.Members))
	m.groupTopics = slices.Clone(m.joinedTopics)
	for i := range joined.Members {
		one, err := m.subscriber(&joined.Members[i])
		if err != nil {
			m.fail(kerr.InconsistentGroupProtocol.Code)
			return
		}
		members[i] = one
		for _, t := range one.Topics {
			m.c.Want(t)
			if !slices.Contains(m.groupTopics, t) {
				m.groupTopics = append(m.groupTopics, t)
			}
		}
	}
	m.soon() // heartbeats continue
	turn := m.turn
	current := func() bool { return m.turn == turn && m.phase == syncing && m.leaving == nil }
	assign := func() {
		if current() {
			m.sync(joined, members)
		}
	}
	m.c.meta.ensureFresh(func() {
		if m.cfg.OnAssigning != nil && current() {
			m.cfg.OnAssigning(assign)
		} else {
			assign()
		}
	})
}

// sync gets the assignment of this member. The group leader sends the assignments of all members
// (SyncGroup).
func (m *classicMember) sync(joined *kmsg.JoinGroupResponse, members []assignor.Member) {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Group, req.Generation, req.MemberID, req.InstanceID = m.cfg.GroupID, m.joinedGeneration, m.id, m.instance()
	kind := "consumer"
	req.ProtocolType, req.Protocol = &kind, joined.Protocol
	m.partitionCounts, m.mustRejoin, m.skipped, m.reported = nil, false, joined.SkipAssignment, 0
	if joined.LeaderID == m.id {
		m.partitionCounts = m.counts()
		m.noteComputed()
		// A member that revokes partitions joins again, so that other members get them. If a static
		// member restarts before it does so, it no longer knows about that (KAFKA-9821), so the group
		// leader joins again, too. A restarted group leader does not get the members' subscriptions.
		// It cannot tell whether another rebalance is needed, so it always joins again.
		m.mustRejoin = m.cfg.Assignor == CooperativeSticky && joined.SkipAssignment
		if !joined.SkipAssignment {
			var code int16
			if req.GroupAssignment, code = m.assign(members, joined.Protocol); code != codeNone {
				m.fail(code)
				return
			}
		}
	}
	m.sendToCoordinator(req, m.k.cfg.RequestTimeout, m.whenRead(m.onSynced))
	m.soon()
}

// computedAssignment is the input of an assignment that a group leader has sent.
type computedAssignment struct {
	member     string
	generation int32
	counts     []int32
}

// noteComputed is called when the group leader sends an assignment. If its SyncGroup request fails, it may get the same
// generation again and assign other partitions. The coordinator keeps the assignment that arrives first.
func (m *classicMember) noteComputed() {
	if c := &m.computed; c.member != m.id || c.generation != m.joinedGeneration {
		*c = computedAssignment{m.id, m.joinedGeneration, m.partitionCounts}
	} else if !slices.Equal(c.counts, m.partitionCounts) {
		m.skipped = true
	}
}

// reportSettled tells the checkers with which metadata a group leader stays in its generation.
func (m *classicMember) reportSettled() {
	if m.partitionCounts == nil || m.reported == m.c.version || m.skipped || m.mustRejoin || !m.h.Observed() {
		return
	}
	m.reported = m.c.version
	m.h.Emit(history.LeaderSettled{Group: m.cfg.GroupID, ID: m.id, Generation: m.generation, Topics: m.groupTopics, Partitions: m.counts()})
}

// assign computes the assignments of all members, with the strategy that the coordinator has chosen.
func (m *classicMember) assign(members []assignor.Member, strategy *string) ([]kmsg.SyncGroupRequestGroupAssignment, int16) {
	if m.cfg.Assign != nil {
		given, more := m.assignByFunc(members)
		m.mustRejoin = more
		return assignments(members, given), codeNone
	}
	chosen := m.cfg.Assignor
	if chosen == DefaultAssignor && strategy != nil && *strategy == CooperativeSticky.String() {
		chosen = CooperativeSticky
	}
	given, more, err := chosen.Assign(m.state, members, func(topic string) assignor.Topic {
		return assignor.Topic{Partitions: m.partitionsOf(topic)}
	})
	if err != nil { // Java's client throws an exception
		m.staleClaim = slices.ContainsFunc(members, func(o assignor.Member) bool {
			return slices.ContainsFunc(o.Owned, func(p assignor.Partition) bool { return p.Partition >= m.partitionsOf(p.Topic) })
		})
		return nil, kerr.UnknownServerError.Code
	}
	m.mustRejoin = more
	return assignments(members, given), codeNone
}

func (m *classicMember) partitionsOf(topic string) int32 {
	t, known := m.c.Topic(topic)
	if !known {
		return 0
	}
	return t.Partitions
}

// counts returns the number of partitions of each topic to which a member subscribes.
func (m *classicMember) counts() []int32 {
	counts := make([]int32, len(m.groupTopics))
	for i, t := range m.groupTopics {
		counts[i] = m.partitionsOf(t)
	}
	return counts
}

// topicsChanged reports whether the metadata of the group leader has other partitions than it has
// assigned.
func (m *classicMember) topicsChanged() bool {
	return m.partitionCounts != nil && !slices.Equal(m.partitionCounts, m.counts())
}

// FailedOnStaleClaim reports whether the assignor of this group leader has failed while a member claimed a partition that
// does not exist. That happens after a topic was created again with fewer partitions.
func (m *Member) FailedOnStaleClaim() bool {
	return m.classic() != nil && m.classic().staleClaim
}

// Skipped returns the partitions that a static group leader had in its metadata when it returned to its
// generation. It computes no assignment then (KIP-814), so a partition that was added while it was down has
// no owner until the next rebalance. The same can happen if it has sent two different assignments for one generation.
// The result is nil for all other members.
func (m *Member) Skipped() []TopicPartition {
	c := m.classic()
	if c == nil || !c.skipped || c.phase == syncing {
		return nil
	}
	var parts []TopicPartition
	for i, count := range c.partitionCounts {
		for p := range count {
			parts = append(parts, TopicPartition{Topic: c.groupTopics[i], Partition: p})
		}
	}
	return parts
}

// Omitted returns the partitions that are missing in the first of two assignments that a group leader has sent for its
// generation. If the coordinator has kept the first one, they have no owner until the next rebalance.
func (m *Member) Omitted() (parts []TopicPartition) {
	c := m.classic()
	if c == nil || c.computed.member != m.id || c.computed.generation != c.joinedGeneration {
		return nil
	}
	for _, p := range m.Skipped() {
		if i := slices.Index(c.groupTopics, p.Topic); i < len(c.computed.counts) && p.Partition >= c.computed.counts[i] {
			parts = append(parts, p)
		}
	}
	return parts
}

func (m *classicMember) onSynced(r *Reply) {
	resp, ok := r.Resp.(*kmsg.SyncGroupResponse)
	code := codeOf(r.Err)
	if ok && r.Err == nil {
		code = resp.ErrorCode
	}
	m.phase = unjoined
	switch {
	case code == codeNone:
		m.rebalancing, m.prepared = false, false
		m.applyAssignment(resp.MemberAssignment)
	case code == kerr.RebalanceInProgress.Code:
		m.rejoin()
	default:
		m.handleError(code)
	}
}

// applyAssignment replaces the partitions of the member by those that it was assigned.
func (m *classicMember) applyAssignment(data []byte) {
	var given []TopicPartition
	a := kmsg.NewConsumerMemberAssignment()
	if len(data) > 0 {
		if err := a.ReadFrom(data); err != nil {
			m.fail(kerr.InconsistentGroupProtocol.Code)
			return
		}
	}
	for _, t := range a.Topics {
		for _, p := range t.Partitions {
			given = append(given, TopicPartition{Topic: t.Topic, Partition: p})
		}
	}
	if slices.ContainsFunc(given, func(p TopicPartition) bool { return !slices.Contains(m.cfg.Topics, p.Topic) }) {
		m.rejoin() // SubscriptionState.checkAssignmentMatchedSubscription
		return
	}
	slices.SortStableFunc(given, ByTopic)
	m.storeAssignment(given)
	// From here on commits use the new generation. Another member may own the revoked partitions in
	// it, so their last commits had to use the old one.
	m.lastHeartbeat, m.generation, m.since = m.h.Now(), m.joinedGeneration, m.joinSent
	var revoked []TopicPartition // only a cooperative assignor leaves any: with others all were revoked before the join
	for _, p := range m.owned {
		if !slices.Contains(given, p) {
			revoked = append(revoked, p)
		}
	}
	take := func() {
		m.pending = slices.DeleteFunc(given, func(p TopicPartition) bool { return slices.Contains(m.owned, p) })
		m.phase = fetchingOffsets
		m.soon()
	}
	if len(revoked) == 0 {
		take()
		return
	}
	next := m.rejoin   // only the next generation assigns the revoked partitions to other members
	if m.k.poll.used { // its polls return records until then, also of new partitions (ConsumerCoordinator.onJoinComplete)
		m.mustRejoin, next = true, take
	}
	m.revoke(revoked, next)
	m.soon()
}
