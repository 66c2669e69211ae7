package invariant

import (
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// onOffsetsRemoved checks G10 for offsets that a coordinator removes without a request.
func (c *Checker) onOffsetsRemoved(n int, f *view.GroupOffsetsRemoved) {
	p, log := c.groupsAt(n, f.Partition, f.LeaderEpoch, f.End)
	if p == nil || f.Why == "request" {
		return
	}
	c.r.g10.Evaluated++
	for i := range f.Partitions {
		k := offsetKey{f.Group, bytes.NamedPartition{Topic: f.Partitions[i].Topic, Partition: f.Partitions[i].Partition}}
		var why *checks.Sentence
		if f.Why == "expiry" {
			why = c.whyOffsetStays(n, f, log, k)
		} else if r := log.offsets[k]; r != nil && c.exists(r.TopicID, r.At.Partition) {
			why = checks.Say("but it was committed for topic %x, which still exists", r.TopicID[:4])
		}
		if why != nil {
			c.r.g10.Fail(-1, c.now, nil, "n%d, coordinator of %s in leader epoch %d, deleted the committed offset of %s for group %q (%s), %s",
				c.id(n), p.name, f.LeaderEpoch, k.at, f.Group, checks.Words(f.Why), why)
			return
		}
	}
}

// checkDeletedGroups checks G10 for a batch that a coordinator has appended: after the tombstone of a group, the log has
// no offsets of the group, not even in open transactions. Otherwise these would never expire, and the next coordinator
// might load a group that this one does not have (GroupCoordinatorShard.cleanupGroupMetadata, deleteGroups).
func (c *Checker) checkDeletedGroups(n int, p *partition, o *knownBatch) {
	deleted := o.content.deletedGroups()
	if len(deleted) == 0 || !p.isComplete() {
		return
	}
	log, known := c.replayGroups(p, n, o.Last+1)
	if !known {
		return
	}
	for _, id := range deleted {
		if log.groups[id] != nil || log.consumerGroups[id] != nil {
			continue // the batch replaces it by a group with the other protocol
		}
		c.r.g10.Evaluated++
		if r := log.firstOffsetOf(id); r != nil {
			kind := "a committed offset"
			if log.offsets[offsetKey{id, r.At}] != r {
				kind = "an offset in an open transaction"
			}
			c.subject.group = id
			c.r.g10.Fail(-1, c.now, p.where(o.Base), "n%d, coordinator of %s in leader epoch %d, deleted group %q, but the group has %s for %s, in the record at offset %d",
				c.id(n), p.name, o.LeaderEpoch, id, checks.Words(kind), r.At, r.RecordAt)
		}
	}
}

// exists reports whether the committed metadata have a partition of the topic with this id.
func (c *Checker) exists(id [16]byte, partition int32) bool {
	p := c.index[partKey{id, partition}]
	return id != [16]byte{} && p != nil && p.reg.known
}

// whyOffsetStays returns why an offset may not expire yet; "" if it may (OffsetMetadataManager.cleanupExpiredOffsets).
func (c *Checker) whyOffsetStays(n int, f *view.GroupOffsetsRemoved, log *groupsOf, k offsetKey) *checks.Sentence {
	for _, open := range log.pending { // unordered: whether there is any
		if open[k] != nil {
			return checks.Say("but an open transaction has a commit for the partition")
		}
	}
	r := log.offsets[k]
	if r == nil {
		return nil
	}
	if member := c.subscriber(n, log, r, k); member != "" {
		return checks.Say("but %v subscribes to the topic", checks.Member(member))
	}
	if p := c.phaseOn(n, k.group); p != nil && p.rebalances() {
		return checks.Say("but the group is in the state %v", checks.Words(p.name))
	}
	if r.ExpireMs >= 0 {
		if f.NowMs < r.ExpireMs {
			return checks.Say("%d ms before its expiration time", r.ExpireMs-f.NowMs)
		}
		return nil
	}
	if since := log.retainedSince(r); f.NowMs-since < c.offsetsRetention(n) {
		return checks.Say("%d ms after its retention time began, but that time is %d ms", f.NowMs-since, c.offsetsRetention(n))
	}
	return nil
}

// subscriber returns a member that subscribes to a topic. A classic group may have lost its members since the
// last record, so the members in the memory of the coordinator count, too.
func (c *Checker) subscriber(n int, log *groupsOf, r *bytes.GroupRecord, k offsetKey) string {
	if g := c.groupOn(n, k.group); log.groups[k.group] != nil && !g.kip848 {
		for _, m := range log.groups[k.group].Members {
			if slices.Contains(m.Topics, k.at.Topic) && slices.Contains(g.members, m.ID) {
				return m.ID
			}
		}
	}
	members := log.consumerGroups[k.group]
	if members == nil {
		return ""
	}
	for _, id := range slices.Sorted(maps.Keys(members.members)) { // a member that owns partitions of the topic subscribes to it
		if has := members.current[id]; has != nil && slices.ContainsFunc(has.Has, func(o bytes.OwnedPartition) bool { return o.Topic == r.TopicID }) {
			return id
		}
	}
	return ""
}

// retainedSince returns the time from which offsets.retention.minutes counts (KIP-211): when the group became
// empty, else the time of the commit.
func (g *groupsOf) retainedSince(r *bytes.GroupRecord) int64 {
	if of := g.groups[r.Group]; of != nil && of.Protocol != "" && len(of.Members) == 0 && of.StateMs >= 0 {
		return of.StateMs
	}
	return r.CommitMs
}

// offsetsRetention is offsets.retention.minutes of a broker, in milliseconds.
func (c *Checker) offsetsRetention(n int) int64 {
	return c.staticMs(n, "internal.offsets.retention.ms", 1, c.staticMs(n, "offsets.retention.minutes", 60_000, 7*24*hourMs))
}

// staticMs returns a static config of a broker in milliseconds.
func (c *Checker) staticMs(n int, name string, unit, missing int64) int64 {
	if v, set := c.nodes[n].static[name]; set {
		if ms, known := parseConfig(v, unit); known {
			return ms
		}
	}
	return missing
}
