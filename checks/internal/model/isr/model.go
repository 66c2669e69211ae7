// Package isr is a reference model of a partition's leader: its ISR, the change of it that is pending, and its high
// watermark. It follows Kafka's classes Partition and Replica, and KIP-497, KIP-841, KIP-903 and KIP-966.
//
// The inputs are what a leader has received: committed metadata, configs, appends, fetches of followers and results of
// AlterPartition. From them the model derives what the leader may do and what it must do:
//
//	decision                 not too early   not too late
//	move the high watermark  W4, W12         V11
//	add a follower           W11             V12
//	remove a follower        W30             V12
//	use another ISR          W15             W15
//
// # Invariants
//
//   - the model ignores the reasons that a fact gives for a decision, such as the leader's own maximal ISR
//   - where an input is uncertain, both decisions pass
//
// Not here: the content of logs, elections, and the decisions of the controller (invariant).
package isr

import (
	"slices"

	"trial/checks"
	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// Model follows all leaders of a run. It gets facts and faults in the order in which they happened.
type Model struct {
	findings                         checks.Findings
	w4, w11, w12, w15, w30, v11, v12 *checks.Rule
	looseHW                          bool

	pace          pace.Nodes
	brokers       map[int32]*broker
	registrations map[int32]timeline[view.BrokerRegistered]
	partitions    map[partitionKey]*partition
	inOrder       []*partition
	settled       []bool // by index in inOrder: no deadline can pass before the partition's next fact

	owing    []*leader // they must act at the current instant
	now      clock.Instant
	nextScan clock.Instant
	parked   clock.Duration // by which the times in facts lag
	fact     engine.Fact    // that is being checked; nil for a deadline
}

// New returns the model for a run with this configuration.
func New(cfg checks.Config) *Model {
	m := &Model{
		looseHW: cfg.LooseHW, pace: pace.Nodes{}, brokers: map[int32]*broker{},
		registrations: map[int32]timeline[view.BrokerRegistered]{}, partitions: map[partitionKey]*partition{},
	}
	f := &m.findings
	m.w4, m.w11, m.w12, m.w15, m.w30 = f.Rule("W4"), f.Rule("W11"), f.Rule("W12"), f.Rule("W15"), f.Rule("W30")
	m.v11, m.v12 = f.Rule("V11"), f.Rule("V12")
	return m
}

// Findings returns the results so far.
func (m *Model) Findings() *checks.Findings { return &m.findings }

// OnFault adds an entry of the fault log.
func (m *Model) OnFault(e *checks.FaultEvent) {
	m.pace.OnFault(e)
	if e.Kind == checks.Kill || e.Kind == checks.PowerFail || e.Kind == checks.Restart {
		for _, p := range m.inOrder {
			p.resign(e.Node)
		}
	}
}

// OnFact adds a fact of a node. The facts of each batch and fetch are pointers, as the engine lends them.
func (m *Model) OnFact(now clock.Instant, node int32, fact engine.Fact) {
	if now > m.now {
		m.advance(now)
	}
	m.fact = fact
	switch f := fact.(type) {
	case *view.Appended:
		if f.AsLeader {
			m.with(node, &f.TP, func(l *leader) { l.onAppend(f.Last + 1) })
		}
	case *view.HWMoved:
		if f.Leader {
			m.with(node, &f.TP, func(l *leader) { l.onHW(f.To) })
		}
	case *view.FollowerFetched:
		m.with(node, &f.TP, func(l *leader) { l.onFetch(f) })
	case view.FollowerIdled:
		m.with(node, &f.TP, func(l *leader) { l.onIdled(&f) })
	case *view.ProduceAcked:
		m.with(node, &f.TP, func(l *leader) { l.onAck(f) })
	case view.ISRProposed:
		m.with(node, &f.TP, func(l *leader) { l.onProposal(&f) })
	case view.ISRUsed:
		m.with(node, &f.TP, func(l *leader) { l.use(f.PartitionEpoch, f.ISR) })
	case view.ISRChangeFailed:
		m.with(node, &f.TP, func(l *leader) { l.onError(f.Code) })
	case view.ISRChangeRetried:
		m.with(node, &f.TP, (*leader).onRetry)
	case view.ISRCheckSkipped:
		m.with(node, &f.TP, (*leader).onSkip)
	case view.ReplicaMoved:
		m.with(node, &f.TP, func(l *leader) { l.movedAt = now })
	case view.BecameLeader:
		m.lead(node, &f)
	case view.BecameFollower:
		m.partition(&f.TP).resign(node)
	default:
		m.onMetadata(node, fact)
	}
}

// with calls do if the node leads the partition.
func (m *Model) with(node int32, tp *view.TP, do func(*leader)) {
	leaders := m.partition(tp).leaders
	if i := slices.IndexFunc(leaders, func(l *leader) bool { return l.broker.id == node }); i >= 0 {
		do(leaders[i])
	}
}

// scanEvery is the interval at which deadlines are checked.
const scanEvery = 250 * clock.Millisecond

// advance ends the current instant, and checks what leaders had to do until now.
func (m *Model) advance(now clock.Instant) {
	m.fact = nil
	for _, l := range m.owing {
		l.checkOwed()
	}
	m.owing, m.now = m.owing[:0], now
	if now < m.nextScan {
		return
	}
	m.nextScan = now.Add(scanEvery)
	for i, settled := range m.settled {
		if settled {
			continue
		}
		m.settled[i] = true
		for _, l := range m.inOrder[i].leaders {
			l.checkDeadlines()
			m.settled[i] = m.settled[i] && !l.hasDeadline()
		}
	}
}
