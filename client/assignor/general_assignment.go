package assignor

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"trial/internal/kafka/javahash"
)

// generalAssignment computes the assignment if members read different topics (GeneralAssignmentBuilder).
type generalAssignment struct {
	*sticky
	readers        map[string][]int // by topic
	potential      []int            // number of partitions that each member could have
	owner          map[Partition]int
	previousOwners map[Partition]previousOwner // from an older generation
	byLoad         []int                       // members that may get or lose partitions, ordered by their number of partitions
	fixed          map[int]bool                // members whose assignment is final
	moves          *moves
	revoked        bool // a member no longer reads a topic
}

type previousOwner struct {
	member     int
	generation int32
}

func (k *sticky) assignGeneral(a Assignor) ([][]Partition, error) {
	u := &generalAssignment{sticky: k, readers: map[string][]int{}, potential: make([]int, len(k.members)), owner: map[Partition]int{}, previousOwners: map[Partition]previousOwner{}, fixed: map[int]bool{}, moves: newMoves()}
	for _, i := range k.order {
		for _, name := range k.members[i].Topics {
			if t := k.topics[name]; t.Partitions > 0 {
				u.readers[name] = append(u.readers[name], i)
				u.potential[i] += int(t.Partitions)
			}
		}
		for _, p := range k.current[i] {
			u.owner[p] = i
		}
		u.storePreviousOwners(a, i)
	}
	topics := slices.Clone(k.names)
	slices.SortStableFunc(topics, func(a, b string) int { return len(u.readers[a]) - len(u.readers[b]) })
	all := k.allOf(topics)
	taken := u.keep()
	slices.SortStableFunc(taken, func(a, b Partition) int {
		return cmp.Or(len(u.readers[a.Topic])-len(u.readers[b.Topic]), javahash.Compare(a.Topic, b.Topic), int(a.Partition-b.Partition))
	})
	u.byLoad = slices.Clone(k.order)
	slices.SortStableFunc(u.byLoad, u.compare)
	err := u.balance(all, free(all, taken))
	return k.current, err
}

// storePreviousOwners stores the partitions that a member had in an older generation.
func (u *generalAssignment) storePreviousOwners(a Assignor, i int) {
	m := &u.members[i]
	generation := a.generationOf(m)
	if generation >= u.latest {
		return
	}
	for _, p := range m.Owned {
		if f, known := u.previousOwners[p]; !known || generation > f.generation {
			u.previousOwners[p] = previousOwner{i, generation}
		}
	}
}

// keep leaves each member the partitions that it still reads.
func (u *generalAssignment) keep() (taken []Partition) {
	for _, i := range u.order {
		u.current[i] = slices.DeleteFunc(u.current[i], func(p Partition) bool {
			gone := !u.reads(i, p.Topic) || u.mismatch(i, p)
			u.revoked = u.revoked || gone
			return gone
		})
		taken = append(taken, u.current[i]...)
	}
	return taken
}

func (u *generalAssignment) compare(i, j int) int {
	return cmp.Or(len(u.current[i])-len(u.current[j]), u.byID(i, j))
}

func (u *generalAssignment) unsort(i int) {
	at := slices.Index(u.byLoad, i)
	u.byLoad = slices.Delete(u.byLoad, at, at+1)
}

func (u *generalAssignment) resort(i int) {
	at, _ := slices.BinarySearchFunc(u.byLoad, i, u.compare)
	u.byLoad = slices.Insert(u.byLoad, at, i)
}

// balance assigns the free partitions, and then moves partitions as long as that improves the
// balance.
func (u *generalAssignment) balance(all, rest []Partition) error {
	fresh := len(u.current[u.byLoad[len(u.byLoad)-1]]) == 0
	left := rest
	if u.racks.aware {
		left = slices.DeleteFunc(slices.Clone(rest), func(p Partition) bool { return u.place(p, true) })
	}
	for _, p := range left {
		u.place(p, false)
	}
	alone := func(p Partition) bool { return len(u.readers[p.Topic]) < 2 }
	all, rest = slices.DeleteFunc(slices.Clone(all), alone), slices.DeleteFunc(slices.Clone(rest), alone)
	for _, i := range u.order {
		if len(u.current[i]) >= u.potential[i] && !slices.ContainsFunc(u.current[i], func(p Partition) bool { return !alone(p) }) {
			u.unsort(i)
			u.fixed[i] = true
		}
	}
	before, owner := make([][]Partition, len(u.current)), maps.Clone(u.owner)
	for i := range before {
		before[i] = slices.Clone(u.current[i])
	}
	if !u.revoked {
		if _, err := u.move(rest); err != nil {
			return err
		}
	}
	moved, err := u.move(all)
	if err == nil && !fresh && moved && u.score(u.current) >= u.score(before) {
		u.current, u.owner = before, owner
	}
	return err
}

// place assigns a partition to the reader with the fewest partitions.
func (u *generalAssignment) place(p Partition, match bool) bool {
	for _, i := range u.byLoad {
		if u.reads(i, p.Topic) && !(match && u.mismatch(i, p)) {
			u.unsort(i)
			u.current[i] = append(u.current[i], p)
			u.owner[p] = i
			u.resort(i)
			return true
		}
	}
	return false
}

// score returns the sum of the differences between all pairs of members.
func (u *generalAssignment) score(of [][]Partition) (sum int) {
	for i := range of {
		for j := range i {
			if !u.fixed[i] && !u.fixed[j] {
				sum += max(len(of[i])-len(of[j]), len(of[j])-len(of[i]))
			}
		}
	}
	return sum
}

// errFixed stands for a NullPointerException of Kafka's assignor.
var errFixed = errors.New("a partition would return to a member whose assignment is final")

// move moves partitions to members that have at least two fewer, until no such move is possible.
func (u *generalAssignment) move(partitions []Partition) (any bool, err error) {
	for again := true; again; {
		again = false
		for _, p := range partitions {
			if u.balanced() {
				break
			}
			load := len(u.current[u.owner[p]])
			to, better := -1, false
			if f, known := u.previousOwners[p]; known {
				if u.fixed[f.member] {
					return any, errFixed
				}
				if load > len(u.current[f.member])+1 {
					to, better = f.member, true
				}
			}
			if !better {
				better = slices.ContainsFunc(u.readers[p.Topic], func(i int) bool { return load > len(u.current[i])+1 })
				to = u.byLoad[max(0, slices.IndexFunc(u.byLoad, func(i int) bool { return u.reads(i, p.Topic) }))]
			}
			if better {
				u.reassign(p, to)
				again, any = true, true
			}
		}
	}
	return any, nil
}

func (u *generalAssignment) reassign(p Partition, to int) {
	p = u.moves.actualPartition(p, u.owner[p], to)
	from := u.owner[p]
	u.unsort(from)
	u.unsort(to)
	u.moves.add(p, from, to)
	u.drop(from, p)
	u.current[to] = append(u.current[to], p)
	u.owner[p] = to
	u.resort(to)
	u.resort(from)
}

// balanced reports whether no member can take a partition from one that has at least two more.
func (u *generalAssignment) balanced() bool {
	if len(u.byLoad) == 0 || len(u.current[u.byLoad[0]]) >= len(u.current[u.byLoad[len(u.byLoad)-1]])-1 {
		return true
	}
	owner := map[Partition]int{}
	for _, i := range u.order {
		if !u.fixed[i] {
			for _, p := range u.current[i] {
				owner[p] = i
			}
		}
	}
	for _, i := range u.byLoad {
		if len(u.current[i]) == u.potential[i] {
			continue
		}
		for _, p := range u.allOf(u.members[i].Topics) {
			if o, known := owner[p]; known && o != i && len(u.current[i])+1 < len(u.current[o]) {
				return false
			}
		}
	}
	return true
}
