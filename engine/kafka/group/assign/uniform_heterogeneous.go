package assign

import (
	"cmp"
	"slices"

	"trial/internal/kafka/javahash"
)

// maxIterations is the maximum number of passes over all topics
// (UniformHeterogeneousAssignmentBuilder.MAX_ITERATION_COUNT).
const maxIterations = 16

// heterogeneousBuilder assigns partitions to members with different subscriptions
// (UniformHeterogeneousAssignmentBuilder). Members are identified by their index in the group.
type heterogeneousBuilder struct {
	*groupSpec
	subscribers map[TopicID][]int
	owners      map[TopicID][]int // owner of each partition, or noMember
	load        []int
	assignments []*assignment
}

const noMember = -1

func uniformHeterogeneous(s *groupSpec) map[string][]Partition {
	u := heterogeneousBuilder{groupSpec: s, subscribers: map[TopicID][]int{}, owners: map[TopicID][]int{}, load: make([]int, len(s.members)), assignments: make([]*assignment, len(s.members))}
	var topics []TopicID
	for i := range s.members {
		for _, t := range s.members[i].topics {
			if u.owners[t.ID] == nil {
				topics = append(topics, t.ID)
				u.owners[t.ID] = slices.Repeat([]int{noMember}, int(t.Partitions))
			}
			u.subscribers[t.ID] = append(u.subscribers[t.ID], i)
		}
	}
	slices.SortStableFunc(topics, u.compare)
	for i := range s.members {
		u.keep(i)
	}
	u.assignUnowned(topics)
	u.balance(slices.DeleteFunc(topics, func(t TopicID) bool { return len(u.subscribers[t]) < 2 }))
	result := make(map[string][]Partition, len(s.members))
	for i, a := range u.assignments {
		result[s.members[i].ID] = partitionsOf(a)
	}
	return result
}

// compare orders the topics: the one with the most partitions per subscriber comes first.
func (u *heterogeneousBuilder) compare(a, b TopicID) int {
	x, y := len(u.subscribers[a]), len(u.subscribers[b])
	return cmp.Or(cmp.Compare(int(u.sizes[b])*x, int(u.sizes[a])*y), cmp.Compare(x, y), compareID(a, b))
}

// keep starts a member's new assignment with the current partitions of the topics that it still
// subscribes to.
func (u *heterogeneousBuilder) keep(i int) {
	m := &u.members[i]
	u.assignments[i] = m.current
	for id, list := range m.current.All() {
		if !m.subscribed[id] {
			u.modifiable(i).Remove(id)
			continue
		}
		u.load[i] += list.Len()
		for index := range list.All() {
			u.owners[id][index] = i
		}
	}
}

// modifiable returns a copy of a member's assignment that can be changed.
func (u *heterogeneousBuilder) modifiable(i int) *assignment {
	if u.assignments[i] == u.members[i].current {
		u.assignments[i] = clone(u.assignments[i])
	}
	return u.assignments[i]
}

// assignUnowned assigns the partitions without an owner to the subscribers with the lowest load.
func (u *heterogeneousBuilder) assignUnowned(topics []TopicID) {
	for _, t := range topics {
		l := u.newBalancer(t)
		for index, owner := range u.owners[t] {
			if owner == noMember {
				u.assign(t, int32(index), l.lowest())
			}
		}
	}
}

func (u *heterogeneousBuilder) assign(t TopicID, index int32, to int) {
	if from := u.owners[t][index]; from != noMember {
		a := u.modifiable(from)
		if list := a.Get(t); list != nil {
			if list.Remove(index); list.Len() == 0 {
				a.Remove(t)
			}
		}
		u.load[from]--
	}
	u.modifiable(to).GetOrPut(t, func() *indexes {
		expected := (len(u.owners[t]) + len(u.subscribers[t]) - 1) / len(u.subscribers[t])
		return newIndexes(javahash.Capacity(expected))
	}).Put(index, struct{}{})
	u.owners[t][index] = to
	u.load[to]++
}

// balance repeats balanceTopic for all topics until no partition is moved.
func (u *heterogeneousBuilder) balance(topics []TopicID) {
	last := -1 // the topic of which partitions were moved last
	for range maxIterations {
		for i, t := range topics {
			if i == last {
				return
			}
			if u.balanceTopic(t) > 0 || last == -1 {
				last = i
			}
		}
	}
}

// balanceTopic moves partitions of a topic from the subscribers with the highest load to those
// with the lowest.
func (u *heterogeneousBuilder) balanceTopic(t TopicID) (moved int) {
	l := u.newBalancer(t)
	if u.load[l.members[len(l.members)-1]]-u.load[l.members[0]] <= 1 {
		return 0
	}
	owned := make([][]int32, len(u.members))
	for index, owner := range u.owners[t] {
		owned[owner] = append(owned[owner], int32(index))
	}
	for !l.balanced() {
		from := l.highest()
		for from != noMember && len(owned[from]) == 0 {
			l.excludeLast()
			from = l.highest()
		}
		if from == noMember {
			break
		}
		index := owned[from][len(owned[from])-1]
		owned[from] = owned[from][:len(owned[from])-1]
		if to := l.lowest(); !l.balanced() {
			u.assign(t, index, to)
			moved++
		}
	}
	return moved
}
