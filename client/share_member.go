package client

import (
	"encoding/base64"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// shareMember keeps a ShareConsumer in its group (ShareMembershipManager and ShareHeartbeatRequestManager). Members may
// have the same partitions, so a new assignment takes effect at once.
type shareMember struct {
	k *ShareConsumer
	c *Cluster // for the coordinator, because fetches block their connections

	id          string
	epoch       int32
	coordinator int32 // -1: not known
	busy        bool  // a request is in flight
	active      bool  // it wants to be in the group
	leaveDue    bool
	topicsSent  bool
	fails       int
	dueAt       clock.Instant // of the next request
	pollBy      clock.Instant // max.poll.interval.ms; Never during a poll
	timer       engine.Timer

	target     []idPartition
	assigned   []sharePartition // those of target whose names are known
	resolvedAt uint64           // Cluster.version at which assigned was made; 0: target has changed since
}

// sharePartition is a partition with the id and the name of its topic.
type sharePartition struct {
	idPartition
	name string
}

func newShareMember(k *ShareConsumer) (*shareMember, error) {
	cfg := k.cfg.Config
	cfg.Stream += ".group"
	c, err := NewCluster(k.h, cfg)
	id := k.rng.UUID()
	m := &shareMember{k: k, c: c, id: base64.RawURLEncoding.EncodeToString(id[:]), coordinator: -1, pollBy: clock.Never}
	m.timer.Class, m.timer.Fire = timers.GroupHeartbeat, m.run
	return m, err
}

func (m *shareMember) end() {
	m.k.h.StopTimer(&m.timer)
	m.c.Close()
}

func (m *shareMember) names() []TopicPartition {
	list := make([]TopicPartition, len(m.assigned))
	for i, p := range m.assigned {
		list[i] = TopicPartition{Topic: p.name, Partition: p.partition}
	}
	return list
}

// onPoll makes the member join, also after it has left because of max.poll.interval.ms.
func (m *shareMember) onPoll() {
	m.pollBy = clock.Never
	if !m.active {
		m.active = true
		m.resubscribe()
	}
}

func (m *shareMember) onPollEnd() {
	m.pollBy = m.k.h.Now().Add(m.k.cfg.MaxPollInterval)
	m.arm()
}

// resubscribe sends the subscription at once, unless the member is in a back-off.
func (m *shareMember) resubscribe() {
	if m.topicsSent = false; !m.active || m.k.ended {
		return
	}
	for _, topic := range m.k.cfg.Topics {
		m.k.c.Want(topic)
	}
	if m.resolvedAt = 0; m.fails == 0 {
		m.dueAt = m.k.h.Now()
	}
	m.arm()
}

// leave drops the assignment, and sends one last heartbeat.
func (m *shareMember) leave() {
	m.active, m.leaveDue, m.pollBy, m.dueAt = false, m.epoch != epochJoin || m.busy, clock.Never, m.k.h.Now()
	m.assign(nil)
	m.arm()
}

func (m *shareMember) arm() {
	at := m.pollBy
	if !m.busy && (m.active || m.leaveDue || m.k.closing != nil) {
		at = min(at, m.dueAt)
	}
	if at == clock.Never || m.k.ended {
		m.k.h.StopTimer(&m.timer)
		return
	}
	m.k.h.SetTimer(&m.timer, max(at, m.k.h.Now()))
}

func (m *shareMember) run() {
	switch now := m.k.h.Now(); {
	case !now.Before(m.pollBy):
		m.k.h.Probe("client.share.poll-interval")
		m.leave()
	case m.busy || now.Before(m.dueAt):
	case m.leaveDue && m.coordinator >= 0:
		m.leaveDue = false
		m.send(epochLeave, func(*Reply) { m.epoch = epochJoin })
	case m.leaveDue:
		m.leaveDue, m.epoch = false, epochJoin
	case !m.active && m.k.closing != nil && len(m.k.sessions) == 0:
		m.k.finishClosing()
	case !m.active:
		m.dueAt = clock.Never
	case m.coordinator < 0:
		m.find()
	default:
		m.send(m.epoch, m.onHeartbeat)
	}
	m.arm()
}

func (m *shareMember) find() {
	m.busy = true
	findCoordinator(m.c, 0, m.k.cfg.GroupID, func(node int32, code int16) {
		switch m.busy = false; code {
		case codeNone:
			m.coordinator = node
		case kerr.GroupAuthorizationFailed.Code:
			m.k.report(kafkaError(code), true)
		default:
			m.backOff()
		}
		m.arm()
	})
}

func (m *shareMember) backOff() {
	m.dueAt = m.k.h.Now().Add(backoff(m.k.cfg.RetryBackoff, m.k.cfg.RetryBackoffMax, m.fails, m.k.rng))
	m.fails++
}

// send sends a heartbeat. It has the subscription when the member joins, after a change and after a failure.
func (m *shareMember) send(epoch int32, done func(*Reply)) {
	req := kmsg.NewPtrShareGroupHeartbeatRequest()
	req.GroupID, req.MemberID, req.MemberEpoch = m.k.cfg.GroupID, m.id, epoch
	if epoch == epochJoin || !m.topicsSent {
		req.SubscribedTopicNames, m.topicsSent = m.k.cfg.Topics, true
		if m.k.cfg.Rack != "" {
			req.RackID = &m.k.cfg.Rack
		}
	}
	m.busy = true
	m.c.submitCoordinator(m.coordinator, &call{req: req, timeout: m.k.cfg.RequestTimeout, max: -1, done: func(r *Reply) {
		m.busy = false
		done(r)
		m.arm()
	}})
}

func (m *shareMember) onHeartbeat(r *Reply) {
	resp, _ := r.Resp.(*kmsg.ShareGroupHeartbeatResponse)
	code := codeOf(r.Err)
	if resp != nil {
		code = resp.ErrorCode
	}
	switch m.topicsSent = m.topicsSent && code == codeNone; {
	case !m.active || m.leaveDue: // it has begun to leave since
	case code == codeNone:
		m.apply(resp)
	case code == kerr.UnknownMemberID.Code || code == kerr.FencedMemberEpoch.Code:
		m.k.h.Probe("client.share.expelled")
		m.epoch = epochJoin
		m.assign(nil)
	case coordinatorLost(code):
		m.coordinator = -1
		m.backOff()
	case code == kerr.CoordinatorLoadInProgress.Code:
		m.backOff()
	default:
		m.backOff()
		m.k.report(kafkaError(code), code != codeTopicAuthorization)
	}
}

func (m *shareMember) apply(resp *kmsg.ShareGroupHeartbeatResponse) {
	if m.fails, m.epoch = 0, resp.MemberEpoch; m.topicsSent {
		m.dueAt = m.k.h.Now().Add(clock.Ms(int64(max(resp.HeartbeatIntervalMillis, 1))))
	}
	if resp.Assignment == nil {
		return
	}
	var target []idPartition
	for _, t := range resp.Assignment.TopicPartitions {
		for _, p := range t.Partitions {
			target = append(target, idPartition{t.TopicID, p})
		}
	}
	slices.SortStableFunc(target, compareIDs)
	if !slices.Equal(target, m.target) {
		m.dueAt = m.k.h.Now() // Java's member confirms a new assignment at once
		m.assign(target)
	}
}

func (m *shareMember) assign(target []idPartition) {
	m.target, m.resolvedAt = target, 0
	m.k.soon()
}

// resolve finds the names of the assigned topics. It asks for metadata as long as one is missing.
func (m *shareMember) resolve() {
	c := m.k.c
	if m.resolvedAt == c.version || m.k.ended {
		return
	}
	m.resolvedAt = c.version
	var assigned []sharePartition
	for _, p := range m.target {
		i := slices.IndexFunc(m.k.cfg.Topics, func(name string) bool { t, _ := c.Topic(name); return t.ID == p.topic })
		if i < 0 {
			c.RequestUpdate()
			continue
		}
		assigned = append(assigned, sharePartition{p, m.k.cfg.Topics[i]})
	}
	changed := !slices.Equal(assigned, m.assigned)
	if m.assigned = assigned; changed && m.k.cfg.OnAssigned != nil {
		m.k.cfg.OnAssigned(m.names())
	}
}
