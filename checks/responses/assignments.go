package responses

import (
	"cmp"
	"fmt"
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// checkAssignment checks G13: a target assignment is as balanced and as sticky as its assignor promises.
func (c *Checker) checkAssignment(now clock.Instant, node int32, f *view.GroupTargetAssigned) {
	c.g13.Evaluated++
	if flaw := assignmentFlaw(f); flaw != nil {
		c.g13.Fail(-1, now, &checks.Subject{Group: f.Group, Node: node}, "in epoch %d of group %q, the assignor %s of n%d %s", f.Epoch, f.Group, checks.Words(f.Assignor), node, flaw)
	}
}

// assignment has the partitions of each member, among those that it may get.
type assignment struct {
	members []view.AssignedMember
	offered []map[view.TP]bool
	parts   [][]view.TP
	owners  map[view.TP]int
	seats   int // the sum of the lengths of parts
}

func newAssignment(members []view.AssignedMember, of func(view.AssignedMember) []view.TP) *assignment {
	a := &assignment{members: members, owners: map[view.TP]int{}}
	for _, m := range members {
		offered := map[view.TP]bool{}
		for _, p := range m.Offered {
			offered[p] = true
		}
		parts := slices.DeleteFunc(slices.Clone(of(m)), func(p view.TP) bool { return !offered[p] })
		for _, p := range parts {
			a.owners[p]++
		}
		a.offered, a.parts, a.seats = append(a.offered, offered), append(a.parts, parts), a.seats+len(parts)
	}
	return a
}

func (a *assignment) exclusive() bool { return a.seats == len(a.owners) }

// assignmentFlaw says which promise an assignor has broken, or returns "".
func assignmentFlaw(f *view.GroupTargetAssigned) *checks.Sentence {
	before := newAssignment(f.Members, func(m view.AssignedMember) []view.TP { return m.Before })
	after := newAssignment(f.Members, func(m view.AssignedMember) []view.TP { return m.After })
	equal := !slices.ContainsFunc(f.Members, func(m view.AssignedMember) bool { return m.ByPattern || !slices.Equal(m.Topics, f.Members[0].Topics) })
	// The leader of a classic group may have assigned anything before an upgrade, and the uniform assignor builds on that.
	absurd := slices.ContainsFunc(f.Members, func(m view.AssignedMember) bool {
		return slices.ContainsFunc(m.Before, func(p view.TP) bool { return p.Partition < 0 })
	})
	switch {
	case len(f.Members) == 0, f.Assignor == "uniform" && (absurd || !before.exclusive()):
		return nil
	case f.Assignor == "simple" && equal:
		return cmp.Or(after.unwanted(), after.incomplete(), after.idleMember(), after.unequalShares(), after.exchanged(before))
	case f.Assignor == "simple":
		return cmp.Or(after.unwanted(), after.incomplete(), after.idleMember())
	case !after.exclusive():
		return checks.Say("gave a partition to two members")
	case f.Assignor == "range":
		return cmp.Or(after.unwanted(), after.incomplete(), after.badRanges())
	case equal:
		return cmp.Or(after.unwanted(), after.incomplete(), after.unequalShares(), after.movedMore(before, before.neededMoves()))
	case before.incomplete() == nil && before.unequalShares() == nil:
		return cmp.Or(after.unwanted(), after.movedMore(before, 0))
	}
	return cmp.Or(after.unwanted(), after.incomplete(), after.unequalShares())
}

func (a *assignment) unwanted() *checks.Sentence {
	for i, m := range a.members {
		if len(m.After) > len(a.parts[i]) {
			return checks.Say("gave %v a partition outside its subscription", checks.Member(m.ID))
		}
	}
	return nil
}

func (a *assignment) incomplete() *checks.Sentence {
	for _, m := range a.members {
		if p := xslices.Find(m.Offered, func(p *view.TP) bool { return a.owners[*p] == 0 }); p != nil {
			return checks.Say("gave %s-%d to no member", p.Topic, p.Partition)
		}
	}
	return nil
}

func (a *assignment) idleMember() *checks.Sentence {
	for i, m := range a.members {
		if len(a.parts[i]) == 0 && len(m.Offered) > 0 {
			return checks.Say("gave %v no partition", checks.Member(m.ID))
		}
	}
	return nil
}

// unequalShares looks for a partition that could move to a member with at least two partitions fewer.
func (a *assignment) unequalShares() *checks.Sentence {
	for i, many := range a.parts {
		for j, few := range a.parts {
			if len(many) > len(few)+1 && slices.ContainsFunc(many, func(p view.TP) bool { return a.offered[j][p] }) {
				return checks.Say("gave %d partitions to %v, and only %d to %v, which could take one of them",
					len(many), checks.Member(a.members[i].ID), len(few), checks.Member(a.members[j].ID))
			}
		}
	}
	return nil
}

// badRanges requires that the subscribers of each topic get consecutive partitions, in numbers that differ by at most one.
func (a *assignment) badRanges() *checks.Sentence {
	sizes := map[string][]int{}
	for i, m := range a.members {
		indexes := map[string][]int32{}
		for _, p := range a.parts[i] {
			indexes[p.Topic] = append(indexes[p.Topic], p.Partition)
		}
		for _, topic := range m.Topics {
			own := indexes[topic]
			if len(own) > 0 && int(slices.Max(own)-slices.Min(own)) >= len(own) {
				return checks.Say("gave %v the partitions %v of %s, which are no range", checks.Member(m.ID), fmt.Sprint(own), topic)
			}
			sizes[topic] = append(sizes[topic], len(own))
			if slices.Max(sizes[topic]) > slices.Min(sizes[topic])+1 {
				return checks.Say("divided %s into ranges of %v partitions", topic, sizes[topic])
			}
		}
	}
	return nil
}

// neededMoves returns how many partitions must change their owner until members with equal subscriptions have equal shares.
func (a *assignment) neededMoves() (moves int) {
	total := len(a.offered[0])
	share, larger := total/len(a.members), 0
	for _, parts := range a.parts {
		if len(parts) > share {
			moves, larger = moves+len(parts)-share, larger+1
		}
	}
	return moves - min(larger, total%len(a.members))
}

// lost returns the number of partitions that a member had before, and has no longer.
func (a *assignment) lost(before *assignment, member int) int {
	return xslices.Count(before.parts[member], func(p view.TP) bool { return !slices.Contains(a.parts[member], p) })
}

func (a *assignment) movedMore(before *assignment, needed int) *checks.Sentence {
	moves := 0
	for i := range a.members {
		moves += a.lost(before, i)
	}
	if moves > needed {
		return checks.Say("moved %d partitions between members, although the balance needed only %d", moves, needed)
	}
	return nil
}

// exchanged looks for a member that has lost a partition which it did not share, and has got another one.
func (a *assignment) exchanged(before *assignment) *checks.Sentence {
	for i, m := range a.members {
		if before.exclusive() && a.lost(before, i) > 0 && before.lost(a, i) > 0 {
			return checks.Say("took a partition from %v, and gave it another one", checks.Member(m.ID))
		}
	}
	return nil
}
