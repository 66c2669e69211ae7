package invariant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	"trial/internal/kafka/javahash"
)

// offsetKey identifies the committed offset of a group for a partition.
type offsetKey struct {
	group string
	at    bytes.NamedPartition
}

func (k offsetKey) compare(o offsetKey) int {
	return cmp.Or(cmp.Compare(k.group, o.group), cmp.Compare(k.at.Topic, o.at.Topic), cmp.Compare(k.at.Partition, o.at.Partition))
}

// groupsOf is the state that results from all records in a partition of __consumer_offsets. The
// coordinator must have the same state.
type groupsOf struct {
	offsets        map[offsetKey]*bytes.GroupRecord
	pending        map[int64]map[offsetKey]*bytes.GroupRecord // offsets of open transactions, by producer id
	groups         map[string]*bytes.GroupRecord              // classic groups
	consumerGroups consumerGroups                             // consumer groups (KIP-848)
	lossy          bool                                       // an era of the log has ended
	// missed means that the log may lack the tombstone between two groups with the same id and different types. The later group
	// then replaces the earlier one.
	missed bool
	// orphans are the members of deleted groups whose own tombstones the log has missed, with their current assignments. They
	// come back when the cleaner removes the tombstone of the group.
	orphans map[string]memberRecords

	lacks func(o *knownBatch, offset int64) bool // reports whether the replica has the batch without the record at this offset
}

// cleaned reports whether compaction may have removed a committed offset, because a transaction had
// committed a later one. If an allowed loss then removes the marker of this transaction, the later
// offset is pending again.
func (g *groupsOf) cleaned(k offsetKey) bool {
	for _, open := range g.pending { // unordered: whether there is any
		if r := open[k]; g.lossy && r != nil && r.RecordAt > g.offsets[k].RecordAt {
			return true
		}
	}
	return false
}

func newGroupsOf() groupsOf {
	return groupsOf{
		offsets: map[offsetKey]*bytes.GroupRecord{}, pending: map[int64]map[offsetKey]*bytes.GroupRecord{},
		groups: map[string]*bytes.GroupRecord{}, consumerGroups: consumerGroups{}, orphans: map[string]memberRecords{},
		lacks: func(*knownBatch, int64) bool { return false },
	}
}

// apply applies one batch (OffsetMetadataManager.replay and replayEndTransactionMarker).
func (g *groupsOf) apply(o *knownBatch) {
	id := o.producer.ID
	if m := o.content.end; m != nil {
		for k, r := range g.pending[id] { // unordered: each key is independent
			if now := g.offsets[k]; m.Commit && (now == nil || r.RecordAt > now.RecordAt) {
				g.offsets[k] = r
			}
		}
		delete(g.pending, id)
	}
	// The conversion of a group writes records of both lists into one batch, and their order matters.
	assign, groups := o.content.assign, o.content.groups
	for len(assign)+len(groups) > 0 {
		if len(groups) == 0 || len(assign) > 0 && assign[0].RecordAt < groups[0].RecordAt {
			if !g.lacks(o, assign[0].RecordAt) {
				g.applyConsumerGroup(&assign[0])
			}
			assign = assign[1:]
			continue
		}
		if !g.lacks(o, groups[0].RecordAt) {
			g.applyGroupRecord(o, &groups[0])
		}
		groups = groups[1:]
	}
}

// applyGroupRecord applies a committed offset, or a record of a classic group. The latter replaces or deletes a group of
// any type (GroupMetadataManager.replay).
func (g *groupsOf) applyGroupRecord(o *knownBatch, r *bytes.GroupRecord) {
	if g.missed && !r.IsOffset {
		g.orphanMembers(r.Group)
	}
	id, k := o.producer.ID, offsetKey{r.Group, r.At}
	switch {
	case !r.IsOffset && r.Removed:
		delete(g.groups, r.Group)
	case !r.IsOffset:
		g.groups[r.Group] = r
	case r.Removed:
		delete(g.offsets, k)
		for _, open := range g.pending { // unordered: all of them
			delete(open, k)
		}
	case o.producer.Transactional:
		if g.pending[id] == nil {
			g.pending[id] = map[offsetKey]*bytes.GroupRecord{}
		}
		g.pending[id][k] = r
	default:
		g.offsets[k] = r
	}
}

// applyConsumerGroup applies a record of a consumer group, in a log that may have missed tombstones.
func (g *groupsOf) applyConsumerGroup(r *bytes.ConsumerGroupRecord) {
	switch e := g.consumerGroups[r.Group]; {
	case !g.missed:
	case e == nil || e.typ != r.Type:
		if r.Removed {
			return
		}
		delete(g.groups, r.Group)
		delete(g.consumerGroups, r.Group)
	case r.Kind == bytes.GroupEpochRecord && r.Removed:
		g.orphanMembers(r.Group)
	}
	g.consumerGroups.apply(r)
}

// orphanMembers deletes a consumer group, if it exists, and keeps its remaining members as orphans.
func (g *groupsOf) orphanMembers(group string) {
	e := g.consumerGroups[group]
	delete(g.consumerGroups, group)
	if e == nil || len(e.members) == 0 {
		return
	}
	if g.orphans[group] == nil {
		g.orphans[group] = memberRecords{}
	}
	for id := range e.members { // unordered: each key is independent
		g.orphans[group][id] = e.current[id]
	}
}

// deletedGroups returns the groups for which a batch has a tombstone.
func (s *content) deletedGroups() (ids []string) {
	for i := range s.groups {
		if r := &s.groups[i]; !r.IsOffset && r.Removed {
			ids = append(ids, r.Group)
		}
	}
	for i := range s.assign {
		if r := &s.assign[i]; r.Kind == bytes.GroupEpochRecord && r.Removed {
			ids = append(ids, r.Group)
		}
	}
	return ids
}

// firstOffsetOf returns the oldest offset of a group, committed or in an open transaction; nil if there is none.
func (g *groupsOf) firstOffsetOf(group string) (first *bytes.GroupRecord) {
	search := func(offsets map[offsetKey]*bytes.GroupRecord) {
		for k, r := range offsets { // unordered: the oldest one is returned
			if k.group == group && (first == nil || r.RecordAt < first.RecordAt) {
				first = r
			}
		}
	}
	search(g.offsets)
	for _, open := range g.pending { // unordered: the oldest one is returned
		search(open)
	}
	return first
}

// onGroups checks G9: a group coordinator has the state that results from all records in its
// partition's log. So a failover loses neither an offset nor a generation.
func (c *Checker) onGroups(n int, f *view.GroupCoordinatorState) {
	p := c.coordinatedBy(n, checks.GroupTopic, f.Partition, f.Epoch)
	if p == nil || p.rep(n).end < f.End {
		return
	}
	end := f.End
	if f.Loaded { // the coordinator writes nothing before it has loaded the whole log
		end = p.rep(n).end
		c.noteCorruptLoad(n, p, f.Epoch, end)
	}
	want, known := c.replayGroups(p, n, end)
	if !known {
		return
	}
	// The comparisons delete what they find.
	want.offsets, want.groups, want.consumerGroups = maps.Clone(want.offsets), maps.Clone(want.groups), maps.Clone(want.consumerGroups)
	c.r.g9.Evaluated++
	fail := func(group string, why *checks.Sentence) {
		c.subject.group = group
		c.r.g9.Fail(-1, c.now, p.where(f.End), "n%d, coordinator of %s in leader epoch %d, %s", c.id(n), p.name, f.Epoch, why)
	}
	c.noteCoordinator(n, p, f.Epoch)
	c.checkForgotten(n, p, f.Epoch, &want)
	if group, value, why := offsetsDiffer(&want, f.Offsets); why != nil {
		c.subject.value = value
		fail(group, why)
		return
	}
	if f.Loaded {
		if group, why := groupsDiffer(&want, f.Groups); why != nil {
			fail(group, why)
		}
	}
}

// offsetsDiffer returns the first difference between the offsets of a coordinator and its log, with its group.
func offsetsDiffer(want *groupsOf, got []view.CommittedOffset) (group string, v checks.Value, why *checks.Sentence) {
	for i := range got {
		o := &got[i]
		k := offsetKey{o.Group, bytes.NamedPartition{Topic: o.Topic, Partition: o.Partition}}
		switch r := want.offsets[k]; {
		case r == nil:
			return o.Group, checks.Value{Name: "committed offset", Of: partitionName(o.Topic, o.Partition), Had: o.Offset, Want: -1, Record: -1},
				checks.Say("has the committed offset %d of %s-%d for group %q, but its log has none", o.Offset, o.Topic, o.Partition, o.Group)
		case r.Offset != o.Offset || r.LeaderEpoch != o.LeaderEpoch:
			return o.Group, checks.Value{Name: "committed offset", Of: partitionName(o.Topic, o.Partition), Had: o.Offset, Want: r.Offset, Record: r.RecordAt}, checks.Say("has the committed offset %d (leader epoch %d) of %s-%d for group %q, but its log has %d (leader epoch %d) in the record at offset %d",
				o.Offset, o.LeaderEpoch, o.Topic, o.Partition, o.Group, r.Offset, r.LeaderEpoch, r.RecordAt)
		case r.Metadata != o.Metadata || r.CommitMs != o.CommitMs:
			return o.Group, checks.Value{Name: "commit time", Of: partitionName(o.Topic, o.Partition), Had: o.CommitMs, Want: r.CommitMs, Record: r.RecordAt},
				checks.Say("has a committed offset of %s-%d for group %q from %d ms with the metadata %q, but its log has %d ms and %q in the record at offset %d",
					o.Topic, o.Partition, o.Group, o.CommitMs, o.Metadata, r.CommitMs, r.Metadata, r.RecordAt)
		case r.ExpireMs != o.ExpireMs:
			return o.Group, checks.Value{Name: "expiration time", Of: partitionName(o.Topic, o.Partition), Had: o.ExpireMs, Want: r.ExpireMs, Record: r.RecordAt},
				checks.Say("has a committed offset of %s-%d for group %q that expires at %d ms, but its log has %d ms", o.Topic, o.Partition, o.Group, o.ExpireMs, r.ExpireMs)
		}
		delete(want.offsets, k)
	}
	var left []offsetKey
	for k := range want.offsets { // unordered: sorted below
		if !want.cleaned(k) {
			left = append(left, k)
		}
	}
	if len(left) == 0 {
		return "", v, nil
	}
	slices.SortStableFunc(left, offsetKey.compare)
	r := want.offsets[left[0]]
	return r.Group, checks.Value{Name: "committed offset", Of: partitionName(r.At.Topic, r.At.Partition), Had: -1, Want: r.Offset, Record: r.RecordAt},
		checks.Say("does not have the committed offset %d of %s-%d for group %q, which is in its log at offset %d", r.Offset, r.At.Topic, r.At.Partition, r.Group, r.RecordAt)
}

func partitionName(topic string, partition int32) string {
	return topic + "-" + strconv.Itoa(int(partition))
}

// groupsDiffer returns the first difference between the groups that a coordinator has loaded and
// its log, with its group.
func groupsDiffer(want *groupsOf, got []view.GroupState) (group string, why *checks.Sentence) {
	for i := range got {
		g := &got[i]
		if g.Epochs != nil {
			if why := epochsDiffer(want.consumerGroups[g.ID], want.orphans[g.ID], g); why != nil {
				return g.ID, why
			}
			delete(want.consumerGroups, g.ID)
			continue
		}
		r := want.groups[g.ID]
		if r == nil {
			if g.Generation > 0 || len(g.Members) > 0 { // else it has nothing but offsets
				return g.ID, checks.Say("has loaded generation %d of group %q, but its log does not have the group", g.Generation, g.ID)
			}
			continue
		}
		ids := loadedOrder(r)
		if g.Generation != r.Generation || g.Leader != r.Leader || !slices.Equal(g.Members, ids) {
			return g.ID, checks.Say("has loaded group %q with generation %d, leader %q and members %q, but its log has generation %d, leader %q and members %q at offset %d",
				g.ID, g.Generation, g.Leader, g.Members, r.Generation, r.Leader, ids, r.RecordAt)
		}
		if why := classicDetailsDiffer(r, g); why != nil {
			return g.ID, why
		}
		delete(want.groups, g.ID)
	}
	for _, id := range slices.Sorted(maps.Keys(want.groups)) {
		return id, checks.Say("does not have group %q, whose generation %d is in its log at offset %d", id, want.groups[id].Generation, want.groups[id].RecordAt)
	}
	for _, id := range slices.Sorted(maps.Keys(want.consumerGroups)) {
		return id, checks.Say("does not have group %q, whose epoch %d is in its log", id, want.consumerGroups[id].groupEpoch())
	}
	return "", nil
}

// loadedOrder returns the members in the order in which a coordinator has them after it has loaded
// the record of a generation. It puts them into a new java.util.HashMap, in the order of the record
// (GroupMetadataManager.replay, ClassicGroup.members). The record may have another order: the table
// of the coordinator that wrote it never shrinks, so it is larger if the group once had more members.
func loadedOrder(r *bytes.GroupRecord) []string {
	table := javahash.NewMap[string, struct{}](javahash.String)
	for i := range r.Members {
		table.Put(r.Members[i].ID, struct{}{})
	}
	return table.Keys()
}

// epochsDiffer compares a loaded consumer group with its records. It may have any of its orphans in addition.
func epochsDiffer(want *consumerGroup, orphans memberRecords, got *view.GroupState) *checks.Sentence {
	if want == nil && orphans == nil {
		return checks.Say("has loaded epoch %d of group %q, but its log does not have the group", got.Generation, got.ID)
	}
	want = cmp.Or(want, &consumerGroup{})
	loaded, stored := map[string]int32{}, maps.Clone(want.members)
	for i, id := range got.Members {
		if _, orphan := orphans[id]; orphan && want.current[id] == nil {
			delete(stored, id)
		} else {
			loaded[id] = got.Epochs[i]
		}
	}
	if want.groupEpoch() == got.Generation && maps.Equal(loaded, stored) {
		return consumerDetailsDiffer(want, got)
	}
	return checks.Say("has loaded group %q with epoch %d and members %q in epochs %s, but its log has epoch %d and members in epochs %v",
		got.ID, got.Generation, got.Members, fmt.Sprint(got.Epochs), want.groupEpoch(), want.members)
}

// onGeneration checks G1 for a committed generation of a classic group: a partition has one owner,
// a group.instance.id has one member, and generations do not go back, except after an allowed loss.
func (c *Checker) onGeneration(p *partition, r *bytes.GroupRecord) {
	was := int32(0)
	if last := p.generations[r.Group]; last != nil {
		was = last.Generation
	}
	if p.generations[r.Group] = r; r.Removed {
		delete(p.generations, r.Group)
		return
	}
	c.r.g1.Evaluated++
	c.subject.group = r.Group
	if r.Generation < was && p.isComplete() {
		c.r.g1.Fail(-1, c.now, p.where(r.RecordAt), "the generation of group %q decreased from %d to %d", r.Group, was, r.Generation)
	}
	if p.replicaLogs() == checks.Untrusted {
		return // after a missed tombstone, a downgrade to the classic protocol can convert a member that has left
	}
	owner, static := map[bytes.NamedPartition]string{}, map[string]string{}
	for _, m := range r.Members {
		if twin, taken := static[m.Instance]; taken && m.Instance != "" {
			c.r.g1.Fail(-1, c.now, p.where(r.RecordAt), "generation %d of group %q has two members, %q and %q, with the group.instance.id %q", r.Generation, r.Group, twin, m.ID, m.Instance)
			return
		}
		static[m.Instance] = m.ID
		for _, at := range m.Assigned {
			if other, taken := owner[at]; taken {
				c.r.g1.Fail(-1, c.now, p.where(r.RecordAt), "generation %d of group %q assigns %s-%d to two members, %q and %q", r.Generation, r.Group, at.Topic, at.Partition, other, m.ID)
				return
			}
			owner[at] = m.ID
		}
	}
}
