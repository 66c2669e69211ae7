// Package assign (internal) has Kafka's assignors for the groups in which the coordinator computes the assignment, as pure
// functions: uniform and range for consumer groups (KIP-848), simple for share groups, sticky for streams groups.
//
// # Invariants
//
//   - in a consumer group, each partition of a subscribed topic is assigned to exactly one member that subscribes to
//     the topic
//   - the result of uniform and range is that of Apache Kafka, even where it depends on the iteration order of a
//     Java hash table; simple and sticky follow Kafka's rules, but may choose another one of several equal members
//
// Not here: when a member may take over a partition (package group).
package assign

import (
	"bytes"
	"cmp"
	"encoding/binary"
)

// TopicID is Kafka's 128-bit topic id.
type TopicID = [16]byte

// Partition is a partition of a topic.
type Partition struct {
	Topic TopicID
	Index int32
}

// Compare orders partitions by topic id, then by index.
func Compare(a, b Partition) int {
	return cmp.Or(bytes.Compare(a.Topic[:], b.Topic[:]), cmp.Compare(a.Index, b.Index))
}

// Topic is an existing topic.
type Topic struct {
	ID         TopicID
	Partitions int32
}

// Member is a member with its subscriptions and its current assignment.
type Member struct {
	ID       string
	Instance *string  // group.instance.id of a static member
	Names    []string // subscribed topics; some may not exist
	Matching []string // topics that match the regular expression of the subscription
	Assigned []Partition
}

// Group is the input of an assignor.
type Group struct {
	Members []Member // in the order in which Kafka adds them to its table
	Topic   func(name string) (Topic, bool)
}

// Assignor computes the assignment of each member, by member id. Topics and partitions have the
// order in which Kafka writes them, because Kafka's next assignment depends on it. The result is
// nil if Kafka's assignor fails.
type Assignor func(Group) map[string][]Partition

// Names of Kafka's assignors (group.consumer.assignors).
const (
	NameUniform = "uniform"
	NameRange   = "range"
)

// ByName returns the assignor with this name.
func ByName(name string) (Assignor, bool) {
	switch name {
	case NameUniform:
		return Uniform, true
	case NameRange:
		return Range, true
	}
	return nil, false
}

// hashID implements Uuid.hashCode.
func hashID(id TopicID) int32 {
	x := binary.BigEndian.Uint64(id[:8]) ^ binary.BigEndian.Uint64(id[8:])
	return int32(x>>32) ^ int32(x)
}

// compareID implements Uuid.compareTo, which compares two signed numbers.
func compareID(a, b TopicID) int {
	high := func(x TopicID) int64 { return int64(binary.BigEndian.Uint64(x[:8])) }
	low := func(x TopicID) int64 { return int64(binary.BigEndian.Uint64(x[8:])) }
	return cmp.Or(cmp.Compare(high(a), high(b)), cmp.Compare(low(a), low(b)))
}
