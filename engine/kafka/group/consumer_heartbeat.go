package group

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/coord"
	"trial/internal/javahash"
	"trial/internal/timers"
)

// heartbeatError is the error response to a heartbeat. Kafka's clients show the message. If it
// is empty, they have their own for the code.
type heartbeatError struct {
	code    int16
	message string
}

func newHeartbeatError(e *kerr.Error, format string, args ...any) *heartbeatError {
	return &heartbeatError{e.Code, fmt.Sprintf(format, args...)}
}

// writeTo writes the error into a response.
func (r *heartbeatError) writeTo(resp *kmsg.ConsumerGroupHeartbeatResponse) *kmsg.ConsumerGroupHeartbeatResponse {
	if resp.ErrorCode = r.code; r.message != "" {
		resp.ErrorMessage = &r.message
	}
	resp.MemberID, resp.MemberEpoch, resp.HeartbeatIntervalMillis, resp.Assignment = nil, 0, 0, nil
	return resp
}

// InvalidHeartbeat is the response to a heartbeat that every broker rejects; nil if it is
// valid.
func InvalidHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest, s Settings) *kmsg.ConsumerGroupHeartbeatResponse {
	if r := validateHeartbeat(req, s); r != nil {
		return r.writeTo(kmsg.NewPtrConsumerGroupHeartbeatResponse())
	}
	return nil
}

func heartbeatErrorFor(code int16) *heartbeatError { return &heartbeatError{code: code} }

// draft contains the changes of a request to a group: the records, and the group after these
// records.
type draft struct {
	c               *Coordinator
	g               *consumerGroup
	before          *consumerGroup
	records         []coord.Record
	why             string            // reason for the removal of members
	memberOrder     javahash.Timeline // members before this request, see assignmentOrder
	sender          string            // the member that sent the request
	sees            func(string) bool // whether the sender may describe a topic; nil: it may describe all
	requestedTopics []string          // topic names in the request, in their order; nil if it has none

	upgrades   bool // the group was a classic group
	downgrades bool // the group becomes a classic group
}

func (d *draft) batch() coord.Batch { return coord.Batch{Records: d.records, ProducerID: -1} }

func (c *Coordinator) newDraft(g *consumerGroup) *draft {
	return &draft{c: c, g: g, before: g, memberOrder: g.memberOrder, why: goneLeft}
}

// add adds a record and applies it to the new group. Most heartbeats add none, so the group is
// copied only here.
func (d *draft) add(r coord.Record, name string) {
	if d.g == d.before {
		d.g = d.g.clone()
	}
	d.records = append(d.records, r)
	d.g.apply(recordKind(r.Key), name, r.Value)
}

// ConsumerHeartbeat handles the only request of the new protocol (KIP-848). With it members
// join, stay in the group, report revoked partitions, and leave
// (GroupMetadataManager.consumerGroupHeartbeat). A regular expression matches only the topics for which
// sees is true; nil: all.
func (c *Coordinator) ConsumerHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest, from Client, sees func(topic string) bool, done func(*kmsg.ConsumerGroupHeartbeatResponse)) {
	c.emitSeen(req.Group, req.MemberID)
	resp := kmsg.NewPtrConsumerGroupHeartbeatResponse()
	resp.Version = req.Version
	refuse := func(r *heartbeatError) { done(r.writeTo(resp)) }
	if r := validateHeartbeat(req, c.env.Settings()); r != nil {
		refuse(r)
		return
	}
	id := req.MemberID
	if id == "" {
		id = c.newConsumerMemberID()
	}
	if req.MemberEpoch < 0 {
		resp.MemberID, resp.MemberEpoch = &id, req.MemberEpoch
		c.leaveConsumerGroup(req, func(r *heartbeatError) {
			if r != nil {
				refuse(r)
				return
			}
			done(resp)
		})
		return
	}
	d, r := c.applyHeartbeat(req, id, from, sees)
	if r == nil {
		m := d.g.members[id]
		resp.MemberEpoch, resp.HeartbeatIntervalMillis = m.epoch, int32(c.env.SettingsOf(req.Group).ConsumerHeartbeat.Ms())
		fullRequest := req.RebalanceTimeoutMillis != -1 && (req.SubscribedTopicNames != nil || req.SubscribedTopicRegex != nil) && req.Topics != nil
		if old := d.before.members[id]; req.MemberEpoch == epochJoin || fullRequest || old == nil || !sameKeys(old.assigned, m.assigned) {
			resp.Assignment = assignmentInResponse(m)
		}
	}
	if r != nil {
		c.env.Probe("group.consumer.rejected")
		c.emitHeartbeatRefused(req.Group, id, req.MemberEpoch, r.code)
		refuse(r)
		return
	}
	resp.MemberID = &id
	member, end, now := d.g.members[id], c.end, c.env.Now()
	c.writeDraft(d, func(code int16) {
		if code != 0 {
			c.env.Probe("group.consumer.not-written")
			refuse(heartbeatErrorFor(code))
			return
		}
		if len(d.records) > 0 || resp.Assignment != nil {
			c.emitMemberConfirmed(req.Group, member, end, now, resp.Assignment != nil)
		}
		done(resp)
	})
	end = c.end
	g, ok := c.groups[req.Group].(*consumerGroup)
	if !ok {
		return
	}
	if m := g.members[id]; m != nil {
		c.restartTimers(g, m)
	}
	if d.upgrades {
		for _, id := range g.memberIDs() {
			c.restartTimers(g, g.members[id])
		}
	}
}

// validateHeartbeat checks the fields of a heartbeat (GroupCoordinatorService).
func validateHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest, s Settings) *heartbeatError {
	blank := func(s *string) bool { return s != nil && strings.TrimSpace(*s) == "" }
	invalid := func(why string) *heartbeatError { return newHeartbeatError(kerr.InvalidRequest, "%s", why) }
	switch {
	case blank(&req.MemberID) && (req.Version >= 1 || req.MemberEpoch > 0 || req.MemberEpoch == epochLeave):
		return invalid("MemberId can't be empty.")
	case blank(&req.Group):
		return invalid("GroupId can't be empty.")
	case blank(req.InstanceID):
		return invalid("InstanceId can't be empty.")
	case blank(req.RackID):
		return invalid("RackId can't be empty.")
	case req.MemberEpoch == epochJoin && req.RebalanceTimeoutMillis == -1:
		return invalid("RebalanceTimeoutMs must be provided in first request.")
	case req.MemberEpoch == epochJoin && (req.Topics == nil || len(req.Topics) > 0):
		return invalid("TopicPartitions must be empty when (re-)joining.")
	case req.MemberEpoch == epochJoin && req.SubscribedTopicNames == nil && req.SubscribedTopicRegex == nil:
		return invalid("Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.")
	case req.MemberEpoch == epochLeaveStatic && req.InstanceID == nil:
		return invalid("InstanceId can't be null.")
	case req.MemberEpoch < epochLeaveStatic:
		return invalid("MemberEpoch is invalid.")
	}
	if req.ServerAssignor != nil && !slices.Contains(s.ConsumerAssignors, *req.ServerAssignor) {
		supported := javahash.NewMap[string, bool](javahash.String)
		for _, name := range s.ConsumerAssignors {
			supported.Put(name, true)
		}
		return newHeartbeatError(kerr.UnsupportedAssignor, "ServerAssignor %s is not supported. Supported assignors: %s.", *req.ServerAssignor, strings.Join(supported.Keys(), ", "))
	}
	return nil
}

// applyHeartbeat computes the changes of a heartbeat, in this order: the member's subscription,
// the group epoch, the target assignment, and the current assignment of the member.
func (c *Coordinator) applyHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest, id string, from Client, sees func(string) bool) (*draft, *heartbeatError) {
	d, r := c.draftFor(req.Group, req.MemberEpoch == epochJoin)
	if r != nil {
		return nil, r
	}
	if limit := c.env.Settings().ConsumerMaxSize; d.g.members[id] == nil && len(d.g.members) >= limit {
		return nil, newHeartbeatError(kerr.GroupMaxSizeReached, "The consumer group has reached its maximum capacity of %d members.", limit)
	}
	old, r := d.findOrCreateMember(req, id)
	if r != nil {
		return nil, r
	}
	d.sender, d.sees, d.requestedTopics = id, sees, req.SubscribedTopicNames
	m := *old
	m.client, m.classic = from, nil
	if req.InstanceID != nil {
		m.instance = req.InstanceID
	}
	if req.RackID != nil {
		m.rack = req.RackID
	}
	if req.RebalanceTimeoutMillis != -1 {
		m.rebalanceTimeoutMs = req.RebalanceTimeoutMillis
	}
	if req.ServerAssignor != nil {
		m.assignor = req.ServerAssignor
	}
	if req.SubscribedTopicNames != nil {
		m.topicNames = slices.Compact(slices.Sorted(slices.Values(req.SubscribedTopicNames)))
	}
	if req.SubscribedTopicRegex != nil {
		m.regex = *req.SubscribedTopicRegex
	}
	renamed, rematches := !slices.Equal(m.topicNames, old.topicNames), m.regex != old.regex
	if d.g.members[id] == nil || !m.sameRecord(old) {
		d.add(memberRecord(req.Group, &m), id)
	}
	if r := d.resolveRegex(m.regex, old.regex); r != nil {
		return nil, r
	}
	// A regular expression that matches no topic yet does not change the group epoch.
	d.maybeBumpEpoch(renamed || rematches && (m.regex == "" || len(d.g.regexes[m.regex].topics) > 0))
	d.updateTargetAssignment()
	d.reconcile(id, ownedPartitions(req.Topics), renamed || rematches)
	return d, nil
}

// sameRecord reports whether two states of a member have the same record.
func (m *consumerMember) sameRecord(o *consumerMember) bool {
	same := func(a, b *string) bool { return a == b || a != nil && b != nil && *a == *b }
	return m.classic.equal(o.classic) && same(m.instance, o.instance) && same(m.rack, o.rack) && same(m.assignor, o.assignor) &&
		m.client == o.client && m.regex == o.regex && m.rebalanceTimeoutMs == o.rebalanceTimeoutMs && slices.Equal(m.topicNames, o.topicNames)
}

// draftFor finds the group of a heartbeat. A joining member may create the group, also in
// place of an empty classic group.
func (c *Coordinator) draftFor(id string, joins bool) (*draft, *heartbeatError) {
	switch g := c.groups[id].(type) {
	case *consumerGroup:
		return c.newDraft(g), nil
	case *classicGroup:
		if !joins {
			return nil, newHeartbeatError(kerr.GroupIDNotFound, "Group %s is not a consumer group.", id)
		}
		if !g.empty() {
			return c.upgrade(g)
		}
		d := c.newDraft(newConsumerGroup(id))
		d.records = g.tombstones()
		return d, nil
	}
	if !joins {
		return nil, newHeartbeatError(kerr.GroupIDNotFound, "Consumer group %s not found.", id)
	}
	return c.newDraft(newConsumerGroup(id)), nil
}

// findOrCreateMember finds the member that sent a heartbeat, or creates it.
func (d *draft) findOrCreateMember(req *kmsg.ConsumerGroupHeartbeatRequest, id string) (*consumerMember, *heartbeatError) {
	m, joins := d.g.members[id], req.MemberEpoch == epochJoin
	if req.InstanceID != nil {
		existing := d.g.members[d.g.statics[*req.InstanceID]]
		switch {
		case existing == nil && !joins:
			return nil, newHeartbeatError(kerr.UnknownMemberID, "Instance id %s is unknown.", *req.InstanceID)
		case existing != nil && existing.id != id && !joins:
			return nil, newHeartbeatError(kerr.FencedInstanceID, "Static member %s with instance id %s was fenced by member %s.", id, *req.InstanceID, existing.id)
		case existing != nil && joins && existing.classic == nil && existing.epoch != epochLeaveStatic: // a restart may change the protocol
			return nil, newHeartbeatError(kerr.UnreleasedInstanceID, "Static member %s with instance id %s cannot join the group because the instance id is owned by %s member.", id, *req.InstanceID, existing.id)
		case existing != nil && joins:
			return d.replaceStaticMember(existing, id), nil
		}
		if existing != nil {
			m = existing
		}
	}
	if m == nil {
		if !joins {
			return nil, newHeartbeatError(kerr.UnknownMemberID, "Member %s is not a member of group %s.", id, req.Group)
		}
		return &consumerMember{id: id, previousEpoch: -1, rebalanceTimeoutMs: -1}, nil
	}
	// The member may have an older epoch if it did not get the last response. That is valid if
	// all partitions that it owns are still assigned to it.
	lost := req.MemberEpoch == m.previousEpoch && req.Topics != nil && allAssigned(ownedPartitions(req.Topics), m.assigned)
	than := ""
	switch {
	case joins && !d.c.bugBLD22(m, lost):
	case req.MemberEpoch > m.epoch:
		than = "greater"
	case req.MemberEpoch < m.epoch && !lost:
		than = "smaller"
	}
	if than != "" {
		return nil, newHeartbeatError(kerr.FencedMemberEpoch, "The consumer group member has a %s member epoch (%d) than the one known by the group coordinator (%d). The member must abandon all its partitions and rejoin.", than, req.MemberEpoch, m.epoch)
	}
	return m, nil
}

// replaceStaticMember replaces a static member that has left temporarily by its new incarnation.
func (d *draft) replaceStaticMember(old *consumerMember, id string) *consumerMember {
	group, target := d.g.id, d.g.target[old.id]
	d.removeRecords(old.id)
	m := *old
	m.id, m.epoch, m.previousEpoch = id, 0, 0
	d.add(memberRecord(group, &m), id)
	d.add(targetAssignmentRecord(group, id, target), id)
	d.add(currentAssignmentRecord(group, &m), id)
	return &m
}

// removeRecords adds the tombstones for all records of a member.
func (d *draft) removeRecords(id string) {
	for _, kind := range []int16{kindConsumerGroupCurrentAssignment, kindConsumerGroupTargetMember, kindConsumerGroupMemberMetadata} {
		d.add(consumerGroupTombstone(kind, d.g.id, id), id)
	}
}

// ownedPartitions are the partitions that a member reports as owned; nil if the request has no
// list.
func ownedPartitions(topics []kmsg.ConsumerGroupHeartbeatRequestTopic) map[topicIDPartition]bool {
	if topics == nil {
		return nil
	}
	set := map[topicIDPartition]bool{}
	for _, t := range topics {
		for _, p := range t.Partitions {
			set[topicIDPartition{Topic: t.TopicID, Index: p}] = true
		}
	}
	return set
}

func allAssigned(owned map[topicIDPartition]bool, assigned map[topicIDPartition]int32) bool {
	// unordered: it checks whether all are
	for p := range owned {
		if _, ok := assigned[p]; !ok {
			return false
		}
	}
	return true
}

func sameKeys(a, b map[topicIDPartition]int32) bool {
	if len(a) != len(b) {
		return false
	}
	// unordered: it checks whether all are
	for p := range a {
		if _, ok := b[p]; !ok {
			return false
		}
	}
	return true
}

func assignmentInResponse(m *consumerMember) *kmsg.ConsumerGroupHeartbeatResponseAssignment {
	a := kmsg.NewConsumerGroupHeartbeatResponseAssignment()
	for _, p := range sortedPartitions(m.assigned) {
		if n := len(a.Topics); n == 0 || a.Topics[n-1].TopicID != p.Topic {
			t := kmsg.NewConsumerGroupHeartbeatResponseAssignmentTopic()
			t.TopicID = p.Topic
			a.Topics = append(a.Topics, t)
		}
		t := &a.Topics[len(a.Topics)-1]
		t.Partitions = append(t.Partitions, p.Index)
	}
	return &a
}

// newConsumerMemberID makes a member id of a consumer group, like Kafka's Uuid.randomUuid: in
// base64, and never with a dash at the beginning.
func (c *Coordinator) newConsumerMemberID() string {
	for {
		u := c.ids.UUID()
		if id := base64.RawURLEncoding.EncodeToString(u[:]); id[0] != '-' {
			return id
		}
	}
}

// uuid formats a UUID like Java. Kafka uses this form in the member ids of classic groups.
func uuid(u [16]byte) string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:])
}

// writeDraft writes the records of a draft. done is called when they are committed.
func (c *Coordinator) writeDraft(d *draft, done func(code int16)) {
	emit := c.draftFacts(d)
	respond := func(code int16) {
		if code == 0 {
			emit()
		}
		done(code)
	}
	if len(d.records) == 0 {
		c.whenCommitted(respond)
		return
	}
	wait := respond
	if c.bugSyn03() {
		wait = ignoreResult
		defer respond(0)
	}
	if code := c.write(d.batch(), wait); code != 0 {
		d.before.checkedMetadata = -1
		clear(d.before.regexChecks)
		done(code)
	}
}

// restartTimers restarts the session timeout of a member, and starts or stops the timeout for
// revoking partitions.
func (c *Coordinator) restartTimers(g *consumerGroup, m *consumerMember) {
	t := g.timers[m.id]
	if t == nil {
		t = &memberTimers{}
		t.session.Class, t.session.Fire = timers.GroupSession, func() { c.fence(g, m.id, goneExpired) }
		t.rebalance.Class, t.rebalance.Fire = timers.GroupRebalance, func() { c.fence(g, m.id, goneLate) }
		g.timers[m.id] = t
	}
	session := c.env.SettingsOf(g.id).ConsumerSession
	if m.classic != nil {
		session = clock.Ms(int64(m.classic.sessionTimeoutMs))
	}
	c.env.SetTimer(&t.session, c.env.Now().Add(session))
	switch {
	case m.classic != nil: // see startRebalanceTimer
	case m.state != unrevokedPartitions:
		c.env.StopTimer(&t.rebalance)
	case !t.rebalance.Armed() || t.rebalanceEpoch != m.epoch:
		t.rebalanceEpoch = m.epoch
		c.env.SetTimer(&t.rebalance, c.env.Now().Add(clock.Ms(int64(m.rebalanceTimeoutMs))))
	}
}
