package client

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/assignor"
	"trial/clock"
)

// classicMember is a member with the classic protocol, in which the group leader computes the assignment
// (ConsumerCoordinator, with KIP-62, -345, -394 and -429).
type classicMember struct {
	*Member
	phase               phase
	joinedGeneration    int32              // -1: none. The member has its assignment as soon as generation is equal.
	pending             []TopicPartition   // assigned, but their committed offsets are not known yet
	joinedTopics        []string           // the subscription in its last JoinGroup request
	groupTopics         []string           // as group leader: the topics to which any member subscribes
	partitionCounts     []int32            // their numbers of partitions when this member assigned them
	state               *assignor.State    // state of the assignor
	lastAssignment      *lastAssignment    // last assignment, for StickyAssignor
	mustRejoin          bool               // as group leader: some partitions may have to wait for another rebalance
	staleClaim          bool               // see Member.FailedOnStaleClaim
	skipped             bool               // as group leader: it returned as a static member, and computed no assignment, or the group may use an earlier one
	computed            computedAssignment // as group leader: its first assignment for a generation
	reported            uint64             // as group leader: Cluster.version of the last LeaderSettled in this generation, or 0
	joinSent            clock.Instant      // when it sent the JoinGroup request for that generation
	lastHeartbeat       clock.Instant
	heartbeatInFlight   bool
	offsetFetchInFlight bool // an OffsetFetch request is in flight

	rebalancing bool          // see Member.Rebalancing
	prepared    bool          // beforeJoin was called for this rebalance
	unread      func()        // handles a response that arrived between polls; may be nil
	readAt      clock.Instant // when the heartbeat thread reads it
}

type phase uint8

const (
	unjoined phase = iota // not joined
	joining
	syncing
	fetchingOffsets // reading committed offsets
	stable
)

// run does the next step of the phase. The member sends heartbeats from the moment when it has
// joined a generation until it joins the next one. This includes the time while it waits for its
// assignment (KAFKA-10134) and while the program finishes its work on revoked partitions.
func (m *classicMember) run() {
	switch {
	case m.leaving != nil:
	case m.unread != nil && (!m.betweenPolls || !m.h.Now().Before(m.readAt)):
		m.ReadResponses()
	case m.unread != nil && m.readAt != clock.Never:
		m.h.SetTimer(&m.timer, m.readAt)
	case m.coordinator < 0:
		m.find()
	case m.revoking || m.phase == syncing:
		m.heartbeat()
	case m.phase == unjoined && m.cfg.Assignor != CooperativeSticky && len(m.owned) > 0:
		m.revoke(m.owned, m.join)
		m.soon()
	case m.phase == unjoined && len(m.unsubscribed()) > 0: // ConsumerCoordinator.onJoinPrepare
		m.revoke(m.unsubscribed(), m.join)
		m.soon()
	case m.phase == unjoined && (m.betweenPolls || m.prepared && len(m.commits) > 0):
		m.heartbeat()
	case m.phase == unjoined && m.beforeJoin != nil && !m.prepared && len(m.owned) > 0:
		m.prepared = true
		m.beforeJoin()
		m.soon()
	case m.phase == unjoined:
		m.join()
	case m.phase == fetchingOffsets:
		m.fetchOffsets()
		m.heartbeat()
	case m.phase == stable && !slices.Equal(m.joinedTopics, m.cfg.Topics):
		m.rejoin()
	case m.phase == stable && m.topicsChanged():
		m.h.Probe("client.group.topics-changed")
		m.rejoin()
	case m.phase == stable:
		m.reportSettled()
		m.heartbeat()
	}
}

func (m *classicMember) needsPoll() bool {
	return m.phase == unjoined || m.phase == fetchingOffsets || m.unread != nil
}

// fetchOffsets reads the committed offsets where the new partitions start.
func (m *classicMember) fetchOffsets() {
	if m.offsetFetchInFlight {
		return
	}
	if len(m.pending) == 0 {
		m.startReading(nil)
		return
	}
	if m.betweenPolls {
		return
	}
	if m.k.poll.lazy() {
		m.startReading(nil)
		return
	}
	if !m.knowsTopics(m.pending) {
		m.h.Probe("client.group.unnamed-topic")
		m.retry()
		return
	}
	turn := m.turn
	m.offsetFetchInFlight = true
	m.c.submitCoordinator(m.coordinator, &call{req: m.committedOf(m.pending), timeout: m.k.cfg.RequestTimeout, max: offsetsByName, done: func(r *Reply) {
		if m.phase == fetchingOffsets && m.turn == turn {
			m.offsetFetchInFlight = false
			m.onOffsets(r)
		}
	}})
}

func (m *classicMember) onOffsets(r *Reply) {
	switch offsets, code := committed(r, m.pending); {
	case code == codeNone:
		m.fails = 0
		m.startReading(offsets)
	case m.handleRemoval(code):
	case code == kerr.UnstableOffsetCommit.Code:
		m.h.Probe("client.group.unstable-offset")
		m.retry()
	case m.lostCoordinator(code) || retriable(code):
		m.retry()
	default:
		m.fail(code)
	}
}

// startReading starts reading the partitions that the member got in this generation.
func (m *classicMember) startReading(offsets []GroupOffset) {
	given, turn := m.pending, m.turn
	m.pending, m.phase = nil, stable
	m.begin(given, offsets)
	if m.mustRejoin && m.turn == turn && m.leaving == nil {
		m.h.Probe("client.group.more-to-come")
		m.rejoin()
	}
}

// heartbeat sends a heartbeat if one is due.
func (m *classicMember) heartbeat() {
	now := m.h.Now()
	if m.heartbeatInFlight || m.joinedGeneration < 0 || m.phase == joining {
		return
	}
	if next := m.lastHeartbeat.Add(m.cfg.HeartbeatInterval); now.Before(next) {
		m.h.SetTimer(&m.timer, next)
		return
	}
	m.heartbeatInFlight = true
	req := kmsg.NewPtrHeartbeatRequest()
	req.Group, req.Generation, req.MemberID, req.InstanceID = m.cfg.GroupID, m.joinedGeneration, m.id, m.instance()
	m.sendToCoordinator(req, min(m.k.cfg.RequestTimeout, m.cfg.SessionTimeout), func(r *Reply) {
		m.heartbeatInFlight = false
		code := codeOf(r.Err)
		if resp, ok := r.Resp.(*kmsg.HeartbeatResponse); ok && r.Err == nil {
			code = resp.ErrorCode
		}
		m.onHeartbeat(code, now)
	})
}

// onHeartbeat handles a heartbeat response. then is when the request was sent.
func (m *classicMember) onHeartbeat(code int16, then clock.Instant) {
	rebalances := code == kerr.RebalanceInProgress.Code
	if code == codeNone || rebalances {
		m.lastHeartbeat = then
	}
	switch {
	case m.phase == joining: // the response to its JoinGroup has the same information
	case m.revoking && code != codeNone && !rebalances:
		if !m.lostCoordinator(code) && !retriable(code) {
			m.joinedGeneration = -1 // the next JoinGroup finds the reason
			m.expelled = code == kerr.UnknownMemberID.Code || code == kerr.IllegalGeneration.Code
		}
		m.retry()
	case m.revoking:
		m.soon()
	case rebalances && m.phase != syncing: // in phase syncing, the SyncGroup response has the same code
		m.rejoin()
	case code == codeNone || rebalances:
		m.soon()
	case m.phase == syncing: // the expected SyncGroup response is lost as well
		m.turn++
		m.phase, m.unread = unjoined, nil
		m.handleError(code)
	default:
		m.handleError(code)
	}
}

// rejoin lets the member join again with its current partitions.
func (m *classicMember) rejoin() {
	m.restart()
	m.soon()
}

func (m *classicMember) restart() {
	m.turn++
	m.phase, m.heartbeatInFlight, m.offsetFetchInFlight, m.fails, m.unread = unjoined, false, false, 0, nil
}

// handleError handles an error: the member joins as a new one, retries after a back-off, or fails.
func (m *classicMember) handleError(code int16) {
	switch {
	case m.handleRemoval(code):
	case m.lostCoordinator(code) || retriable(code):
		m.retry()
	default:
		m.fail(code)
	}
}

// handleRemoval handles codes that mean that the member is no longer in the group. Other members may own
// its partitions by now.
func (m *classicMember) handleRemoval(code int16) bool {
	switch code {
	case kerr.UnknownMemberID.Code, kerr.IllegalGeneration.Code:
		m.h.Probe("client.group.expelled")
		if code == kerr.UnknownMemberID.Code {
			m.id = ""
		}
		m.restart()
		m.joinedGeneration, m.expelled, m.rebalancing, m.prepared = -1, true, false, false
		m.lose(m.rejoinOrLeave)
		m.expelled = false
		return true
	case kerr.FencedInstanceID.Code:
		m.fail(code)
		return true
	}
	return false
}

// halt ignores all pending responses. This stops the heartbeats, too.
func (m *classicMember) halt() { m.turn++ }

// leave removes this member from the group (LeaveGroup).
func (m *classicMember) leave(then func()) {
	if m.id == "" || m.coordinator < 0 || m.cfg.InstanceID != "" {
		then()
		return
	}
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group, req.MemberID = m.cfg.GroupID, m.id
	one := kmsg.NewLeaveGroupRequestMember()
	one.MemberID = m.id
	req.Members = []kmsg.LeaveGroupRequestMember{one}
	m.sendToCoordinator(req, min(m.k.cfg.RequestTimeout, m.cfg.SessionTimeout), func(r *Reply) {
		resp, ok := r.Resp.(*kmsg.LeaveGroupResponse)
		if r.Err != nil || !ok || resp.ErrorCode != codeNone || len(resp.Members) > 0 && resp.Members[0].ErrorCode != codeNone {
			m.mayRemain = true
		}
		then()
	})
}

// commitFailed handles a failed commit of the current generation: its code may mean that the member is
// no longer in the group.
func (m *classicMember) commitFailed(c *commit, code int16) {
	if m.generation == c.req.Generation && m.phase == stable && !m.revoking {
		m.handleRemoval(code)
	}
}
