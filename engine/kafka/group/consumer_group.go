package group

import (
	"maps"
	"slices"

	"trial/engine/kafka/coord"
	"trial/engine/kafka/group/assign"
)

// consumerMember is a member of a consumer group (KIP-848, ConsumerGroupMember). Its fields and
// maps do not change after it was added to a group.
type consumerMember struct {
	memberState
	topicNames []string // subscribed topics, sorted
	regex      string   // regular expression for subscribed topics
	assignor   *string

	assigned map[assign.Partition]int32 // assigned partitions, each with the epoch of its assignment
	revoking map[assign.Partition]int32 // partitions that the member must revoke
}

// resolvedRegex contains the topics that match a regular expression.
type resolvedRegex struct {
	topics  []string // sorted
	version int64    // offset of the metadata
	atMs    int64    // time of the evaluation
}

// consumerGroup is a consumer group in which the coordinator computes the assignment (KIP-848,
// ConsumerGroup).
type consumerGroup struct {
	roster[*consumerMember, []assign.Partition] // a target assignment has the order of its record

	regexes map[string]resolvedRegex
	owners  map[assign.Partition]int // number of members that have a partition or have not revoked it yet

	checkedMetadata int64 // metadata offset of the last check of the topics
	regexChecks     map[string]regexCheck
}

// regexCheck is the last evaluation of a regular expression: the metadata offset and the time.
type regexCheck struct {
	version, atMs int64
	matches       []string // before the permissions of a member were applied
	permittedMs   int64    // when they were applied
}

func newConsumerGroup(id string) *consumerGroup {
	return &consumerGroup{
		roster:  newRoster[*consumerMember, []assign.Partition](consumerKind, id, 0),
		regexes: map[string]resolvedRegex{}, owners: map[assign.Partition]int{}, checkedMetadata: -1, regexChecks: map[string]regexCheck{},
	}
}

func (g *consumerGroup) clone() managedGroup {
	d := *g
	d.roster, d.regexes, d.owners = g.copy(), maps.Clone(g.regexes), maps.Clone(g.owners)
	return &d
}

func (g *consumerGroup) protocolKind() string { return consumerType }

// put adds or replaces a member.
func (g *consumerGroup) put(m *consumerMember) {
	g.releasePartitions(g.members[m.id])
	g.roster.put(m)
	for _, partitions := range []map[assign.Partition]int32{m.assigned, m.revoking} {
		// unordered: it only counts
		for p := range partitions {
			g.owners[p]++
		}
	}
}

func (g *consumerGroup) releasePartitions(m *consumerMember) {
	if m == nil {
		return
	}
	for _, partitions := range []map[assign.Partition]int32{m.assigned, m.revoking} {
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

func (g *consumerGroup) validateOffsetCommit(_ *Coordinator, by committer) (func(Topic, int32) int16, int16) {
	return g.validateCommit(by, func(m *consumerMember, t Topic, partition int32) (int32, bool) {
		return heldSince(m.assigned, m.revoking, assign.Partition{Topic: t.ID, Index: partition})
	})
}

func (g *consumerGroup) tombstones() []coord.Record {
	var regexes []coord.Record
	for _, re := range slices.Sorted(maps.Keys(g.regexes)) {
		regexes = append(regexes, tombstoneOf(kindConsumerGroupRegex, g.id, re))
	}
	return g.tombstonesWith(regexes)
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
