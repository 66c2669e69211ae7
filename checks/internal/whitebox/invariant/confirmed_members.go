package invariant

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// onMemberConfirmed checks G9 for the response to a group member: its generation or member epoch and its
// partitions are in the log of the coordinator, so that the next coordinator has them, too.
func (c *Checker) onMemberConfirmed(n int, f *view.GroupMemberConfirmed) {
	c.member(f.Group, f.Member.ID).confirmed = c.now
	p := c.coordinatedBy(n, checks.GroupTopic, f.Partition, f.Epoch)
	if p == nil || p.rep(n).end < f.End {
		return
	}
	c.r.g9.Evaluated++
	if whyOtherPlace(f, p.generations[f.Group], p.consumerGroups.current(f.Group, f.Member.ID)) == nil {
		return
	}
	// The latest committed records may be newer than the response, or its records not committed yet.
	log, known := c.replayGroups(p, n, f.End)
	generation, current := log.groups[f.Group], cmp.Or(log.consumerGroups.current(f.Group, f.Member.ID), log.orphans[f.Group][f.Member.ID])
	if generation != nil && !f.Assigns {
		c.noteUncommitted(p, n, f, generation.RecordAt)
	}
	if why := whyOtherPlace(f, generation, current); known && why != nil {
		c.r.g9.Fail(-1, c.now, p.where(f.End), "n%d, coordinator of %s in leader epoch %d, told %v of group %q that it is in generation %d with %d partitions, but its log has %s",
			c.id(n), p.name, f.Epoch, checks.Member(f.Member.ID), f.Group, f.Generation, len(f.Member.Assigned), why)
	}
}

// whyOtherPlace returns the place of a member according to the log if it differs from the response; else "".
func whyOtherPlace(f *view.GroupMemberConfirmed, generation *bytes.GroupRecord, current *bytes.ConsumerGroupRecord) *checks.Sentence {
	if f.Assigns {
		switch {
		case current == nil && f.Generation == 0 && len(f.Member.Assigned) == 0:
			// A member without a subscription does not raise the group epoch. In member epoch 0 the coordinator
			// writes no record of its current assignment.
		case current == nil:
			return checks.Say("no such member")
		case current.Epoch != f.Generation || !samePartitions(f.Member.Assigned, current.Has, func(a view.TP, b bytes.OwnedPartition) bool { return a.ID == b.Topic && a.Partition == b.Partition }):
			return checks.Say("member epoch %d with %d partitions in the record at offset %d", current.Epoch, len(current.Has), current.RecordAt)
		}
		return nil
	}
	if generation == nil {
		return checks.Say("no such group")
	}
	i := slices.IndexFunc(generation.Members, func(m bytes.GroupMember) bool { return m.ID == f.Member.ID })
	if i < 0 || generation.Generation != f.Generation {
		return checks.Say("generation %d with the members %q in the record at offset %d", generation.Generation, memberIDs(generation), generation.RecordAt)
	}
	m := &generation.Members[i]
	if !samePartitions(f.Member.Assigned, m.Assigned, func(a view.TP, b bytes.NamedPartition) bool { return a.Topic == b.Topic && a.Partition == b.Partition }) {
		return checks.Say("the partitions %v in the record at offset %d", m.Assigned, generation.RecordAt)
	}
	return nil
}

func memberIDs(r *bytes.GroupRecord) (ids []string) {
	for i := range r.Members {
		ids = append(ids, r.Members[i].ID)
	}
	return ids
}

// samePartitions reports whether two lists of different partitions have the same elements.
func samePartitions[T any](a []view.TP, b []T, same func(view.TP, T) bool) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(x view.TP) bool {
		return !slices.ContainsFunc(b, func(y T) bool { return same(x, y) })
	})
}
