package assign

import (
	"slices"

	"trial/internal/kafka/javahash"
)

// Uniform gives all members the same number of partitions, if their subscriptions allow it, and
// moves as few partitions as possible (UniformAssignor). It fails if a member has a partition that
// its topic lacks, which the leader of a classic group may have assigned before an upgrade.
func Uniform(g Group) map[string][]Partition {
	s := newGroupSpec(g)
	switch {
	case len(s.sizes) == 0:
		return map[string][]Partition{}
	case s.hasMissingPartition():
		return nil
	case s.homogeneous:
		return uniformHomogeneous(s)
	}
	return uniformHeterogeneous(s)
}

func (s *groupSpec) hasMissingPartition() bool {
	return slices.ContainsFunc(s.members, func(m subscriber) bool {
		return slices.ContainsFunc(m.Assigned, func(p Partition) bool { return m.subscribed[p.Topic] && p.Index >= s.sizes[p.Topic] })
	})
}

// unfilledMember is a member that gets more partitions.
type unfilledMember struct {
	member  int
	missing int
}

// uniformHomogeneous assigns partitions to members with equal subscriptions
// (UniformHomogeneousAssignmentBuilder). A member with too many partitions loses the last ones.
// A member with too few gets all that it needs before the next member gets any.
func uniformHomogeneous(s *groupSpec) map[string][]Partition {
	u := homogeneousBuilder{groupSpec: s, assignments: make([]*assignment, len(s.members))}
	total := u.collectUnassigned()
	u.perMember, u.extra = total/len(s.members), total%len(s.members)
	for i := range s.members {
		u.keep(i)
	}
	for _, r := range u.unfilled {
		a := u.assignments[r.member]
		if a == s.members[r.member].current {
			a = clone(a)
		}
		n := min(r.missing, len(u.unassigned))
		for _, p := range u.unassigned[:n] {
			a.GetOrPut(p.Topic, func() *indexes { return newIndexes(16) }).Put(p.Index, struct{}{})
		}
		u.unassigned, u.assignments[r.member] = u.unassigned[n:], a
	}
	result := make(map[string][]Partition, len(s.members))
	for i, a := range u.assignments {
		result[s.members[i].ID] = partitionsOf(a)
	}
	return result
}

// homogeneousBuilder is the state of uniformHomogeneous.
type homogeneousBuilder struct {
	*groupSpec
	perMember, extra int // partitions for each member, and how many members get one more
	unassigned       []Partition
	unfilled         []unfilledMember
	assignments      []*assignment
}

// collectUnassigned collects the partitions without an owner, and counts all partitions.
func (u *homogeneousBuilder) collectUnassigned() (total int) {
	owned := map[Partition]bool{}
	for i := range u.members {
		for _, p := range u.members[i].Assigned {
			owned[p] = true
		}
	}
	first := &u.members[0]
	topics := javahash.NewMapOf[TopicID, struct{}](hashID, javahash.CapacityFor(first.names))
	for _, t := range first.topics {
		topics.Put(t.ID, struct{}{})
	}
	for id := range topics.All() {
		for i := range u.sizes[id] {
			if p := (Partition{id, i}); !owned[p] {
				u.unassigned = append(u.unassigned, p)
			}
		}
		total += int(u.sizes[id])
	}
	return total
}

// keep starts a member's new assignment with its current partitions of subscribed topics, up to
// its quota.
func (u *homogeneousBuilder) keep(i int) {
	m := &u.members[i]
	quota, more := u.perMember, u.extra > 0
	if more {
		quota++
	}
	target := m.current
	change := func() {
		if target == m.current {
			target = clone(m.current)
		}
	}
	for id, list := range m.current.All() {
		switch {
		case !m.subscribed[id]:
			change()
			target.Remove(id)
		case list.Len() <= quota:
			quota -= list.Len()
		default:
			for index := range list.All() {
				if quota > 0 {
					quota--
					continue
				}
				change()
				kept := target.Get(id)
				if kept.Remove(index); kept.Len() == 0 {
					target.Remove(id)
				}
				u.unassigned = append(u.unassigned, Partition{id, index})
			}
		}
	}
	// Some members get one partition more than the others. These are members that already have
	// it, except when too few members are left.
	if quota > 0 && more && len(u.members)-i > u.extra {
		quota, more = quota-1, false
	}
	if quota > 0 {
		u.unfilled = append(u.unfilled, unfilledMember{i, quota})
	}
	if more {
		u.extra--
	}
	u.assignments[i] = target
}
