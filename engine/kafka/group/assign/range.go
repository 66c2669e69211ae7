package assign

import (
	"slices"

	"trial/internal/kafka/javahash"
)

// topicQuota is the state of dividing the partitions of one topic (RangeAssignor.TopicMetadata).
type topicQuota struct {
	size, subscribers, perMember, extra, next int32
}

// Range assigns to each member a range of partitions of every topic that it subscribes to
// (RangeAssignor). If all subscriptions are equal, a member gets the same range of all topics
// with the same number of partitions. Static members come first, ordered by instance id, so
// that they keep their ranges when their member id changes.
func Range(g Group) map[string][]Partition {
	s := newGroupSpec(g)
	slices.SortStableFunc(s.members, compareMembers)
	quotas := map[TopicID]*topicQuota{}
	for i := range s.members {
		for _, t := range s.members[i].topics {
			if quotas[t.ID] == nil {
				quotas[t.ID] = &topicQuota{size: t.Partitions}
			}
			quotas[t.ID].subscribers++
		}
	}
	// unordered: each topic is divided independently
	for _, q := range quotas {
		q.perMember, q.extra = q.size/q.subscribers, q.size%q.subscribers
	}
	result := make(map[string][]Partition, len(s.members))
	for i := range s.members {
		m := &s.members[i]
		topics, size := m.topics, m.names
		if s.homogeneous {
			topics, size = s.members[0].topics, len(m.topics)
		}
		a := newAssignment(javahash.Capacity(size))
		for _, t := range topics {
			q := quotas[t.ID]
			end := q.next + q.perMember
			if q.extra > 0 {
				q.extra--
				end++
			}
			list := newIndexes(int(end - q.next))
			for ; q.next < end; q.next++ {
				list.Put(q.next, struct{}{})
			}
			if list.Len() > 0 {
				a.Put(t.ID, list)
			}
		}
		result[m.ID] = sortedPartitions(a)
	}
	return result
}

// sortedPartitions returns the partitions topic by topic. Within a topic they are sorted, like
// in Kafka's RangeSet.
func sortedPartitions(a *assignment) []Partition {
	var parts []Partition
	for id, list := range a.All() {
		for _, i := range slices.Sorted(slices.Values(list.Keys())) {
			parts = append(parts, Partition{id, i})
		}
	}
	return parts
}

func compareMembers(a, b subscriber) int {
	switch {
	case a.Instance != nil && b.Instance != nil:
		return javahash.Compare(*a.Instance, *b.Instance)
	case a.Instance != nil:
		return -1
	case b.Instance != nil:
		return 1
	}
	return javahash.Compare(a.ID, b.ID)
}
