package invariant

import (
	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// onOffsetFetch checks G9 for a response to OffsetFetch: it has the offsets that are in the log. If the
// client requires stable offsets, it gets none that an open transaction can still change.
func (c *Checker) onOffsetFetch(n int, f *view.GroupOffsetsFetched) {
	p, log := c.groupsAt(n, f.Partition, f.Epoch, f.End)
	if p == nil || len(f.Offsets) == 0 {
		return
	}
	c.r.g9.Evaluated++
	for i := range f.Offsets {
		o := &f.Offsets[i]
		if why := log.whyWrongOffset(f, o); why != nil {
			c.r.g9.Fail(-1, c.now, p.where(f.End), "n%d, coordinator of %s in leader epoch %d, returned %s for %s-%d to a client of group %q, %s",
				c.id(n), p.name, f.Epoch, showOffset(o), o.Topic, o.Partition, f.Group, why)
			return
		}
	}
}

// noteLaggingOffsets notes the offsets that a new coordinator returns from a part of the committed log. A new leader begins with
// the high watermark that it had as a follower. Kafka's coordinator reads at that offset, unless the client requires
// stable offsets (CoordinatorLoaderImpl, CoordinatorRuntime.scheduleReadOperation). A replica that has missed a tombstone may
// return a deleted offset at any time.
func (c *Checker) noteLaggingOffsets(n int, f *view.GroupOffsetsFetched) {
	p := c.coordinatedBy(n, checks.GroupTopic, f.Partition, f.Epoch)
	if p == nil {
		return
	}
	behind := !f.Stable && f.End == p.rep(n).hw && f.End < p.committedBefore(f.Epoch)
	if !behind && p.replicaLogs() != checks.Untrusted {
		return
	}
	for _, o := range f.Offsets {
		w := checks.Weakness{Kind: weakness.StaleOffset, At: c.now, Until: c.now, Node: c.id(n), Group: f.Group, Name: partitionName(o.Topic, o.Partition)}
		if o.Offset >= 0 {
			w.Ranges = []checks.Range{{From: o.Offset, To: o.Offset + 1}}
		}
		c.weaknesses = append(c.weaknesses, w)
	}
}

func showOffset(o *view.FetchedOffset) *checks.Sentence {
	switch {
	case o.Unstable:
		return checks.Say("UNSTABLE_OFFSET_COMMIT")
	case o.Offset < 0:
		return checks.Say("no offset")
	}
	return checks.Say("offset %d", o.Offset)
}

// whyWrongOffset returns what is wrong with an offset in the response; "" if it is right.
func (g *groupsOf) whyWrongOffset(f *view.GroupOffsetsFetched, o *view.FetchedOffset) *checks.Sentence {
	k := offsetKey{f.Group, bytes.NamedPartition{Topic: o.Topic, Partition: o.Partition}}
	var open *bytes.GroupRecord
	for _, of := range g.pending { // unordered: the earliest of all
		if r := of[k]; r != nil && (open == nil || r.RecordAt < open.RecordAt) {
			open = r
		}
	}
	now := g.offsets[k]
	switch {
	case o.Unstable && open == nil:
		return checks.Say("but no open transaction has an offset commit for the partition")
	case o.Unstable:
	case f.Stable && open != nil:
		return checks.Say("but the transaction that commits offset %d, in the log at offset %d, is still open", open.Offset, open.RecordAt)
	case now == nil && o.Offset >= 0:
		return checks.Say("but its log has no committed offset")
	case now != nil && differentTopics(now.TopicID, o.ID):
		if o.Offset >= 0 {
			return ofAnotherTopic(now)
		}
	// A response without an offset is right if compaction may have removed the offset.
	case now != nil && now.Offset != o.Offset && (o.Offset >= 0 || !g.cleaned(k)):
		return checks.Say("but its log has committed offset %d in the record at offset %d", now.Offset, now.RecordAt)
	case now != nil && o.Offset >= 0 && (now.LeaderEpoch != o.LeaderEpoch || now.Metadata != o.Metadata):
		return checks.Say("with leader epoch %d and metadata %q, but its log has leader epoch %d and metadata %q in the record at offset %d", o.LeaderEpoch, o.Metadata, now.LeaderEpoch, now.Metadata, now.RecordAt)
	}
	return nil
}

// onConfirmed checks G9 for offsets and assignments that a coordinator confirms to clients: they are
// committed in the log, so that no failover loses them. A deposed coordinator may still confirm what it had committed as the leader.
func (c *Checker) onConfirmed(n int, f *view.GroupWriteConfirmed) {
	p := c.named(bytes.NamedPartition{Topic: checks.GroupTopic, Partition: f.Partition})
	if p == nil {
		return
	}
	c.r.g9.Evaluated++
	if hw := p.rep(n).ledHW; hw < f.End {
		c.r.g9.Fail(-1, c.now, p.where(hw), "n%d, coordinator of %s in leader epoch %d, confirmed %s of group %q to a client, but the records end at offset %d and the high watermark is only %d",
			c.id(n), p.name, f.Epoch, checks.Words(f.What), f.Group, f.End, hw)
	}
}
