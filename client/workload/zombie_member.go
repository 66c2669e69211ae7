package workload

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

// claimed is who a request says that its sender is.
type claimed struct {
	id       string
	instance *string
	epoch    int32 // or generation
}

// zombieMember is a member of either protocol that reads nothing.
type zombieMember struct {
	*sender
	claimed
	classic                bool
	former                 claimed // before its latest restart
	previous               int32   // its member epoch before the current one
	sessionMs, rebalanceMs int32
	owes                   kmsg.Key // of the classic protocol: JoinGroup, SyncGroup or only Heartbeat
	assigned, owned        []kmsg.ConsumerGroupHeartbeatRequestTopic
	silent, stuck          clock.Instant // until when it sends no valid request, or only heartbeats and commits
}

// One in so many steps of a member begins a silence, is a restart, has a wrong identity, or is a commit. One in so many
// steps of a classic rebalance, and revocations, is stuck.
const silenceOdds, restartOdds, wrongOdds, commitOdds, stuckOdds, revocationOdds = 30, 25, 3, 6, 4, 2

func newZombieMember(s *sender, number int) *zombieMember {
	m := &zombieMember{sender: s, classic: number >= s.cfg.Members}
	if s.rng.Chance(1, 3) {
		m.instance = new(s.name + "-" + strconv.Itoa(number))
	}
	m.restart()
	return m
}

func (m *zombieMember) restart() {
	m.former, m.id, m.epoch, m.owes, m.stuck = m.claimed, "", 0, kmsg.JoinGroup, 0
	m.sessionMs, m.rebalanceMs = int32(m.rng.Between(1000, 3000)), int32(m.rng.Between(800, 3000))
	if !m.classic {
		m.id = m.name + "-" + strconv.FormatInt(m.rng.N(1<<40), 36)
	}
}

// aboutTimeout returns an instant before or well after the timeouts that begin now.
func (m *zombieMember) aboutTimeout() clock.Instant {
	return m.h.Now().Add(clock.Ms(m.rng.Between(500, 7000)))
}

func (m *zombieMember) mayGetStuck(odds int64) {
	if m.rng.Chance(1, odds) {
		m.stuck = m.aboutTimeout()
	}
}

func (m *zombieMember) step() {
	joined, stuck := m.epoch > 0, m.h.Now() < m.stuck
	switch {
	case m.coordinators[ofGroup] < 0:
		m.findCoordinator(ofGroup)
	case joined && m.rng.Chance(1, wrongOdds):
		m.sendWrong()
	case m.h.Now() < m.silent:
		m.pause()
	case m.rng.Chance(1, silenceOdds):
		m.silent = m.aboutTimeout()
		m.pause()
	case joined && m.rng.Chance(1, restartOdds):
		m.leave()
	case joined && m.rng.Chance(1, commitOdds):
		send(m.sender, m.coordinators[ofGroup], m.request(kmsg.OffsetCommit, m.claimed), ignore)
	case !m.classic:
		if !stuck {
			m.owned = m.assigned
		}
		send(m.sender, m.coordinators[ofGroup], m.request(kmsg.ConsumerGroupHeartbeat, m.claimed), m.onHeartbeat)
	case stuck:
		send(m.sender, m.coordinators[ofGroup], m.request(kmsg.Heartbeat, m.claimed), m.onClassic)
	default:
		send(m.sender, m.coordinators[ofGroup], m.request(m.owes, m.claimed), m.onClassic)
	}
}

// leave restarts the member. A static one keeps its place.
func (m *zombieMember) leave() {
	who, key := m.claimed, kmsg.ConsumerGroupHeartbeat
	switch {
	case m.classic && m.instance != nil:
		key = kmsg.Heartbeat
	case m.classic:
		key = kmsg.LeaveGroup
	case m.instance != nil:
		who.epoch = -2
	default:
		who.epoch = -1
	}
	send(m.sender, m.coordinators[ofGroup], m.request(key, who), ignore)
	m.restart()
}

// wrongIdentity returns the member with another epoch, or its predecessor.
func (m *zombieMember) wrongIdentity() claimed {
	who := m.claimed
	switch {
	case m.former.id != "" && m.rng.Chance(1, 3):
		who.id = m.former.id
	case m.previous > 0 && m.rng.Chance(1, 2):
		who.epoch = m.previous
	default:
		who.epoch = m.wrong(m.epoch, 1)
	}
	return who
}

func (m *zombieMember) sendWrong() {
	who, keys := m.wrongIdentity(), []kmsg.Key{kmsg.OffsetCommit, kmsg.OffsetFetch, kmsg.ConsumerGroupHeartbeat}
	if m.classic {
		keys = []kmsg.Key{kmsg.OffsetCommit, kmsg.Heartbeat, kmsg.SyncGroup}
	}
	if m.classic && who.id != m.id {
		keys = append(keys, kmsg.JoinGroup, kmsg.LeaveGroup)
	}
	key := keys[m.rng.Pick(len(keys))]
	if key == kmsg.ConsumerGroupHeartbeat && m.rng.Chance(1, 4) {
		who.epoch = 0 // a late join
		if who.id != m.id {
			who.epoch = -1 // a late leave
		}
	}
	send(m.sender, m.coordinators[ofGroup], m.request(key, who), ignore)
}

func (m *zombieMember) request(key kmsg.Key, who claimed) kmsg.Request {
	const protocolType, protocol = "consumer", "range"
	topics := m.topics()[:1]
	switch key {
	case kmsg.JoinGroup:
		subscription := kmsg.ConsumerMemberMetadata{Topics: topics}
		return &kmsg.JoinGroupRequest{
			Group: m.name, MemberID: who.id, InstanceID: who.instance, SessionTimeoutMillis: m.sessionMs, RebalanceTimeoutMillis: m.rebalanceMs,
			ProtocolType: protocolType, Protocols: []kmsg.JoinGroupRequestProtocol{{Name: protocol, Metadata: subscription.AppendTo(nil)}},
		}
	case kmsg.SyncGroup:
		return &kmsg.SyncGroupRequest{Group: m.name, MemberID: who.id, InstanceID: who.instance, Generation: who.epoch, ProtocolType: new(protocolType), Protocol: new(protocol)}
	case kmsg.Heartbeat:
		return &kmsg.HeartbeatRequest{Group: m.name, MemberID: who.id, InstanceID: who.instance, Generation: who.epoch}
	case kmsg.LeaveGroup:
		return &kmsg.LeaveGroupRequest{Group: m.name, Members: []kmsg.LeaveGroupRequestMember{{MemberID: who.id, InstanceID: who.instance}}}
	case kmsg.OffsetFetch:
		return &kmsg.OffsetFetchRequest{RequireStable: m.rng.Chance(1, 2), Groups: []kmsg.OffsetFetchRequestGroup{{Group: m.name, MemberID: &who.id, MemberEpoch: who.epoch}}}
	case kmsg.OffsetCommit:
		t, index := m.anyPartition()
		return &kmsg.OffsetCommitRequest{Group: m.name, MemberID: who.id, InstanceID: who.instance, Generation: who.epoch, Topics: []kmsg.OffsetCommitRequestTopic{
			{Topic: t.Name, TopicID: t.ID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: index, Offset: m.h.Now().Ms(), LeaderEpoch: -1}}},
		}}
	}
	req := &kmsg.ConsumerGroupHeartbeatRequest{
		Group: m.name, MemberID: who.id, InstanceID: who.instance, MemberEpoch: who.epoch, RebalanceTimeoutMillis: m.rebalanceMs,
		SubscribedTopicNames: topics, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
	}
	switch {
	case who.epoch <= 0:
	case who != m.claimed && m.rng.Chance(1, 2):
		t, index := m.anyPartition()
		req.Topics = append(req.Topics, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: t.ID, Partitions: []int32{index}})
	default:
		req.Topics = append(req.Topics, m.owned...)
	}
	return req
}

func (m *zombieMember) onClassic(resp kmsg.Response) (code int16) {
	switch r := resp.(type) {
	case *kmsg.JoinGroupResponse:
		code = r.ErrorCode
		if code == kerr.MemberIDRequired.Code {
			m.id = r.MemberID
		} else if code == 0 {
			m.id, m.epoch, m.owes = r.MemberID, r.Generation, kmsg.SyncGroup
			m.mayGetStuck(stuckOdds)
		}
	case *kmsg.SyncGroupResponse:
		code = r.ErrorCode
		if code == 0 {
			m.owes = kmsg.Heartbeat
		}
	case *kmsg.HeartbeatResponse:
		code = r.ErrorCode
	}
	switch code {
	case kerr.UnknownMemberID.Code, kerr.FencedInstanceID.Code:
		m.restart()
	case kerr.RebalanceInProgress.Code, kerr.IllegalGeneration.Code:
		if m.owes != kmsg.JoinGroup {
			m.owes = kmsg.JoinGroup
			m.mayGetStuck(stuckOdds)
		}
	}
	return code
}

func (m *zombieMember) onHeartbeat(r *kmsg.ConsumerGroupHeartbeatResponse) int16 {
	switch r.ErrorCode {
	case 0:
		if r.MemberEpoch != m.epoch {
			m.previous, m.epoch = m.epoch, r.MemberEpoch
		}
	case kerr.FencedMemberEpoch.Code:
		m.epoch = 0
	case kerr.UnknownMemberID.Code, kerr.FencedInstanceID.Code, kerr.GroupIDNotFound.Code:
		m.restart()
	}
	if r.Assignment == nil {
		return r.ErrorCode
	}
	before := m.assigned
	m.assigned = nil
	for _, t := range r.Assignment.Topics {
		m.assigned = append(m.assigned, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: t.TopicID, Partitions: t.Partitions})
	}
	if len(before) > 0 && (len(m.assigned) == 0 || !slices.Equal(before[0].Partitions, m.assigned[0].Partitions)) {
		m.mayGetStuck(revocationOdds)
	}
	return r.ErrorCode
}
