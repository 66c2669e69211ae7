package group

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/group/assign"
	"trial/internal/javahash"
)

// topicIDPartition is a partition, identified by topic id.
type topicIDPartition = assign.Partition

// The states of a member of a consumer group (KIP-848), with the values in its record
// (MemberState).
const (
	memberStable         = 0 // the member has all partitions of its target assignment
	unrevokedPartitions  = 1 // the member must revoke partitions, and stays in its epoch until then
	unreleasedPartitions = 2 // other members still have partitions of its target assignment
)

// Special values of the member epoch (ConsumerGroupHeartbeatRequest).
const (
	epochJoin        = 0
	epochLeave       = -1
	epochLeaveStatic = -2 // a static member leaves temporarily
)

// consumerMember is a member of a consumer group (KIP-848, ConsumerGroupMember). Its fields and
// maps do not change after it was added to a group.
type consumerMember struct {
	id                   string
	epoch, previousEpoch int32 // the previous epoch is accepted, because a response may have been lost
	state                int8
	instance, rack       *string
	client               Client
	topicNames           []string // subscribed topics, sorted
	regex                string   // regular expression for subscribed topics
	rebalanceTimeoutMs   int32
	assignor             *string
	classic              *classicMetadata // set for a member that uses the classic protocol

	assigned map[topicIDPartition]int32 // assigned partitions, each with the epoch of its assignment
	revoking map[topicIDPartition]int32 // partitions that the member must revoke
}

// resolvedRegex contains the topics that match a regular expression.
type resolvedRegex struct {
	topics  []string // sorted
	version int64    // offset of the metadata
	atMs    int64    // time of the evaluation
}

// consumerGroup is a consumer group in which the coordinator computes the assignment (KIP-848,
// ConsumerGroup). Only its records change it, see apply.
type consumerGroup struct {
	id         string
	epoch      int32 // increases with each reason for a new assignment
	topicsHash int64 // hash of the subscribed topics

	target       map[string][]topicIDPartition // target assignment of each member, in the order of its record
	targetEpoch  int32                         // group epoch of the target assignment
	targetTimeMs int64                         // time of the target assignment

	members     map[string]*consumerMember
	memberOrder javahash.Timeline // the members, in the iteration order of Kafka
	statics     map[string]string // member ids by instance id
	regexes     map[string]resolvedRegex
	owners      map[topicIDPartition]int // number of members that have a partition or have not revoked it yet

	timers          map[string]*memberTimers
	checkedMetadata int64 // metadata offset of the last check of the topics
	regexChecks     map[string]regexCheck
}

// regexCheck is the last evaluation of a regular expression: the metadata offset and the time.
type regexCheck struct {
	version, atMs int64
	matches       []string // before the permissions of a member were applied
	permittedMs   int64    // when they were applied
}

// memberTimers contains the timers of a member.
type memberTimers struct {
	session        engine.Timer
	rebalance      engine.Timer // timeout for revoking partitions or, for the classic protocol, for the next request
	rebalanceEpoch int32        // member epoch for which rebalance is set
}

func newConsumerGroup(id string) *consumerGroup {
	return &consumerGroup{
		id: id, epoch: 1, target: map[string][]topicIDPartition{}, members: map[string]*consumerMember{}, statics: map[string]string{},
		regexes: map[string]resolvedRegex{}, owners: map[topicIDPartition]int{}, timers: map[string]*memberTimers{}, checkedMetadata: -1, regexChecks: map[string]regexCheck{},
	}
}

// clone returns a copy of the group, for a draft or for reads.
func (g *consumerGroup) clone() *consumerGroup {
	d := *g
	d.target, d.members, d.statics = maps.Clone(g.target), maps.Clone(g.members), maps.Clone(g.statics)
	d.memberOrder = g.memberOrder.Clone()
	d.regexes, d.owners = maps.Clone(g.regexes), maps.Clone(g.owners)
	return &d
}

func (g *consumerGroup) groupType() string    { return "consumer" }
func (g *consumerGroup) protocolKind() string { return consumerType }
func (g *consumerGroup) empty() bool          { return len(g.members) == 0 }

// state is the name of Kafka's ConsumerGroupState.
func (g *consumerGroup) state() string {
	switch {
	case g.empty():
		return "Empty"
	case g.epoch > g.targetEpoch:
		return "Assigning"
	}
	// unordered: it only checks whether there is one
	for _, m := range g.members {
		if m.state != memberStable || m.epoch != g.targetEpoch {
			return "Reconciling"
		}
	}
	return "Stable"
}

// memberIDs are the member ids, sorted.
func (g *consumerGroup) memberIDs() []string { return slices.Sorted(maps.Keys(g.members)) }

// put adds or replaces a member, remove removes one.
func (g *consumerGroup) put(m *consumerMember) {
	g.releasePartitions(g.members[m.id])
	g.members[m.id] = m
	g.memberOrder.Add(m.id)
	if m.instance != nil {
		g.statics[*m.instance] = m.id
	}
	for _, partitions := range []map[topicIDPartition]int32{m.assigned, m.revoking} {
		// unordered: it only counts
		for p := range partitions {
			g.owners[p]++
		}
	}
}

func (g *consumerGroup) remove(id string) {
	m := g.members[id]
	g.releasePartitions(m)
	delete(g.members, id)
	g.memberOrder.Remove(id)
	if m != nil && m.instance != nil && g.statics[*m.instance] == id {
		delete(g.statics, *m.instance)
	}
}

func (g *consumerGroup) releasePartitions(m *consumerMember) {
	if m == nil {
		return
	}
	for _, partitions := range []map[topicIDPartition]int32{m.assigned, m.revoking} {
		// unordered: it only counts
		for p := range partitions {
			if g.owners[p]--; g.owners[p] == 0 {
				delete(g.owners, p)
			}
		}
	}
}

// subscribedTopics are the names of the topics that a member subscribes to. A regular expression
// that is not resolved yet matches no topic.
func (g *consumerGroup) subscribedTopics(m *consumerMember) []string {
	if m.regex == "" {
		return m.topicNames
	}
	all := append(slices.Clone(m.topicNames), g.regexes[m.regex].topics...)
	slices.Sort(all)
	return slices.Compact(all)
}

func (g *consumerGroup) subscribes(topic string) bool {
	// unordered: it only checks whether there is one
	for _, m := range g.members {
		if _, ok := slices.BinarySearch(g.subscribedTopics(m), topic); ok {
			return true
		}
	}
	return false
}

// retentionStart is called only for offsets of topics without a subscribed member, so they can
// always expire.
func (g *consumerGroup) retentionStart(o *offset) (int64, bool) { return o.commitMs, true }

// validateOffsetCommit checks an offset commit (ConsumerGroup.validateOffsetCommit). It must
// have the current epoch of the member, or an older one in which the partition was already
// assigned to the member.
func (g *consumerGroup) validateOffsetCommit(_ *Coordinator, by committer) (func(Topic, int32) int16, int16) {
	if by.generation < 0 && g.empty() {
		return nil, 0
	}
	if by.transactional && by.generation == -1 && by.member == "" && by.instance == nil {
		return nil, 0
	}
	m := g.members[by.member]
	if m == nil {
		return nil, unknownMember
	}
	stale := m.staleEpochCode()
	if by.transactional {
		stale = illegalGeneration
	}
	switch {
	case !by.transactional && m.classic == nil && by.version < 9:
		return nil, kerr.UnsupportedVersion.Code
	case by.generation == m.epoch:
		return nil, 0
	case by.generation > m.epoch:
		return nil, stale
	}
	return func(t Topic, partition int32) int16 {
		p := topicIDPartition{Topic: t.ID, Index: partition}
		since, ok := m.assigned[p]
		if !ok {
			since, ok = m.revoking[p]
		}
		if !ok || by.generation < since {
			return stale
		}
		return 0
	}, 0
}

// validateOffsetFetch checks the sender of an OffsetFetch. A request without a member is from an
// administrator or from a consumer without a group.
func (g *consumerGroup) validateOffsetFetch(member *string, epoch int32) int16 {
	if member == nil && epoch < 0 {
		return 0
	}
	m := (*consumerMember)(nil)
	if member != nil {
		m = g.members[*member]
	}
	switch {
	case m == nil:
		return unknownMember
	case m.epoch != epoch:
		return m.staleEpochCode()
	}
	return 0
}

// staleEpochCode is the error code for a wrong epoch, which depends on the protocol of the
// member.
func (m *consumerMember) staleEpochCode() int16 {
	if m.classic != nil {
		return illegalGeneration
	}
	return kerr.StaleMemberEpoch.Code
}

func (g *consumerGroup) tombstones() []coord.Record {
	var list []coord.Record
	for _, kind := range []int16{kindConsumerGroupCurrentAssignment, kindConsumerGroupTargetMember} {
		for _, id := range g.memberIDs() {
			list = append(list, consumerGroupTombstone(kind, g.id, id))
		}
	}
	list = append(list, consumerGroupTombstone(kindConsumerGroupTargetMetadata, g.id))
	for _, id := range g.memberIDs() {
		list = append(list, consumerGroupTombstone(kindConsumerGroupMemberMetadata, g.id, id))
	}
	for _, re := range slices.Sorted(maps.Keys(g.regexes)) {
		list = append(list, consumerGroupTombstone(kindConsumerGroupRegex, g.id, re))
	}
	return append(list, consumerGroupTombstone(kindConsumerGroupPartitionMetadata, g.id), consumerGroupTombstone(kindConsumerGroupMetadata, g.id))
}

func (g *consumerGroup) stop(c *Coordinator, _ int16) {
	// unordered: it only stops timers
	for _, t := range g.timers {
		c.env.StopTimer(&t.session)
		c.env.StopTimer(&t.rebalance)
	}
}

// preferredAssignor is the assignor that most members request, or the default if none does. With
// equal votes uniform wins, because it comes first in Java's hash table.
func (g *consumerGroup) preferredAssignor(assignors []string) string {
	votes := map[string]int{}
	// unordered: it only counts
	for _, m := range g.members {
		if m.assignor != nil && slices.Contains(assignors, *m.assignor) {
			votes[*m.assignor]++
		}
	}
	switch uniform, ranges := votes[assign.NameUniform], votes[assign.NameRange]; {
	case uniform+ranges == 0:
		return assignors[0]
	case ranges > uniform:
		return assign.NameRange
	}
	return assign.NameUniform
}
