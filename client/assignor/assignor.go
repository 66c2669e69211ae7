// Package assignor (internal) has the assignors of Apache Kafka's Java client. The leader of a
// classic group assigns partitions with them (partition.assignment.strategy).
//
// # Invariants
//
//   - the result is equal to Apache Kafka's, even where it depends on the iteration order of
//     a Java hash table
//
// Not here: subscriptions, and how members get their assignment (package client).
package assignor

import (
	"cmp"
	"slices"
	"strconv"

	"trial/internal/kafka/javahash"
)

// Partition names a partition.
type Partition struct {
	Topic     string
	Partition int32
}

// String returns Kafka's name for the partition, such as orders-0.
func (p Partition) String() string { return p.Topic + "-" + strconv.Itoa(int(p.Partition)) }

// Compare orders partitions by topic and number.
func Compare(a, b Partition) int {
	return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}

// hash returns TopicPartition.hashCode.
func hash(p Partition) int32 { return 31*(31+p.Partition) + javahash.String(p.Topic) }

// Assignor is an assignment strategy.
type Assignor uint8

// The assignors.
const (
	Range             Assignor = iota // each topic in ranges (RangeAssignor)
	RoundRobin                        // all partitions in turn (RoundRobinAssignor)
	CooperativeSticky                 // partitions stay with their owners, and move only after a revocation (KIP-429)
	Sticky                            // partitions stay with their owners, but every member revokes all before each rebalance
	Default                           // no choice: Java offers Range and CooperativeSticky, and prefers the first
)

var names = [...]string{"range", "roundrobin", "cooperative-sticky", "sticky", "range"}

// String returns the name of the assignor in JoinGroup.
func (a Assignor) String() string { return names[a] }

// Member is a member of the group, as described by its subscription.
type Member struct {
	ID       string
	Instance string // group.instance.id, "" if none
	Rack     string // client.rack, "" if none
	Topics   []string
	Owned    []Partition // its partitions, or those that it had before it revoked all
	// Generation is the generation in its subscription, and Assigned the generation of its last
	// assignment. -1: none.
	Generation, Assigned int32
}

// Topic is the metadata of a topic in the group leader.
type Topic struct {
	Partitions int32
	Racks      [][]string // of the replicas of each partition; nil if unknown
}

// State is the state of a group leader between two assignments.
type State struct{ generation int32 }

// NewState returns the state of a new client.
func NewState() *State { return &State{-1} }

// Assign returns the partitions of each member, sorted. It also reports whether some partitions
// stay unassigned until their owners have revoked them. It returns an error where Kafka's assignor
// throws an exception.
func (a Assignor) Assign(s *State, members []Member, topic func(name string) Topic) (given [][]Partition, more bool, err error) {
	g := newGroup(members, topic)
	switch a {
	case Range, Default:
		given = assignRanges(g)
	case RoundRobin:
		given = assignInTurns(g)
	default:
		given, more, err = assignSticky(a, s, g)
	}
	for _, list := range given {
		slices.SortStableFunc(list, Compare)
	}
	return given, more, err
}

// group is the input of an assignor. A member is identified by its index.
type group struct {
	members []Member
	order   []int    // of members: the iteration order of Java
	names   []string // of the subscribed topics that have partitions, sorted
	topics  map[string]Topic
}

func newGroup(members []Member, topic func(name string) Topic) *group {
	g := &group{members: members, topics: map[string]Topic{}}
	table := javahash.NewMap[string, int](javahash.String)
	for i, m := range members {
		table.Put(m.ID, i)
		for _, name := range m.Topics {
			if _, known := g.topics[name]; known {
				continue
			}
			if t := topic(name); t.Partitions > 0 {
				g.topics[name] = t
				g.names = append(g.names, name)
			}
		}
	}
	for _, i := range table.All() {
		g.order = append(g.order, i)
	}
	slices.SortStableFunc(g.names, javahash.Compare)
	return g
}

// sorted returns the members, static ones first, ordered by group.instance.id and member id
// (AbstractPartitionAssignor.MemberInfo).
func (g *group) sorted() []int {
	return slices.SortedStableFunc(slices.Values(g.order), func(i, j int) int {
		a, b := &g.members[i], &g.members[j]
		switch {
		case a.Instance != "" && b.Instance != "":
			return javahash.Compare(a.Instance, b.Instance)
		case a.Instance != "":
			return -1
		case b.Instance != "":
			return 1
		}
		return javahash.Compare(a.ID, b.ID)
	})
}

func (g *group) reads(member int, topic string) bool {
	return slices.Contains(g.members[member].Topics, topic)
}

// assignInTurns implements RoundRobinAssignor.
func assignInTurns(g *group) [][]Partition {
	given, members, at := make([][]Partition, len(g.members)), g.sorted(), 0
	for _, name := range g.names {
		for p := range g.topics[name].Partitions {
			for !g.reads(members[at%len(members)], name) {
				at++
			}
			i := members[at%len(members)]
			given[i] = append(given[i], Partition{name, p})
			at++
		}
	}
	return given
}
