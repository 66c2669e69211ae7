package client

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/assignor"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// Member makes a Consumer read the partitions that a group assigns to it, by one of two protocols.
// It has its own connection to the coordinator, because a join waits for the other members.
type Member struct {
	h        engine.Host
	cfg      GroupConfig
	k        *Consumer
	c        *Cluster
	rng      *engine.Stream
	protocol groupProtocol

	everSubscribed []string // the coordinator may still assign topics of an earlier subscription

	coordinator  int32 // -1: not known
	finding      bool
	ended        bool          // permanently
	id           string        // member id, "" before it has one
	generation   int32         // generation or member epoch, -1: none
	since        clock.Instant // when it requested that generation
	owned        []TopicPartition
	revoking     bool // the program is finishing its work on revoked partitions
	fails        int
	retryAt      clock.Instant
	turn         int // responses to requests of an earlier turn are ignored
	commits      []*commit
	queries      []*offsetQuery
	positioning  bool // see fetchPositions
	leaving      func()
	expelled     bool        // see Expelled
	mayRemain    bool        // it has ended, but the coordinator may still have it
	betweenPolls bool        // see EndPoll
	denied       func(error) // see BeginPoll; may be nil
	beforeJoin   func()      // see BeforeJoin; may be nil
	timer        engine.Timer
}

// groupProtocol is one of the two group protocols.
type groupProtocol interface {
	// run does everything that is due.
	run()
	// needsPoll reports whether the member has work that waits for a poll: a join, or the offsets of new partitions.
	needsPoll() bool
	// halt begins the end of the member: the protocol starts nothing new.
	halt()
	// leave informs the coordinator that the member leaves. then is called in any case.
	leave(then func())
	// commitFailed handles the error of a commit.
	commitFailed(c *commit, code int16)
}

// NewMember joins a group on behalf of a consumer that has no assignment yet.
func NewMember(k *Consumer, cfg GroupConfig) (*Member, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.Assignor = cfg.rebalancesAs()
	base := k.cfg.Config
	base.Stream += ".group"
	c, err := NewCluster(k.h, base)
	if err != nil {
		return nil, err
	}
	m := &Member{h: k.h, cfg: cfg, k: k, c: c, rng: k.h.Stream(base.Stream + ".member"), coordinator: -1, generation: -1}
	m.timer.Class, m.timer.Fire = timers.GroupHeartbeat, m.run
	m.protocol = &classicMember{Member: m, joinedGeneration: -1, state: assignor.NewState()}
	if cfg.Protocol == ConsumerProtocol {
		m.protocol = newConsumerMember(m)
	}
	k.member = m
	m.wantTopics()
	m.soon()
	return m, nil
}

// Generation returns the member id and the generation of the group, or the member epoch (KIP-848);
// -1 for none.
func (m *Member) Generation() (id string, generation int32) { return m.id, m.generation }

// Since returns when the member requested its current generation. A member epoch (KIP-848) may be the
// result of a heartbeat that failed for the client. Then it is the time of the earliest such heartbeat.
func (m *Member) Since() clock.Instant { return m.since }

// Owned returns the partitions that the member reads.
func (m *Member) Owned() []TopicPartition { return slices.Clone(m.owned) }

// BeginPoll and EndPoll are for a program that polls as one in Java does. Without them the member acts as in one endless
// poll. denied is called whenever a broker refuses to name the coordinator; the member keeps trying.
func (m *Member) BeginPoll(denied func(error)) {
	waited := m.betweenPolls && m.protocol.needsPoll()
	m.betweenPolls, m.denied = false, denied
	if waited {
		m.run()
	}
}

// EndPoll makes new partitions wait for the next BeginPoll, so they get no position before it. A classic member doesn't
// rejoin before it either, or read the response to its JoinGroup. Heartbeats continue, except during that join.
func (m *Member) EndPoll() { m.betweenPolls = true }

// Close revokes the partitions and leaves the group. then is called when the coordinator has
// responded or cannot be reached. A static member keeps its place in the group.
func (m *Member) Close(then func()) {
	if m.ended || m.leaving != nil {
		m.c.later(then)
		return
	}
	m.leaving = then
	if !m.revoking {
		m.protocol.halt()
		m.revoke(m.owned, m.finishLeaving)
	}
}

// Left reports whether the member is out of its group after Close. It is false for a static member, and if the member
// had no coordinator, no generation, or an error.
func (m *Member) Left() bool { return m.ended && !m.mayRemain && m.cfg.InstanceID == "" }

// Expelled reports, during OnLost or an unfinished OnRevoked, whether the member of a classic group has lost its
// partitions because of UNKNOWN_MEMBER_ID or ILLEGAL_GENERATION.
func (m *Member) Expelled() bool { return m.expelled }

// Kill ends the member at once, without a request to the coordinator.
func (m *Member) Kill() {
	m.mayRemain = true
	m.end()
}

func (m *Member) end() {
	m.ended, m.leaving = true, nil
	m.turn++
	m.h.StopTimer(&m.timer)
	for _, c := range m.commits {
		m.h.StopTimer(&c.timer)
	}
	for _, q := range m.queries {
		m.h.StopTimer(&q.timer)
	}
	m.commits, m.queries = nil, nil
	m.c.Close()
}

func (m *Member) soon() { m.h.SetTimer(&m.timer, m.h.Now()) }

// run does everything that is due, except during a back-off.
func (m *Member) run() {
	switch now := m.h.Now(); {
	case m.ended:
	case now.Before(m.retryAt):
		m.h.SetTimer(&m.timer, m.retryAt)
	default:
		if m.coordinator < 0 && len(m.commits) > 0 { // commits need a coordinator in every phase of the member
			m.find()
		}
		m.protocol.run()
	}
}

// retry retries after a back-off.
func (m *Member) retry() {
	m.retryAt = m.h.Now().Add(backoff(m.k.cfg.RetryBackoff, m.k.cfg.RetryBackoffMax, m.fails, m.rng))
	m.fails++
	m.h.SetTimer(&m.timer, m.retryAt)
}

// find looks up the coordinator of the group.
func (m *Member) find() {
	if m.finding {
		return
	}
	m.finding = true
	findCoordinator(m.c, 0, m.cfg.GroupID, func(node int32, code int16) {
		m.finding = false
		if m.ended {
			return
		}
		if code != codeNone {
			m.retry()
			if code == kerr.GroupAuthorizationFailed.Code && m.denied != nil {
				m.denied(kafkaError(code))
			}
			return
		}
		m.coordinator = node
		m.run()
		for _, c := range slices.Clone(m.commits) { // a commit whose time is over leaves the list
			if slices.Contains(m.commits, c) {
				m.send(c)
			}
		}
	})
}

// findCoordinator queries any broker for the coordinator of a group (kind 0) or a transactional id
// (kind 1). done gets the node id, or an error code after which the caller retries.
func findCoordinator(c *Cluster, kind int8, key string, done func(node int32, code int16)) {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.CoordinatorType, req.CoordinatorKey, req.CoordinatorKeys = kind, key, []string{key}
	c.DoAny(req, func(r *Reply) {
		resp, ok := r.Resp.(*kmsg.FindCoordinatorResponse)
		if r.Err != nil || !ok {
			done(-1, codeOf(r.Err))
			return
		}
		id, host, port, code := resp.NodeID, resp.Host, resp.Port, resp.ErrorCode
		if resp.Version >= 4 {
			if len(resp.Coordinators) != 1 {
				done(-1, codeNetworkException)
				return
			}
			one := &resp.Coordinators[0]
			id, host, port, code = one.NodeID, one.Host, one.Port, one.ErrorCode
		}
		if code == codeNone {
			c.addBroker(id, address(host, port))
		}
		done(id, code)
	})
}

// sendToCoordinator sends a request to the coordinator. done gets the response, unless another turn has begun.
func (m *Member) sendToCoordinator(req kmsg.Request, timeout clock.Duration, done func(r *Reply)) {
	turn := m.turn
	m.c.submitCoordinator(m.coordinator, &call{req: req, timeout: timeout, max: -1, done: func(r *Reply) {
		if !m.ended && m.turn == turn {
			done(r)
		}
	}})
}

// coordinatorLost reports whether a code means that the coordinator has changed or cannot be reached.
func coordinatorLost(code int16) bool {
	return code == kerr.NotCoordinator.Code || code == kerr.CoordinatorNotAvailable.Code || code == codeNetworkException || code == codeRequestTimedOut
}

// lostCoordinator is coordinatorLost. The member then has to find the coordinator again.
func (m *Member) lostCoordinator(code int16) bool {
	lost := coordinatorLost(code)
	if lost {
		m.coordinator = -1
	}
	return lost
}

// lose drops partitions that the member no longer owns. then is called when the program has
// finished its work on them: its commits until then may still succeed.
func (m *Member) lose(then func()) {
	m.generation, m.revoking = -1, false
	lost := m.owned
	m.owned = nil
	for _, p := range lost {
		m.k.Unassign(p.Topic, p.Partition)
	}
	if len(lost) == 0 {
		then()
		return
	}
	m.revoking = true
	m.cfg.OnLost(lost, m.once(then))
}

// once returns the function that a program calls when it has finished its work on partitions. The
// first call runs then, unless another turn has begun.
func (m *Member) once(then func()) func() {
	turn, called := m.turn, false
	return func() {
		if called || m.ended || m.turn != turn {
			return
		}
		called, m.revoking, m.expelled = true, false, false
		then()
	}
}

// fail ends the member permanently.
func (m *Member) fail(code int16) { m.failWith(kafkaError(code)) }

func (m *Member) failWith(err error) {
	m.expelled = false
	m.lose(func() {})
	then := m.leaving
	m.Kill()
	if then != nil {
		then()
	} else if m.cfg.OnError != nil {
		m.cfg.OnError(err)
	}
}

// revoke lets the program finish its work on partitions, removes them and calls then.
func (m *Member) revoke(parts []TopicPartition, then func()) {
	parts = slices.Clone(parts)
	if len(parts) == 0 {
		then()
		return
	}
	m.revoking = true
	for _, p := range parts {
		m.k.Pause(p.Topic, p.Partition)
	}
	m.cfg.OnRevoked(parts, m.once(func() {
		for _, p := range parts {
			m.k.Unassign(p.Topic, p.Partition)
		}
		m.owned = slices.DeleteFunc(m.owned, func(p TopicPartition) bool { return slices.Contains(parts, p) })
		if m.leaving != nil {
			then = m.finishLeaving
		}
		then()
	}))
}

// rejoinOrLeave joins again after all partitions were lost, or leaves.
func (m *Member) rejoinOrLeave() {
	if m.leaving != nil {
		m.finishLeaving()
		return
	}
	m.soon()
}

// finishLeaving ends the member after its partitions are revoked.
func (m *Member) finishLeaving() {
	if len(m.owned) > 0 { // Close was called just before the member got these partitions
		m.c.later(func() { m.revoke(m.owned, m.finishLeaving) })
		return
	}
	then := m.leaving
	m.mayRemain = m.coordinator < 0 || m.generation < 0
	m.protocol.leave(func() {
		m.end()
		then()
	})
}

func (m *Member) instance() *string {
	if m.cfg.InstanceID == "" {
		return nil
	}
	return &m.cfg.InstanceID
}
