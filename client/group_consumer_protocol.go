package client

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

// consumerMember is a member of a group whose coordinator computes the assignment (KIP-848: Kafka's
// ConsumerMembershipManager and ConsumerHeartbeatRequestManager). The member sends and gets
// everything in heartbeats, which continue during a revocation.
type consumerMember struct {
	*Member
	heartbeatInFlight bool
	sent              clock.Instant  // when the last heartbeat was sent
	heartbeatInterval clock.Duration // heartbeat interval, set by the coordinator
	stateSent         bool           // the coordinator has the complete state of this member: no request has failed since
	patternSent       bool           // the coordinator may have a regular expression of this member
	failedAt          clock.Instant  // when the first failed heartbeat of the current member epoch was sent; Never: none
	failedBefore      clock.Instant  // the same for the previous member epoch
	heartbeatNow      bool           // a heartbeat with changes is due at once

	target             []idPartition // assignment from the coordinator
	targetChanged      bool          // target has changed since the last reconciliation
	deferred           bool          // the reconciliation waits for a poll
	namesMissing       bool          // the metadata lacks the names of some topics in target
	reported           []idPartition // partitions that the member reports as its own
	revocationDeadline clock.Instant // deadline of the current revocation

	pending             []TopicPartition // assigned, but their committed offsets are not known yet
	offsetFetchInFlight bool
	offsetFetchAt       clock.Instant
	offsetFetchFailures int // OffsetFetch requests that failed
}

// idPartition names a partition by the id of its topic.
type idPartition struct {
	topic     TopicID
	partition int32
}

func compareIDs(a, b idPartition) int {
	return cmp.Or(bytes.Compare(a.topic[:], b.topic[:]), cmp.Compare(a.partition, b.partition))
}

// The member epochs with a special meaning (ConsumerGroupHeartbeatRequest).
const (
	epochJoin        = 0
	epochLeave       = -1
	epochLeaveStatic = -2 // a static member that will come back
)

func newConsumerMember(m *Member) *consumerMember {
	id := m.rng.UUID()
	m.id = base64.RawURLEncoding.EncodeToString(id[:])
	return &consumerMember{Member: m, revocationDeadline: clock.Never, failedAt: clock.Never, failedBefore: clock.Never}
}

// run does everything that is due, and sets the timer to what is due next.
func (m *consumerMember) run() {
	if m.revoking && m.generation < 0 || m.leaving != nil && !m.revoking {
		return // the program is still working on lost partitions, or the last heartbeat is in flight
	}
	if m.coordinator < 0 {
		m.find()
		return
	}
	if now := m.h.Now(); !now.Before(m.revocationDeadline) {
		m.onRevocationTimeout()
		return
	}
	if m.leaving == nil {
		m.reconcile()
		m.fetchOffsets()
	}
	if m.ended {
		return
	}
	m.heartbeat()
	if at := m.next(); at != clock.Never {
		m.h.SetTimer(&m.timer, max(at, m.h.Now()))
	}
}

// next returns when the next task is due.
func (m *consumerMember) next() clock.Instant {
	at := m.revocationDeadline
	if !m.heartbeatInFlight {
		at = min(at, m.sent.Add(m.heartbeatInterval))
	}
	if m.leaving != nil { // a leaving member starts nothing new
		return at
	}
	if len(m.pending) > 0 && !m.betweenPolls && !m.offsetFetchInFlight {
		at = min(at, m.offsetFetchAt)
	}
	if m.namesMissing {
		at = min(at, m.h.Now().Add(m.k.cfg.RetryBackoff))
	}
	if m.targetChanged && !m.revoking && !m.deferred {
		return m.h.Now()
	}
	return at
}

// heartbeat sends a heartbeat if one is due. It contains what has changed since the last one, and the
// complete state after joining and after a failure.
func (m *consumerMember) heartbeat() {
	joins, now := m.generation < 0, m.h.Now()
	if m.heartbeatInFlight || !joins && !m.heartbeatNow && m.stateSent && now.Before(m.sent.Add(m.heartbeatInterval)) {
		return
	}
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Group, req.MemberID, req.InstanceID, req.MemberEpoch = m.cfg.GroupID, m.id, m.instance(), max(m.generation, epochJoin)
	if joins && m.k.cfg.Rack != "" {
		req.RackID = &m.k.cfg.Rack
	}
	if !m.stateSent {
		req.RebalanceTimeoutMillis = int32(m.cfg.MaxPollInterval.Ms())
		req.SubscribedTopicNames, req.SubscribedTopicRegex = m.subscription()
		if m.cfg.Assignor == Range {
			req.ServerAssignor = new("range")
		} else if m.cfg.Assignor != DefaultAssignor {
			req.ServerAssignor = new("uniform")
		}
	}
	if !m.stateSent || m.heartbeatNow {
		req.Topics = m.reportedTopics()
	}
	m.heartbeatInFlight, m.stateSent, m.heartbeatNow, m.sent = true, true, false, now
	m.sendToCoordinator(req, m.k.cfg.RequestTimeout, m.onHeartbeat)
}

// reportedTopics lists the member's partitions by topic. It is never nil, which would mean "no change".
func (m *consumerMember) reportedTopics() []kmsg.ConsumerGroupHeartbeatRequestTopic {
	list := []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	for _, p := range m.reported {
		if n := len(list); n == 0 || list[n-1].TopicID != p.topic {
			t := kmsg.NewConsumerGroupHeartbeatRequestTopic()
			t.TopicID = p.topic
			list = append(list, t)
		}
		t := &list[len(list)-1]
		t.Partitions = append(t.Partitions, p.partition)
	}
	return list
}

func (m *consumerMember) onHeartbeat(r *Reply) {
	m.heartbeatInFlight = false
	resp, ok := r.Resp.(*kmsg.ConsumerGroupHeartbeatResponse)
	code := codeOf(r.Err)
	if ok && r.Err == nil {
		code = resp.ErrorCode
	}
	if code != codeNone {
		m.stateSent, m.failedAt = false, min(m.failedAt, m.sent)
	}
	switch {
	case code == codeNone:
		m.fails, m.heartbeatInterval = 0, clock.Ms(int64(resp.HeartbeatIntervalMillis))
		m.applyHeartbeat(resp)
	case code == kerr.UnknownMemberID.Code || code == kerr.FencedMemberEpoch.Code:
		m.h.Probe("client.group.expelled")
		if m.leaving != nil {
			m.fail(code)
			return
		}
		m.rejoin()
	case m.lostCoordinator(code) || code == kerr.CoordinatorLoadInProgress.Code:
		m.retry()
	default:
		m.fail(code)
	}
}

// applyHeartbeat handles a heartbeat response: the member epoch, and perhaps an assignment.
func (m *consumerMember) applyHeartbeat(resp *kmsg.ConsumerGroupHeartbeatResponse) {
	if resp.Assignment != nil {
		var target []idPartition
		for _, t := range resp.Assignment.Topics {
			for _, p := range t.Partitions {
				target = append(target, idPartition{t.TopicID, p})
			}
		}
		slices.SortStableFunc(target, compareIDs)
		if m.generation < 0 || !slices.Equal(target, m.target) {
			m.target, m.targetChanged = target, true
		}
	}
	if resp.MemberEpoch != m.generation {
		m.enterEpoch(resp.MemberEpoch)
		if len(m.owned) > 0 {
			m.cfg.OnAssigned(nil)
		}
	}
	m.soon()
}

// enterEpoch sets the member epoch. The coordinator may already have raised it for an earlier heartbeat
// whose response was lost or was an error. It accepts such a heartbeat also if it arrives late, unless it
// is from before the previous member epoch (GroupMetadataManager.throwIfConsumerGroupMemberEpochIsInvalid).
func (m *consumerMember) enterEpoch(epoch int32) {
	m.since = m.sent
	if m.generation >= 0 && epoch > m.generation {
		m.since = min(m.sent, m.failedAt, m.failedBefore)
	}
	m.generation, m.failedAt, m.failedBefore = epoch, clock.Never, m.failedAt
}

// reconcile moves the member towards its target. First it revokes partitions that are not in the
// target any more. Then it adds the new ones, and the next heartbeat reports the change.
func (m *consumerMember) reconcile() {
	if m.revoking || !m.targetChanged && !m.namesMissing {
		return
	}
	has, names := m.resolve()
	if !m.targetChanged && slices.Equal(has, m.reported) {
		return // the names are still missing
	}
	// Java changes its partitions only in a poll, so a target that is withdrawn before it has no effect.
	if m.deferred = m.betweenPolls && !slices.Equal(has, m.reported); m.deferred {
		return
	}
	m.pending = slices.DeleteFunc(m.pending, func(p TopicPartition) bool { return !slices.Contains(names, p) })
	var revoked []TopicPartition
	for _, p := range m.owned {
		if !slices.Contains(names, p) {
			revoked = append(revoked, p)
		}
	}
	if len(revoked) > 0 {
		m.revocationDeadline = m.h.Now().Add(m.cfg.MaxPollInterval)
		m.revoke(revoked, func() {
			m.revocationDeadline = clock.Never
			m.soon()
		})
		return
	}
	for _, p := range names {
		if !slices.Contains(m.owned, p) && !slices.Contains(m.pending, p) {
			m.pending, m.offsetFetchAt = append(m.pending, p), m.h.Now()
		}
	}
	slices.SortStableFunc(m.pending, ByTopic)
	m.reported, m.targetChanged, m.heartbeatNow = has, false, true
}

// resolve finds the names of the topics in the target. A topic that the member reads already keeps
// its name when the metadata has lost it.
func (m *consumerMember) resolve() (has []idPartition, names []TopicPartition) {
	m.namesMissing = false
	for _, p := range m.target {
		i := slices.IndexFunc(m.everSubscribed, func(name string) bool {
			t, known := m.k.c.Topic(name)
			return t.ID == p.topic && (known || slices.ContainsFunc(m.reported, func(h idPartition) bool { return h.topic == p.topic }))
		})
		if i < 0 {
			m.namesMissing = true
			continue
		}
		has, names = append(has, p), append(names, TopicPartition{Topic: m.everSubscribed[i], Partition: p.partition})
	}
	if m.namesMissing {
		m.h.Probe("client.group.unnamed-topic")
		m.k.c.RequestUpdate()
	}
	return has, names
}

func (m *consumerMember) needsPoll() bool { return len(m.pending) > 0 || m.deferred }

// fetchOffsets reads the committed offsets of new partitions.
func (m *consumerMember) fetchOffsets() {
	if len(m.pending) == 0 || m.betweenPolls || m.offsetFetchInFlight || m.generation < 0 || m.h.Now().Before(m.offsetFetchAt) {
		return
	}
	if given := m.pending; m.k.poll.lazy() {
		m.pending = nil
		m.begin(given, nil)
		return
	}
	m.offsetFetchInFlight = true
	parts, epoch, turn := slices.Clone(m.pending), m.generation, m.turn
	req := m.committedOf(parts)
	req.Groups[0].MemberID, req.Groups[0].MemberEpoch = &m.id, epoch
	m.c.submitCoordinator(m.coordinator, &call{req: req, timeout: m.k.cfg.RequestTimeout, max: offsetsByName, done: func(r *Reply) {
		if m.ended || m.turn != turn {
			return
		}
		m.offsetFetchInFlight = false
		m.onOffsets(r, parts, epoch)
	}})
}

func (m *consumerMember) onOffsets(r *Reply, parts []TopicPartition, epoch int32) {
	offsets, code := committed(r, parts)
	if code == codeNone {
		m.offsetFetchFailures = 0
		still := func(p TopicPartition) bool { return slices.Contains(m.pending, p) }
		given := slices.DeleteFunc(parts, func(p TopicPartition) bool { return !still(p) })
		m.pending = slices.DeleteFunc(m.pending, func(p TopicPartition) bool { return slices.Contains(given, p) })
		if len(given) > 0 {
			m.begin(given, offsets)
		}
		return
	}
	switch code {
	case kerr.UnstableOffsetCommit.Code:
		m.h.Probe("client.group.unstable-offset")
	case kerr.UnknownMemberID.Code, kerr.StaleMemberEpoch.Code: // the next heartbeat response shows the reason
		if m.generation != epoch {
			m.offsetFetchFailures = 0
		}
	default:
		if !m.lostCoordinator(code) && !retriable(code) {
			m.fail(code)
			return
		}
	}
	m.offsetFetchAt = m.h.Now().Add(backoff(m.k.cfg.RetryBackoff, m.k.cfg.RetryBackoffMax, m.offsetFetchFailures, m.rng))
	m.offsetFetchFailures++
	m.soon()
}

// rejoin drops all partitions, which other members may own by now, and joins as a new member.
func (m *consumerMember) rejoin() {
	m.turn++
	m.heartbeatInFlight, m.offsetFetchInFlight, m.stateSent, m.heartbeatNow = false, false, false, false
	m.target, m.reported, m.pending, m.targetChanged, m.namesMissing, m.revocationDeadline = nil, nil, nil, false, false, clock.Never
	m.fails, m.failedAt, m.failedBefore = 0, clock.Never, clock.Never
	m.lose(m.rejoinOrLeave)
}

// onRevocationTimeout leaves the group and joins again. The program has not finished its work on revoked
// partitions within max.poll.interval.ms, and other members wait for them.
func (m *consumerMember) onRevocationTimeout() {
	m.h.Probe("client.group.dawdled")
	m.expire()
}

// Expire makes a member of the consumer protocol leave its group and lose its partitions, because the program has not
// polled in time. It joins again when OnLost has ended.
func (m *Member) Expire() {
	if c, ok := m.protocol.(*consumerMember); ok && m.generation >= 0 {
		c.expire()
	}
}

func (m *consumerMember) expire() {
	if m.coordinator >= 0 {
		m.c.submitCoordinator(m.coordinator, &call{req: m.leaveRequest(), done: func(*Reply) {}, timeout: m.k.cfg.RequestTimeout, max: -1})
	}
	if m.leaving != nil {
		m.fail(codeRequestTimedOut)
		return
	}
	m.rejoin()
}

func (m *consumerMember) leaveRequest() *kmsg.ConsumerGroupHeartbeatRequest {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Group, req.MemberID, req.InstanceID, req.MemberEpoch = m.cfg.GroupID, m.id, m.instance(), epochLeave
	if m.cfg.InstanceID != "" {
		req.MemberEpoch = epochLeaveStatic
	}
	return req
}

// halt does nothing: heartbeats continue until all partitions are revoked.
func (m *consumerMember) halt() {}

// leave sends one last heartbeat and does not retry it.
func (m *consumerMember) leave(then func()) {
	if m.coordinator < 0 || m.generation < 0 {
		then()
		return
	}
	m.turn++ // ignore responses to earlier requests
	m.sendToCoordinator(m.leaveRequest(), m.k.cfg.RequestTimeout, func(r *Reply) {
		resp, ok := r.Resp.(*kmsg.ConsumerGroupHeartbeatResponse)
		m.mayRemain = r.Err != nil || !ok || resp.ErrorCode != codeNone
		then()
	})
}

// commitFailed does nothing: the next heartbeat response shows whether this is still a member.
func (m *consumerMember) commitFailed(*commit, int16) {}
