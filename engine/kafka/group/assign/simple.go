package assign

import (
	"maps"
	"slices"
)

// NameSimple is the name of the assignor of share groups (group.share.assignors).
const NameSimple = "simple"

// Simple assigns partitions to the members of a share group (SimpleAssignor). Each partition gets a member, and each
// member a partition. Members share partitions only if there are too few. partitions returns those of a topic that may be
// assigned. The Names of each member must be sorted.
func Simple(members []Member, partitions func(topic string) []Partition) map[string][]Partition {
	target := map[string][]Partition{}
	if len(members) == 0 {
		return target
	}
	if !slices.ContainsFunc(members, func(m Member) bool { return !slices.Equal(m.Names, members[0].Names) }) {
		var all []Partition
		for _, topic := range members[0].Names {
			all = append(all, partitions(topic)...)
		}
		spread(target, members, all)
		return target
	}
	subscribers := map[string][]Member{} // with different subscriptions, each topic is balanced by itself
	for _, m := range members {
		for _, topic := range m.Names {
			subscribers[topic] = append(subscribers[topic], m)
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(subscribers)) {
		spread(target, subscribers[topic], partitions(topic))
	}
	return target
}

// spread adds partitions to the target assignments of members. Members keep what they have, as far as the balance allows.
func spread(target map[string][]Partition, members []Member, partitions []Partition) {
	if len(partitions) == 0 {
		return
	}
	sharing := ceilDiv(len(members), len(partitions))
	seats := sharing * len(partitions)
	holders := make(map[Partition][]int, len(partitions))
	for _, p := range partitions {
		holders[p] = nil
	}
	room := make([]int, len(members))
	offer := func(i int, p Partition) {
		if have, exists := holders[p]; exists && room[i] > 0 && len(have) < sharing && !slices.Contains(have, i) {
			holders[p], room[i] = append(have, i), room[i]-1
			target[members[i].ID] = append(target[members[i].ID], p)
		}
	}
	for i, m := range members {
		room[i] = ceilDiv(seats*(i+1), len(members)) - ceilDiv(seats*i, len(members))
		for _, p := range m.Assigned {
			offer(i, p)
		}
	}
	next := 0
	for level := 1; level <= sharing; level++ {
		for _, p := range partitions {
			for tries := len(members); tries > 0 && len(holders[p]) < level; tries-- {
				offer(next, p)
				next = (next + 1) % len(members)
			}
		}
	}
}

func ceilDiv(a, b int) int { return (a + b - 1) / b }
