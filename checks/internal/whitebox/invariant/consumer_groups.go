package invariant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/xslices"
)

// consumerGroup is the state of a consumer, share or streams group that results from its records.
type consumerGroup struct {
	typ     bytes.GroupType
	last    int64                      // offset of the latest record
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
	g.last = r.RecordAt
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
		c.r.g1.Fail(-1, c.now, p.where(r.RecordAt), "the epoch of member %q in group %q decreased from %d to %d", r.Member, r.Group, g.members[r.Member], r.Epoch)
	}
}

// checkOneOwner checks G2 for a consumer group (KIP-848): the coordinator assigns a partition to a
// member only when no other member owns it or still has to revoke it. The same holds for the active tasks of a streams group.
func (c *Checker) checkOneOwner(p *partition, id string, g *consumerGroup) {
	if !p.isComplete() {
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
				what := fmt.Sprintf("partition %d of topic %x", h.Partition, h.Topic[:4])
				if r.Type == bytes.StreamsGroup {
					what = fmt.Sprintf("the active task %s_%d", h.Subtopology, h.Partition)
				}
				c.r.g2.Fail(-1, c.now, p.where(r.RecordAt), "group %q assigned %s to member %q in epoch %d, but member %q still owns it in epoch %d",
					id, what, m, r.Epoch, other, g.current[other].Epoch)
				return
			}
			holder[k] = m
		}
	}
}

// consumerGroupLog returns the partition with the committed records of a consumer group (KIP-848), or nil.
// Facts of the coordinator are not enough: it emits none for a write that timed out, although the
// records may be committed later.
func (c *Checker) consumerGroupLog(group string) *partition {
	for _, p := range c.parts {
		if p.consumerGroups[group] != nil {
			return p
		}
	}
	return nil
}

// onMemberOffsets checks G5 for a consumer group (KIP-848): offsets are committed by a member, in
// its current epoch or in an earlier one in which it already owned the partition.
func (c *Checker) onMemberOffsets(n int, p *partition, f *view.GroupOffsetsCommitted) {
	last := len(p.reached) - 1
	if !p.isComplete() || last >= 0 && p.reached[last].epoch > f.LeaderEpoch { // or an old coordinator that has not applied the leader change yet
		return
	}
	c.r.g5.Evaluated++
	why := whyOutdated(p.consumerGroups, f)
	if why == "" {
		return
	}
	// The coordinator also decides by its uncommitted records.
	switch log, known := c.replayGroups(p, n, p.rep(n).end); {
	case known && log.consumerGroups[f.Group] == nil:
		c.onClassicOffsets(n, f)
	case !known || whyOutdated(log.consumerGroups, f) != "":
		c.r.g5.Fail(-1, c.now, []string{f.Group}, "n%d accepted a commit from member %q%s", c.id(n), f.Member, why)
	}
}

// whyOutdated describes a commit that a state of the groups does not permit; "" if it does.
func whyOutdated(groups consumerGroups, f *view.GroupOffsetsCommitted) string {
	m := groups.current(f.Group, f.Member)
	for _, o := range f.Offsets {
		had := func(h bytes.OwnedPartition) bool {
			// The topics of a task are not decoded, so any task with this index counts.
			return (h.Topic == o.ID || m.Type == bytes.StreamsGroup) && h.Partition == o.Partition && h.Since <= f.Generation
		}
		switch {
		case m == nil || f.Generation > m.Epoch:
			return fmt.Sprintf(" in epoch %d, with offset %d of %s-%d, for group %q, but the log of the group has no such member",
				f.Generation, o.Offset, o.Topic, o.Partition, f.Group)
		case f.Generation < m.Epoch && !slices.ContainsFunc(m.Has, had) && !slices.ContainsFunc(m.Revoking, had):
			return fmt.Sprintf(", which is in epoch %d, with offset %d of %s-%d, for group %q in epoch %d, but the member did not own the partition in that epoch",
				m.Epoch, o.Offset, o.Topic, o.Partition, f.Group, f.Generation)
		}
	}
	return ""
}

// sessionOf returns the session timeout of a member, by the committed log and the configuration; 0
// if it is unknown. After a loss, the log of node n counts.
func (c *Checker) sessionOf(n int, group, member string) clock.Duration {
	for _, p := range c.parts {
		log := groupsOf{groups: p.generations, consumerGroups: p.consumerGroups}
		if !p.isComplete() && p.topic.Name == checks.GroupTopic {
			log, _ = c.replayGroups(p, n, p.rep(n).end)
		}
		if g := log.consumerGroups[group]; g != nil && g.metadata[member] != nil && g.metadata[member].Type == bytes.ConsumerGroup {
			return cmp.Or(clock.Ms(int64(max(g.metadata[member].SessionMs, 0))), c.cfg.ConsumerSession) // only a classic member has its own
		}
		if r := log.groups[group]; r != nil {
			for i := range r.Members {
				if r.Members[i].ID == member {
					return clock.Ms(int64(r.Members[i].SessionMs))
				}
			}
		}
	}
	return 0
}
