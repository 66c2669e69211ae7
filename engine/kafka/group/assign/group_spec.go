package assign

import (
	"iter"

	"trial/internal/kafka/javahash"
)

// groupSpec is the group in the form that Kafka's assignors use (GroupSpecImpl).
type groupSpec struct {
	members     []subscriber // in the order of Kafka's hash table
	homogeneous bool         // all members subscribe to the same topics
	sizes       map[TopicID]int32
}

// subscriber is a member with its resolved subscriptions (MemberSubscriptionAndAssignmentImpl).
type subscriber struct {
	*Member
	names      int     // number of subscribed topic names, including those that do not exist
	topics     []Topic // existing topics, in the order of the table of names
	subscribed map[TopicID]bool
	current    *assignment
}

// assignment is Kafka's Map<Uuid, Set<Integer>>.
type assignment = javahash.Map[TopicID, *indexes]

// indexes is Kafka's Set<Integer> of partitions.
type indexes = javahash.Map[int32, struct{}]

func newAssignment(capacity int) *assignment {
	return javahash.NewMapOf[TopicID, *indexes](hashID, capacity)
}

func newIndexes(capacity int) *indexes {
	return javahash.NewMapOf[int32, struct{}](javahash.Int, capacity)
}

func newGroupSpec(g Group) *groupSpec {
	s := &groupSpec{sizes: map[TopicID]int32{}, homogeneous: true}
	table, byName := javahash.NewMap[string, *Member](javahash.String), map[string]int{}
	for i := range g.Members {
		m := &g.Members[i]
		table.Put(m.ID, m)
	}
	for _, m := range table.All() {
		one := subscriber{Member: m, subscribed: map[TopicID]bool{}, current: readAssignment(m.Assigned)}
		for name, direct := range one.subscriptions() {
			one.names++
			if direct {
				byName[name]++
			} else {
				byName[name] += 0
			}
			if t, ok := g.Topic(name); ok {
				one.topics, one.subscribed[t.ID], s.sizes[t.ID] = append(one.topics, t), true, t.Partitions
			}
		}
		s.members = append(s.members, one)
	}
	// unordered: it only checks whether all counts are equal
	for _, n := range byName {
		s.homogeneous = s.homogeneous && n == len(s.members) // ModernGroup.subscriptionType
	}
	return s
}

// subscriptions are the topic names that a member subscribes to, in Kafka's order. The second
// value is true for names that the member listed explicitly.
func (m *subscriber) subscriptions() iter.Seq2[string, bool] {
	direct, matching := nameSet(m.Names), nameSet(m.Matching)
	return func(yield func(string, bool) bool) {
		first, second := matching, direct // UnionSet: the larger set comes first
		if direct.Len() > matching.Len() {
			first, second = direct, matching
		}
		for name := range first.All() {
			if !yield(name, direct.Has(name)) {
				return
			}
		}
		for name := range second.All() {
			if !first.Has(name) && !yield(name, direct.Has(name)) {
				return
			}
		}
	}
}

func nameSet(names []string) *javahash.Map[string, struct{}] {
	set := javahash.NewMapOf[string, struct{}](javahash.String, javahash.CapacityFor(len(names)))
	for _, name := range names {
		set.Put(name, struct{}{})
	}
	return set
}

// readAssignment builds the hash tables that Kafka builds when it reads the assignment from its
// record (Assignment.fromRecord).
func readAssignment(parts []Partition) *assignment {
	a := newAssignment(16)
	for len(parts) > 0 {
		n := 1
		for n < len(parts) && parts[n].Topic == parts[0].Topic {
			n++
		}
		list := newIndexes(javahash.CapacityFor(n))
		for _, p := range parts[:n] {
			list.Put(p.Index, struct{}{})
		}
		a.Put(parts[0].Topic, list)
		parts = parts[n:]
	}
	return a
}

// clone implements AssignorHelpers.deepCopyAssignment.
func clone(a *assignment) *assignment {
	c := newAssignment(a.Len())
	for id, old := range a.All() {
		list := newIndexes(javahash.CapacityFor(old.Len()))
		for i := range old.All() {
			list.Put(i, struct{}{})
		}
		c.Put(id, list)
	}
	return c
}

// partitionsOf returns the partitions in the order in which Kafka writes them.
func partitionsOf(a *assignment) []Partition {
	var parts []Partition
	for id, list := range a.All() {
		for i := range list.All() {
			parts = append(parts, Partition{id, i})
		}
	}
	return parts
}
