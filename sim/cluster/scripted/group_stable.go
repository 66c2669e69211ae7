package scripted

import (
	"slices"
)

// Stable reports whether the running members of the group are in one generation and each partition of their
// topics has one owner. It is called after every simulation step, so it looks at partitions only once the members agree.
func (g *GroupConsumer) Stable() bool {
	var members []*groupProgram
	for _, o := range g.s.groups {
		if l := o.program(); l != nil && o.number == g.number {
			if members = append(members, l); l.generation() <= 0 || l.generation() != members[0].generation() {
				return false
			}
		}
	}
	owners := map[string][]int{} // by topic and partition
	for i, l := range members {
		if i > 0 && slices.Equal(l.g.cfg.Topics, members[i-1].g.cfg.Topics) {
			continue
		}
		for _, t := range l.g.cfg.Topics {
			owners[t] = make([]int, g.s.w.Partitions(t))
		}
	}
	count := func(topic string, partition int32) {
		if of := owners[topic]; int(partition) < len(of) {
			of[partition]++
		}
	}
	for _, l := range members {
		for _, p := range l.parts {
			count(p.Topic, p.Partition)
		}
		for _, p := range l.lost {
			count(p.Topic, p.Partition)
		}
	}
	for _, of := range owners { // unordered: any match gives the same result
		if slices.ContainsFunc(of, func(n int) bool { return n != 1 }) {
			return false
		}
	}
	return len(members) > 0
}
