package assignor

import (
	"cmp"
	"errors"
	"slices"

	"trial/internal/kafka/javahash"
)

// sticky is an assignment in progress that moves as few partitions as possible
// (AbstractStickyAssignor). A member is identified by its index in the group.
type sticky struct {
	*group
	racks         *racks
	membersInRack map[Partition]int // number of members in a rack of the partition's replicas
	latest        int32             // the latest generation that any member has reported
	current       [][]Partition     // by member
	disputed      map[Partition]bool
}

func assignSticky(a Assignor, s *State, g *group) (given [][]Partition, more bool, err error) {
	k := &sticky{group: g, racks: newRacks(g, g.order, g.names), membersInRack: map[Partition]int{}, current: make([][]Partition, len(g.members)), disputed: map[Partition]bool{}}
	// unordered: each partition is counted by itself
	for p, list := range k.racks.partitions {
		for _, rack := range k.racks.members {
			if rack != "" && slices.Contains(list, rack) {
				k.membersInRack[p]++
			}
		}
	}
	same := k.findOwners(a, s)
	k.latest = s.generation
	moving := map[Partition]int{}
	if same {
		given, moving, err = k.assignConstrained()
	} else if given, err = k.assignGeneral(a); a == CooperativeSticky && err == nil {
		moving = k.moving(given)
	}
	if a != CooperativeSticky || err != nil {
		return given, false, err
	}
	// unordered: each is taken out by itself
	for p, to := range moving {
		given[to] = slices.DeleteFunc(given[to], func(q Partition) bool { return q == p })
	}
	return given, len(moving) > 0, nil
}

// generationOf returns the generation in which a member owned the partitions that it reports.
func (a Assignor) generationOf(m *Member) int32 {
	if a == CooperativeSticky && m.Generation >= 0 {
		return m.Generation
	}
	return m.Assigned
}

// findOwners finds the current owner of each partition. If two members claim it, the one with the later
// generation is the owner; with equal generations there is none. It reports whether all members
// read the same topics.
func (k *sticky) findOwners(a Assignor, s *State) (same bool) {
	same = true
	var first []string
	owner := map[Partition]int{}
	for _, i := range k.order {
		m := &k.members[i]
		if len(first) == 0 {
			first = m.Topics
		} else if len(m.Topics) != len(first) || slices.ContainsFunc(m.Topics, func(t string) bool { return !slices.Contains(first, t) }) {
			same = false
		}
		generation := a.generationOf(m)
		s.generation = max(s.generation, generation)
		for _, p := range m.Owned {
			if k.topics[p.Topic].Partitions == 0 {
				continue
			}
			other, claimed := owner[p]
			switch {
			case !claimed:
				k.current[i] = append(k.current[i], p)
			case generation == k.members[other].Generation:
				k.disputed[p] = true
				k.drop(other, p)
			case generation > k.members[other].Generation:
				k.current[i] = append(k.current[i], p)
				k.drop(other, p)
			default:
				continue
			}
			owner[p] = i
		}
	}
	return same
}

func (k *sticky) drop(member int, p Partition) {
	if i := slices.Index(k.current[member], p); i >= 0 {
		k.current[member] = slices.Delete(k.current[member], i, i+1)
	}
}

// moving returns the partitions that move from one member to another, with their new owners.
func (k *sticky) moving(given [][]Partition) map[Partition]int {
	lost, got := map[Partition]bool{}, map[Partition]int{}
	for i := range k.members {
		for _, p := range k.members[i].Owned {
			lost[p] = lost[p] || !slices.Contains(given[i], p)
		}
	}
	for i, list := range given {
		for _, p := range list {
			if lost[p] && !slices.Contains(k.members[i].Owned, p) {
				got[p] = i
			}
		}
	}
	return got
}

// mismatch reports whether racks matter and the partition has no replica in the member's rack.
func (k *sticky) mismatch(member int, p Partition) bool {
	return k.racks.aware && !k.racks.match(member, p)
}

// free returns the partitions of all that are not in taken. Both must have the same order. As in
// Kafka, a partition in taken that does not exist has the effect that all later ones count as free.
func free(all, taken []Partition) []Partition {
	list := make([]Partition, 0, len(all))
	for _, p := range all {
		if len(taken) > 0 && taken[0] == p {
			taken = taken[1:]
			continue
		}
		list = append(list, p)
	}
	return list
}

func (k *sticky) allOf(topics []string) (all []Partition) {
	for _, name := range topics {
		for p := range k.topics[name].Partitions {
			all = append(all, Partition{name, p})
		}
	}
	return all
}

func (k *sticky) byID(i, j int) int { return javahash.Compare(k.members[i].ID, k.members[j].ID) }

// errUneven stands for an IllegalStateException of Kafka's assignor.
var errUneven = errors.New("the assignor found no member that may take another partition")

// byPartition orders the partitions of a member. It keeps the first ones.
func byPartition(a, b Partition) int {
	return cmp.Or(cmp.Compare(a.Partition, b.Partition), javahash.Compare(a.Topic, b.Topic))
}
