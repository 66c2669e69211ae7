package group

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group/assign"
)

// An assignment is a set of partitions or tasks, each with the member epoch in which it was assigned.

// heldSince returns the epoch in which a member got something that it has, or has not revoked yet.
func heldSince[K comparable](assigned, revoking map[K]int32, k K) (epoch int32, held bool) {
	if epoch, held = assigned[k]; !held {
		epoch, held = revoking[k]
	}
	return epoch, held
}

// withEpochZero returns the assignment that a static member keeps for its next incarnation, whose epochs start again.
func withEpochZero[K comparable](assigned map[K]int32) map[K]int32 {
	kept := map[K]int32{}
	// unordered: it makes a set
	for k := range assigned {
		kept[k] = 0
	}
	return kept
}

func allAssigned[K comparable](owned map[K]bool, assigned map[K]int32) bool {
	// unordered: it checks whether all are
	for p := range owned {
		if _, ok := assigned[p]; !ok {
			return false
		}
	}
	return true
}

func sameKeys[K comparable](a, b map[K]int32) bool {
	return maps.EqualFunc(a, b, func(_, _ int32) bool { return true })
}

func sameSet(a, b []assign.Partition) bool {
	order := func(list []assign.Partition) []assign.Partition {
		return slices.SortedFunc(slices.Values(list), assign.Compare)
	}
	return len(a) == len(b) && slices.Equal(order(a), order(b))
}

// describeAssignment groups partitions by topic for a response, without those of deleted topics.
func (c *Coordinator) describeAssignment(parts []assign.Partition) kmsg.Assignment {
	a := kmsg.NewAssignment()
	for _, p := range parts {
		topic, ok := c.env.TopicByID(p.Topic)
		if !ok {
			continue
		}
		i := slices.IndexFunc(a.TopicPartitions, func(t kmsg.AssignmentTopicPartition) bool { return t.TopicID == p.Topic })
		if i < 0 {
			i = len(a.TopicPartitions)
			t := kmsg.NewAssignmentTopicPartition()
			t.TopicID, t.Topic = p.Topic, topic.Name
			a.TopicPartitions = append(a.TopicPartitions, t)
		}
		a.TopicPartitions[i].Partitions = append(a.TopicPartitions[i].Partitions, p.Index)
	}
	return a
}

// ownsRevoked reports whether a member still has partitions that it must revoke. A request
// without a list of owned partitions counts as yes.
func ownsRevoked[K comparable](owned map[K]bool, revoking map[K]int32) bool {
	if owned == nil {
		return true
	}
	// unordered: it only checks whether there is one
	for p := range revoking {
		if owned[p] {
			return true
		}
	}
	return false
}

// sortedSet returns a sorted copy without duplicates.
func sortedSet[E cmp.Ordered](list []E) []E {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}

// sameOptional reports whether two optional values are equal.
func sameOptional[E comparable](a, b *E) bool { return a == b || a != nil && b != nil && *a == *b }
