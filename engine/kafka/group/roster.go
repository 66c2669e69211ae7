package group

import (
	"cmp"
	"encoding/binary"
	"hash/fnv"
	"maps"
	"slices"

	"trial/engine/kafka/coord"
	"trial/internal/kafka/javahash"
)

// The states of a member of a managed group, with the values in the records of consumer groups
// (MemberState).
const (
	memberStable         = 0 // the member has all partitions of its target assignment
	unrevokedPartitions  = 1 // the member must revoke partitions, and stays in its epoch until then
	unreleasedPartitions = 2 // other members still have partitions of its target assignment
)

// Special values of the member epoch.
const (
	epochJoin        = 0
	epochLeave       = -1
	epochLeaveStatic = -2 // a static member leaves temporarily
)

// memberState is what the members of all managed groups have.
type memberState struct {
	id                   string
	epoch, previousEpoch int32 // the previous epoch is accepted, because a response may have been lost
	state                int8
	instance, rack       *string
	client               Client
	rebalanceTimeoutMs   int32
	classic              *classicMetadata // set for a member that uses the classic protocol
}

func newMemberState(id string) memberState {
	return memberState{id: id, previousEpoch: -1, rebalanceTimeoutMs: -1}
}

func (m *memberState) base() *memberState { return m }

// update takes the fields of a heartbeat. Those that are nil or -1 have not changed.
func (m *memberState) update(from Client, instance, rack *string, rebalanceTimeoutMs int32) {
	m.client, m.classic, m.instance, m.rack = from, nil, cmp.Or(instance, m.instance), cmp.Or(rack, m.rack)
	if rebalanceTimeoutMs != -1 {
		m.rebalanceTimeoutMs = rebalanceTimeoutMs
	}
}

// rosterMember is a pointer to a struct that embeds memberState.
type rosterMember interface{ base() *memberState }

// groupHeader is the part of a roster that does not depend on the types of its kind.
type groupHeader struct {
	of         *groupKind
	id         string
	epoch      int32 // increases with each reason for a new assignment
	topicsHash int64 // hash of the topics that the group uses

	targetEpoch  int32 // group epoch of the target assignment
	targetTimeMs int64 // time of the target assignment

	timers map[string]*memberTimers // copies of the group share them
}

func (g *groupHeader) header() *groupHeader { return g }
func (g *groupHeader) kind() *groupKind     { return g.of }

// roster is what all managed groups have: epochs, members of type M, and a target assignment of type T for each. A
// member or a target assignment does not change after it was added.
type roster[M rosterMember, T any] struct {
	groupHeader
	members     map[string]M
	memberOrder javahash.Timeline // the members, in the iteration order of Kafka
	statics     map[string]string // member ids by instance id
	target      map[string]T
}

func newRoster[M rosterMember, T any](k *groupKind, id string, targetEpoch int32) roster[M, T] {
	return roster[M, T]{
		groupHeader: groupHeader{of: k, id: id, epoch: 1, targetEpoch: targetEpoch, timers: map[string]*memberTimers{}},
		members:     map[string]M{}, statics: map[string]string{}, target: map[string]T{},
	}
}

func (g *roster[M, T]) copy() roster[M, T] {
	return roster[M, T]{g.groupHeader, maps.Clone(g.members), g.memberOrder.Clone(), maps.Clone(g.statics), maps.Clone(g.target)}
}

func (g *roster[M, T]) empty() bool { return len(g.members) == 0 }

func (g *roster[M, T]) member(id string) *memberState {
	if m, ok := g.members[id]; ok {
		return m.base()
	}
	return nil
}

// state is the name of Kafka's ConsumerGroupState.
func (g *roster[M, T]) state() string {
	switch {
	case g.empty():
		return "Empty"
	case g.epoch > g.targetEpoch:
		return "Assigning"
	}
	// unordered: it only checks whether there is one
	for _, m := range g.members {
		if m := m.base(); m.state != memberStable || m.epoch != g.targetEpoch {
			return "Reconciling"
		}
	}
	return "Stable"
}

// memberIDs are the member ids, sorted.
func (g *roster[M, T]) memberIDs() []string { return slices.Sorted(maps.Keys(g.members)) }

// retentionStart is called only for offsets of topics without a subscribed member, so they can
// always expire.
func (g *roster[M, T]) retentionStart(o *offset) (int64, bool) { return o.commitMs, true }

// put adds or replaces a member.
func (g *roster[M, T]) put(member M) {
	m := member.base()
	g.members[m.id] = member
	g.memberOrder.Add(m.id)
	if m.instance != nil {
		g.statics[*m.instance] = m.id
	}
}

// applyTombstone handles the records that have the same meaning in all kinds.
func (g *roster[M, T]) applyTombstone(record int16, id string) {
	switch record {
	case g.of.memberRecord:
		if m := g.member(id); m != nil && m.instance != nil && g.statics[*m.instance] == id {
			delete(g.statics, *m.instance)
		}
		delete(g.members, id)
		g.memberOrder.Remove(id)
	case g.of.targetEpochRecord:
		g.targetEpoch, g.targetTimeMs = -1, 0
	case g.of.targetRecord:
		delete(g.target, id)
	}
}

func (g *roster[M, T]) tombstones() []coord.Record { return g.tombstonesWith(nil) }

// tombstonesWith returns the tombstones of a group that has further records, in the order that Kafka needs to load them.
func (g *roster[M, T]) tombstonesWith(further []coord.Record) (list []coord.Record) {
	ofMembers := func(record int16) {
		for _, id := range g.memberIDs() {
			list = append(list, tombstoneOf(record, g.id, id))
		}
	}
	ofMembers(g.of.currentRecord)
	ofMembers(g.of.targetRecord)
	list = append(list, tombstoneOf(g.of.targetEpochRecord, g.id))
	ofMembers(g.of.memberRecord)
	return append(append(list, further...), tombstoneOf(g.of.otherRecord, g.id), tombstoneOf(g.of.epochRecord, g.id))
}

// hashNames is a hash of the ids and sizes of topics, which are sorted by name. It need not be the same as Kafka's. A
// coordinator with another hash function only raises the group epoch once more.
func (c *Coordinator) hashNames(topics []string) int64 {
	h, found := fnv.New64a(), false
	for _, name := range topics {
		if t, ok := c.env.Topic(name); ok {
			found = true
			h.Write(t.ID[:])
			h.Write(binary.BigEndian.AppendUint32(nil, uint32(t.Partitions)))
		}
	}
	if !found {
		return 0 // as for a new group
	}
	return int64(h.Sum64())
}
