package group

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/view"
	"trial/internal/kafka/javahash"
)

// writeTo writes the error into a response.
func (r *requestError) writeTo(resp *kmsg.ConsumerGroupHeartbeatResponse) *kmsg.ConsumerGroupHeartbeatResponse {
	resp.ErrorCode, resp.ErrorMessage = r.fields()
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

// draft is an edit of a consumer group.
type draft struct {
	*edit[*consumerGroup]
	why             string            // reason for the removal of members
	memberOrder     javahash.Timeline // members before this request, see assignmentOrder
	sender          string            // the member that sent the request
	sees            func(string) bool // whether the sender may describe a topic; nil: it may describe all
	requestedTopics []string          // topic names in the request, in their order; nil if it has none

	reconciled bool // the current assignment of the sender has changed
	upgrades   bool // the group was a classic group
	downgrades bool // the group becomes a classic group
}

func (c *Coordinator) newDraft(g *consumerGroup) *draft { return draftOf(newEdit(c, g)) }

func draftOf(e *edit[*consumerGroup]) *draft {
	return &draft{edit: e, memberOrder: e.g.memberOrder, why: goneLeft}
}

// ConsumerHeartbeat handles the only request of the new protocol (KIP-848). With it members
// join, stay in the group, report revoked partitions, and leave
// (GroupMetadataManager.consumerGroupHeartbeat). A regular expression matches only the topics for which
// sees is true; nil: all.
func (c *Coordinator) ConsumerHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest, from Client, sees func(topic string) bool, done func(*kmsg.ConsumerGroupHeartbeatResponse)) {
	c.emitSeen(req.Group, req.MemberID)
	resp := kmsg.NewPtrConsumerGroupHeartbeatResponse()
	resp.Version = req.Version
	refuse := func(r *requestError) { done(r.writeTo(resp)) }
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
		c.leaveConsumerGroup(req, func(r *requestError) {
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
		resp.MemberEpoch, resp.HeartbeatIntervalMillis = m.epoch, int32(c.limits(d.g.header()).Heartbeat.Ms())
		fullRequest := req.RebalanceTimeoutMillis != -1 && (req.SubscribedTopicNames != nil || req.SubscribedTopicRegex != nil) && req.Topics != nil
		if old := d.before.members[id]; req.MemberEpoch == epochJoin || fullRequest || old == nil || !sameKeys(old.assigned, m.assigned) {
			resp.Assignment = assignmentInResponse(m)
		}
	}
	if r != nil {
		c.env.Probe("group.consumer.rejected")
		refuse(r)
		return
	}
	resp.MemberID = &id
	member, end, now := d.g.members[id], c.end, c.env.Now()
	c.writeDraft(d, func(code int16) {
		if code != 0 {
			c.env.Probe("group.consumer.not-written")
			refuse(errorFor(code))
			return
		}
		if len(d.records) > 0 || resp.Assignment != nil {
			c.emitMemberConfirmed(req.Group, member, end, now, resp.Assignment != nil)
		}
		done(resp)
	})
	end = c.end
	if t := d.g.timers[id]; t != nil && d.reconciled { // each revocation has the whole rebalance timeout
		c.env.StopTimer(&t.rebalance)
	}
	c.heardFrom(req.Group, id)
	if g, ok := c.groups[req.Group].(*consumerGroup); ok && d.upgrades {
		c.restartAllTimers(g)
	}
}

// validateHeartbeat checks the fields of a heartbeat (GroupCoordinatorService).
func validateHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest, s Settings) *requestError {
	var member *string // in version 0 the coordinator chooses the id of a new member
	if req.Version >= 1 || req.MemberEpoch > 0 || req.MemberEpoch == epochLeave {
		member = &req.MemberID
	}
	if r := validateIDs(member, &req.Group, req.InstanceID, req.RackID); r != nil {
		return r
	}
	switch {
	case req.MemberEpoch == epochJoin && req.RebalanceTimeoutMillis == -1:
		return invalidRequest("RebalanceTimeoutMs must be provided in first request.")
	case req.MemberEpoch == epochJoin && (req.Topics == nil || len(req.Topics) > 0):
		return invalidRequest("TopicPartitions must be empty when (re-)joining.")
	case req.MemberEpoch == epochJoin && req.SubscribedTopicNames == nil && req.SubscribedTopicRegex == nil:
		return invalidRequest("Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.")
	case req.MemberEpoch == epochLeaveStatic && req.InstanceID == nil:
		return invalidRequest("InstanceId can't be null.")
	case req.MemberEpoch < epochLeaveStatic:
		return invalidRequest("MemberEpoch is invalid.")
	}
	if req.ServerAssignor != nil && !slices.Contains(s.ConsumerAssignors, *req.ServerAssignor) {
		supported := javahash.NewMap[string, bool](javahash.String)
		for _, name := range s.ConsumerAssignors {
			supported.Put(name, true)
		}
		return newRequestError(kerr.UnsupportedAssignor, "ServerAssignor %s is not supported. Supported assignors: %s.", *req.ServerAssignor, strings.Join(supported.Keys(), ", "))
	}
	return nil
}

// applyHeartbeat computes the changes of a heartbeat, in this order: the member's subscription,
// the group epoch, the target assignment, and the current assignment of the member.
func (c *Coordinator) applyHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest, id string, from Client, sees func(string) bool) (*draft, *requestError) {
	d, r := c.draftFor(req.Group, req.MemberEpoch == epochJoin)
	if r != nil {
		return nil, r
	}
	if r := d.g.validateSize(c, cmp.Or(d.g.statics[orEmpty(req.InstanceID)], id)); r != nil { // a static member keeps its place
		return nil, r
	}
	old, r := d.findOrCreateMember(req, id)
	if r != nil {
		return nil, r
	}
	d.sender, d.sees, d.requestedTopics = id, sees, req.SubscribedTopicNames
	m := *old
	m.update(from, req.InstanceID, req.RackID, req.RebalanceTimeoutMillis)
	if req.ServerAssignor != nil {
		m.assignor = req.ServerAssignor
	}
	if req.SubscribedTopicNames != nil {
		m.topicNames = sortedSet(req.SubscribedTopicNames)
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
	d.maybeBumpEpoch(renamed || !sameOptional(m.assignor, old.assignor) && d.changesAssignor() || rematches && (m.regex == "" || len(d.g.regexes[m.regex].topics) > 0))
	if r := d.updateTargetAssignment(); r != nil {
		return nil, r
	}
	d.reconcile(id, ownedPartitions(req.Topics), renamed || rematches)
	return d, nil
}

// changesAssignor reports whether the group needs a new assignment because it prefers another assignor now.
func (d *draft) changesAssignor() bool {
	s := d.c.env.Settings()
	return !s.IgnoresNewAssignor && d.g.preferredAssignor(s.ConsumerAssignors) != d.before.preferredAssignor(s.ConsumerAssignors)
}

// sameRecord reports whether two states of a member have the same record.
func (m *consumerMember) sameRecord(o *consumerMember) bool {
	return m.classic.equal(o.classic) && sameOptional(m.instance, o.instance) && sameOptional(m.rack, o.rack) && sameOptional(m.assignor, o.assignor) &&
		m.client == o.client && m.regex == o.regex && m.rebalanceTimeoutMs == o.rebalanceTimeoutMs && slices.Equal(m.topicNames, o.topicNames)
}

// draftFor finds the group of a heartbeat. A joining member upgrades a classic group that has members.
func (c *Coordinator) draftFor(id string, joins bool) (*draft, *requestError) {
	if g, ok := c.groups[id].(*classicGroup); ok && joins && !g.empty() {
		return c.upgrade(g)
	}
	e, r := editGroup(c, consumerKind, newConsumerGroup, id, joins)
	if r != nil {
		return nil, r
	}
	return draftOf(e), nil
}

// findOrCreateMember finds the member that sent a heartbeat, or creates it.
func (d *draft) findOrCreateMember(req *kmsg.ConsumerGroupHeartbeatRequest, id string) (*consumerMember, *requestError) {
	joins := req.MemberEpoch == epochJoin
	m, replaces, r := d.g.findSender(id, req.InstanceID, joins)
	switch {
	case r != nil:
		return nil, r
	case replaces:
		return d.replaceStaticMember(m, id), nil
	case m == nil:
		return &consumerMember{memberState: newMemberState(id)}, nil
	case joins:
		return m, nil
	}
	// The member may have an older epoch if it did not get the last response. That is valid if
	// all partitions that it owns are still assigned to it.
	lost := req.MemberEpoch == m.previousEpoch && req.Topics != nil && allAssigned(ownedPartitions(req.Topics), m.assigned)
	return m, d.g.validateEpoch(m.base(), req.MemberEpoch, lost, "")
}

// replaceStaticMember replaces a static member that has left temporarily by its new incarnation.
func (d *draft) replaceStaticMember(old *consumerMember, id string) *consumerMember {
	group, target := d.g.id, d.g.target[old.id]
	if id != old.id && d.g.members[id] != nil && d.c.env.Observed() {
		d.c.env.Emit(view.GroupTargetOverwritten{Group: group, Epoch: d.g.targetEpoch})
	}
	d.removeRecords(old.id)
	m := *old
	m.id, m.epoch, m.previousEpoch = id, 0, 0
	d.add(memberRecord(group, &m), id)
	d.add(targetAssignmentRecord(group, id, target), id)
	d.add(currentAssignmentRecord(group, &m), id)
	return &m
}

// ownedPartitions are the partitions that a member reports as owned; nil if the request has no
// list.
func ownedPartitions(topics []kmsg.ConsumerGroupHeartbeatRequestTopic) map[assign.Partition]bool {
	if topics == nil {
		return nil
	}
	set := map[assign.Partition]bool{}
	for _, t := range topics {
		for _, p := range t.Partitions {
			set[assign.Partition{Topic: t.TopicID, Index: p}] = true
		}
	}
	return set
}

func assignmentInResponse(m *consumerMember) *kmsg.ConsumerGroupHeartbeatResponseAssignment {
	a := kmsg.NewConsumerGroupHeartbeatResponseAssignment()
	for _, t := range byTopic(sortedPartitions(m.assigned)) {
		a.Topics = append(a.Topics, kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic{TopicID: t.id, Partitions: t.indexes})
	}
	return &a
}

// newConsumerMemberID makes a member id of a consumer group, like Kafka's Uuid.randomUuid: in
// base64, and never with a dash at the beginning.
func (c *Coordinator) newConsumerMemberID() string {
	for {
		u := c.env.MemberUUID()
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
	if code := c.write(d.batch(), respond); code != 0 {
		d.before.checkedMetadata = -1
		clear(d.before.regexChecks)
		done(code)
	}
}
