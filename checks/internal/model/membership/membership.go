// Package membership is the reference model of the life of a group member, after Kafka's GroupMetadataManager. A
// coordinator removes a member when its session timeout or rebalance timeout has passed (V12), and never before (G9).
//
// The model computes the timeouts from requests, configs and the records of the coordinator. From facts it takes only
// events: a request is handled, a phase or a generation begins, a member is gone. It ignores their reasons and timeouts.
//
// All timeouts begin again when a coordinator has loaded its log. A member is removed:
//
//   - after its session timeout without a valid heartbeat or classic commit, unless its JoinGroup or SyncGroup waits
//   - after the longest rebalance timeout of its classic group, if it sends no SyncGroup, or does not join and is not static
//   - after its own rebalance timeout, if it does not revoke, join or sync in a consumer group
//
// A conversion between the protocols obeys group.consumer.migration.policy, and keeps the session timeouts (G9). A downgrade
// that leaves out a member starts a rebalance (V12).
//
// # Invariants
//
//   - where the inputs leave a time open, the model has its earliest and its latest value
//   - a removal must be right by the earliest values, and is late only by the latest ones
//   - after a violation the model follows the coordinator
//
// Not here: the responses that members get (fencing), the timeouts of share groups and streams groups.
package membership

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/model/traffic"
	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// Phase is the state of a classic group.
type Phase string

// The phases, with Kafka's names.
const (
	Empty      Phase = "Empty"
	Preparing  Phase = "PreparingRebalance"
	Completing Phase = "CompletingRebalance"
	Stable     Phase = "Stable"
)

// Group is a group on one coordinator.
type Group struct {
	Classic bool
	Type    bytes.GroupType // unless it is classic
	// Members lacks the new members of a classic group until their first generation begins.
	Members []*Member
	// Ambiguous means that a client has misused instance ids, so that their owners are unknown.
	Ambiguous bool

	// Of a classic group:
	Phase      Phase
	Generation int32
	Removed    []string // the latest ids that can never be valid again

	id      string
	failed  bool
	since   clock.Instant  // when the group began to wait for JoinGroup or SyncGroup
	timeout clock.Duration // how long it waits at least
	first   bool           // the rebalance began in an empty group (KIP-134)
	longest clock.Duration // of all rebalance timeouts
	senders map[sender]*requested
	// owesRebalance means that a downgrade has left out a member, and no rebalance has begun for its partitions.
	owesRebalance bool
}

// Member is a member of a group.
type Member struct {
	ID, Instance string
	Classic      bool                      // it uses the classic protocol
	Current      bytes.ConsumerGroupRecord // its epochs and partitions, unless the group is classic
	// Contested means that another process has asked for its instance id.
	Contested bool

	timeouts
	renewed  bounds[clock.Instant] // the start of its session
	leaves   bool                  // a request has asked for its removal
	join     progress              // in the current rebalance of a classic group
	sync     progress
	synced   clock.Instant // when the SyncGroup arrived that has made sync certain
	revoking clock.Instant // since when it must revoke partitions; clock.Never: it need not
	rejoin   *rejoin       // nil unless it has used the classic protocol in a consumer group
}

// progress says whether a coordinator has accepted a request.
type progress uint8

const (
	missing progress = iota
	possible
	certain
)

// bounds are the least and the greatest value that something can have.
type bounds[T ~int64] struct {
	least, most T
	known       bool
}

func exactly[T ~int64](v T) bounds[T] { return bounds[T]{v, v, true} }

func (b *bounds[T]) add(o bounds[T]) {
	switch {
	case !b.known:
		*b = o
	case o.known:
		b.least, b.most = min(b.least, o.least), max(b.most, o.most)
	}
}

type timeouts struct{ session, rebalance bounds[clock.Duration] }

func (t *timeouts) add(o timeouts) {
	t.session.add(o.session)
	t.rebalance.add(o.rebalance)
}

func classicTimeouts(sessionMs, rebalanceMs int32) timeouts {
	t := timeouts{exactly(clock.Ms(int64(sessionMs))), exactly(clock.Ms(int64(rebalanceMs)))}
	if rebalanceMs <= 0 { // old records have none
		t.rebalance.add(t.session)
	}
	return t
}

// Member returns a member, or nil. The group may be nil.
func (g *Group) Member(id string) *Member {
	return g.find(func(m *Member) bool { return m.ID == id })
}

// Static returns the member with an instance id, or nil.
func (g *Group) Static(instance string) *Member {
	return g.find(func(m *Member) bool { return m.Instance == instance && instance != "" })
}

func (g *Group) find(is func(*Member) bool) *Member {
	if g == nil {
		return nil
	}
	if i := slices.IndexFunc(g.Members, is); i >= 0 {
		return g.Members[i]
	}
	return nil
}

type coordinator = traffic.Coordinator[Group]

// Model follows the groups of all coordinators.
type Model struct {
	Coordinators traffic.Coordinators[Group]

	trusted     func(partition string) bool
	findings    checks.Findings
	early, late *checks.Rule
	pace        pace.Nodes
	arrival     arrival // the latest request of a member
	joiner      string  // the member id of the latest JoinGroup that a coordinator has handled
	now, scan   clock.Instant
	ids         []string // memory for checkDeadlines
}

// New returns a model. trusted reports whether all replicas of a partition have only records that a coordinator should load.
func New(b traffic.Brokers, trusted func(partition string) bool) *Model {
	m := &Model{Coordinators: traffic.Coordinators[Group]{Topic: checks.GroupTopic, Brokers: b}, trusted: trusted, pace: pace.Nodes{}}
	m.early, m.late = m.findings.Rule("G9"), m.findings.Rule("V12")
	return m
}

// Findings returns the results so far.
func (m *Model) Findings() *checks.Findings { return &m.findings }

// OnFault handles an event of the fault log.
func (m *Model) OnFault(e *checks.FaultEvent) {
	m.pace.OnFault(e)
	if e.Kind.Crash() || e.Kind == checks.Restart {
		m.Coordinators.OnEnd(e.Node)
	}
}

// OnFact handles a fact of a node.
func (m *Model) OnFact(now clock.Instant, node int32, f engine.Fact) {
	m.now = now
	if now >= m.scan {
		m.checkDeadlines()
	}
	switch f := f.(type) {
	case *view.HWMoved:
		m.Coordinators.OnHW(node, f)
	case view.CoordinatorLog:
		m.onLog(node, &f)
	case view.VolumeOffline:
		m.pace.Of(node).Ending = true
	case view.GroupMemberSeen:
		m.onHandled(node, &f)
	case view.GroupPhaseChanged:
		if c, g := m.group(node, f.Group); c != nil && g == nil && Phase(f.Phase) == Preparing { // a group with only offsets has no record
			m.applyClassic(c, &bytes.GroupRecord{Group: f.Group})
		}
		m.inClassic(node, f.Group, func(_ *coordinator, g *Group) { g.enter(Phase(f.Phase), now) })
	case view.GroupFormed:
		m.inClassic(node, f.Group, func(c *coordinator, g *Group) { m.onGeneration(c, g, &f) })
	case view.GroupMemberRemoved:
		m.inClassic(node, f.Group, func(c *coordinator, g *Group) { m.onRemoved(c, g, &f) })
	case view.GroupMemberConfirmed:
		m.inClassic(node, f.Group, func(_ *coordinator, g *Group) { g.onConfirmed(&f, now) })
	case view.GroupFull: // R1 checks that it is full
		m.inClassic(node, f.Group, func(_ *coordinator, g *Group) { g.remove(m.joiner) })
	}
}

func (m *Model) group(node int32, id string) (*coordinator, *Group) {
	if c := m.Coordinators.Of(node, id); c != nil {
		return c, c.State[id]
	}
	return nil, nil
}

func (m *Model) inClassic(node int32, id string, handle func(*coordinator, *Group)) {
	if c, g := m.group(node, id); g != nil && g.Classic {
		handle(c, g)
	}
}
