package invariant

import (
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/internal/data/xslices"
)

// consumerGroup is the state of a consumer, share or streams group that results from its records.
type consumerGroup struct {
	typ     bytes.GroupType
	epoch   *bytes.ConsumerGroupRecord // nil: the group has no such record
	members map[string]int32           // the epoch of each member
	// metadata and current are the latest records of each member. converted is its metadata record at the conversion of the
	// group, while it has its classic assignment.
	metadata, current, converted memberRecords
}

type memberRecords = map[string]*bytes.ConsumerGroupRecord

// consumerGroups are groups by their ids.
type consumerGroups map[string]*consumerGroup

// apply applies a record to its group (ConsumerGroup.replay).
func (all consumerGroups) apply(r *bytes.ConsumerGroupRecord) {
	g := all[r.Group]
	if g == nil {
		if r.Removed {
			return
		}
		g = &consumerGroup{typ: r.Type, members: map[string]int32{}, metadata: memberRecords{}, current: memberRecords{}, converted: memberRecords{}}
		all[r.Group] = g
	}
	_, member := g.members[r.Member]
	switch {
	case r.Kind == bytes.GroupEpochRecord && r.Removed:
		delete(all, r.Group)
	case r.Kind == bytes.GroupEpochRecord:
		g.epoch = r
	case r.Kind == bytes.GroupMemberRecord && r.Removed:
		delete(g.members, r.Member)
		delete(g.metadata, r.Member)
		delete(g.current, r.Member)
	case r.Kind == bytes.GroupMemberRecord:
		g.metadata[r.Member] = r
		if !member {
			g.members[r.Member] = 0
		}
	case r.Kind == bytes.GroupCurrentRecord && !r.Removed:
		delete(g.converted, r.Member)
		if m := g.metadata[r.Member]; g.current[r.Member] == nil && m != nil && m.SessionMs > 0 && r.Epoch == r.PreviousEpoch {
			g.converted[r.Member] = m
		}
		g.members[r.Member], g.current[r.Member] = r.Epoch, r
	case r.Kind == bytes.GroupCurrentRecord && member:
		g.members[r.Member] = -1
		delete(g.current, r.Member)
	}
}

// current returns the record with the current assignment of a member, or nil.
func (all consumerGroups) current(group, member string) *bytes.ConsumerGroupRecord {
	if g := all[group]; g != nil {
		return g.current[member]
	}
	return nil
}

// groupEpoch returns the epoch with which a coordinator loads the group.
func (g *consumerGroup) groupEpoch() int32 {
	if g.epoch == nil {
		return 1
	}
	return g.epoch.Epoch
}

// ownedKey identifies a partition by its topic id, or a task by its subtopology.
type ownedKey struct {
	topic       [16]byte
	partition   int32
	subtopology string
}

// onGroupRecords checks the group records in a batch that has just been committed: G1 and G2.
func (c *Checker) onGroupRecords(p *partition, s *content) {
	if s == nil {
		return
	}
	for i := range s.groups {
		if r := &s.groups[i]; !r.IsOffset {
			c.onGeneration(p, r)
		}
	}
	var changed []string
	for i := range s.assign {
		r := &s.assign[i]
		c.checkEpochs(p, r)
		p.consumerGroups.apply(r)
		changed = xslices.AppendNew(changed, r.Group)
	}
	for _, id := range changed {
		if g := p.consumerGroups[id]; g != nil {
			c.checkOneOwner(p, id, g)
		}
	}
	for i := range s.assign {
		if r := &s.assign[i]; r.Member != "" && !r.Removed {
			c.checkSubscribed(p, r)
		}
	}
}

// checkEpochs checks G1 for a record: epochs do not go back, except after an allowed loss.
func (c *Checker) checkEpochs(p *partition, r *bytes.ConsumerGroupRecord) {
	switch g := p.consumerGroups[r.Group]; {
	case r.Removed || !p.isComplete():
	case r.Kind == bytes.GroupEpochRecord:
		c.r.g1.Evaluated++
		if g != nil && g.epoch != nil && r.Epoch < g.epoch.Epoch {
			c.r.g1.Fail(-1, c.now, p.where(r.RecordAt), "the epoch of group %q decreased from %d to %d", r.Group, g.epoch.Epoch, r.Epoch)
		}
	case r.Kind == bytes.GroupCurrentRecord && g != nil && r.Epoch > 0 && r.Epoch < g.members[r.Member]:
		c.r.g1.Fail(-1, c.now, p.where(r.RecordAt), "the epoch of %v in group %q decreased from %d to %d", checks.Member(r.Member), r.Group, g.members[r.Member], r.Epoch)
	}
}

// checkOneOwner checks G2 for a consumer group (KIP-848): the coordinator assigns a partition to a
// member only when no other member owns it or still has to revoke it. The same holds for the active tasks of a streams group.
// A coordinator whose replica has missed a tombstone loads a member that has left, with its partitions.
func (c *Checker) checkOneOwner(p *partition, id string, g *consumerGroup) {
	if p.replicaLogs() != checks.Complete {
		return
	}
	c.r.g2.Evaluated++
	c.subject.group = id
	holder := map[ownedKey]string{}
	for _, m := range slices.Sorted(maps.Keys(g.current)) {
		r := g.current[m]
		for _, h := range append(slices.Clone(r.Has), r.Revoking...) {
			k := ownedKey{h.Topic, h.Partition, h.Subtopology}
			if other, taken := holder[k]; taken {
				what := checks.Say("%v", checks.PartitionByID{Topic: h.Topic, Partition: h.Partition})
				if r.Type == bytes.StreamsGroup {
					what = checks.Say("the active task %s_%d", h.Subtopology, h.Partition)
				}
				c.r.g2.Fail(-1, c.now, p.where(r.RecordAt), "group %q assigned %s to %v in epoch %d, but %v still owns it in epoch %d",
					id, what, checks.Member(m), r.Epoch, checks.Member(other), g.current[other].Epoch)
				return
			}
			holder[k] = m
		}
	}
}
