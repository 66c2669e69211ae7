package group

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/view"
)

// Reasons why a member left its group, see view.GroupMemberRemoved.
const (
	goneLeft     = "left"
	goneExpired  = "expired"
	goneLate     = "late"
	goneReplaced = "replaced"
)

// Reasons why offsets are deleted, see view.GroupOffsetsRemoved.
const (
	removedByRequest = "request"
	removedWithTopic = "deletion"
	removedByAge     = "expiry"
)

func (c *Coordinator) viewTP(topic string, partition int32) view.TP {
	t, _ := c.env.Topic(topic)
	return view.TP{Topic: topic, ID: t.ID, Partition: partition}
}

// viewMembers returns the members of a classic group for checkers.
func (c *Coordinator) viewMembers(g *classicGroup, assigned bool) []view.GroupMember {
	list := make([]view.GroupMember, 0, len(g.members))
	for _, m := range g.members {
		to := view.GroupMember{ID: m.id, Instance: instanceOf(m)}
		if assigned && g.protocolType == consumerType {
			to.Assigned = c.decodeAssignment(m.assignment)
		}
		list = append(list, to)
	}
	return list
}

// decodeAssignment parses the assignment that the group leader gave to a consumer.
func (c *Coordinator) decodeAssignment(b []byte) []view.TP {
	a := kmsg.NewConsumerMemberAssignment()
	if a.ReadFrom(b) != nil {
		return nil
	}
	var list []view.TP
	for _, t := range a.Topics {
		for _, p := range t.Partitions {
			list = append(list, c.viewTP(t.Topic, p))
		}
	}
	return list
}

func instanceOf(m *classicMember) string { return orEmpty(m.instance) }

func (c *Coordinator) emitJoinReceived(id string, j *joinRequest) {
	if c.env.Observed() {
		c.env.Emit(view.GroupJoinReceived{Group: id, LeaderEpoch: c.epoch, ID: j.id, Old: j.version < 4})
	}
}

func (c *Coordinator) emitFull(g *classicGroup, refused string) {
	if c.env.Observed() && (g.byID[refused] != nil || g.pendingMembers[refused] != nil) {
		c.env.Emit(view.GroupFull{Group: g.id})
	}
}

func (c *Coordinator) emitRebalanceStarted(g *classicGroup, why string) {
	if c.env.Observed() {
		c.env.Emit(view.GroupRebalanceStarted{Group: g.id, LeaderEpoch: c.epoch, Generation: g.generation, Why: why})
	}
}

// emitPhase emits a fact: a classic group begins a phase, or another wait in it.
func (c *Coordinator) emitPhase(g *classicGroup) {
	if c.env.Observed() {
		c.env.Emit(view.GroupPhaseChanged{Group: g.id, Phase: g.phase.String()})
	}
}

func (c *Coordinator) emitSeen(group, member string) {
	if c.env.Observed() && member != "" {
		c.env.Emit(view.GroupMemberSeen{Group: group, ID: member})
	}
}

func (c *Coordinator) emitFormed(g *classicGroup, complete bool) {
	if c.env.Observed() {
		loaded := g.phase == stable
		c.env.Emit(view.GroupFormed{Group: g.id, LeaderEpoch: c.epoch, Generation: g.generation, Loaded: loaded, Complete: complete, Members: c.viewMembers(g, loaded)})
	}
}

func (c *Coordinator) emitPendingMemberRemoved(g *classicGroup) {
	if c.env.Observed() {
		c.env.Emit(view.GroupPendingMemberRemoved{Group: g.id, Complete: g.phase == preparing && !g.inInitialDelay && len(g.members) > 0 && g.hasAllMembersJoined()})
	}
}

func (c *Coordinator) emitAssigned(g *classicGroup) {
	if c.env.Observed() {
		c.env.Emit(view.GroupAssigned{Group: g.id, LeaderEpoch: c.epoch, Generation: g.generation, Members: c.viewMembers(g, true)})
	}
}

func (c *Coordinator) emitMemberRemoved(g *classicGroup, m *classicMember, why string) {
	if c.env.Observed() {
		c.env.Emit(view.GroupMemberRemoved{Group: g.id, LeaderEpoch: c.epoch, Generation: g.generation, ID: m.id, Instance: instanceOf(m), Why: why})
	}
}

func (c *Coordinator) emitMemberReplaced(g *classicGroup, old, m *classicMember) {
	if c.env.Observed() {
		c.env.Emit(view.GroupMemberRemoved{Group: g.id, LeaderEpoch: c.epoch, Generation: g.generation, ID: old.id, Instance: instanceOf(old), Why: goneReplaced, By: m.id})
	}
}

func (c *Coordinator) emitOffsetsCommitted(id string, by committer, commits []partitionCommit) {
	if !c.env.Observed() || len(commits) == 0 {
		return
	}
	f := view.GroupOffsetsCommitted{Group: id, LeaderEpoch: c.epoch, Generation: by.generation, Member: by.member, Transactional: by.transactional}
	for _, pc := range commits {
		f.Offsets = append(f.Offsets, view.GroupOffset{TP: view.TP{Topic: pc.topic.Name, ID: pc.topic.ID, Partition: pc.partition}, Offset: pc.offset.position})
	}
	c.env.Emit(f)
}

// emitWriteConfirmed emits a fact: clients now get a response that depends on the records below
// an offset of the log.
func (c *Coordinator) emitWriteConfirmed(id, what string, end int64) {
	if c.env.Observed() {
		c.env.Emit(view.GroupWriteConfirmed{Group: id, What: what, Partition: c.log.Partition(), Epoch: c.epoch, End: end})
	}
}

// emitSynced emits a fact: a member of a classic group gets its assignment.
func (c *Coordinator) emitSynced(g *classicGroup, m *classicMember) {
	if !c.env.Observed() || g.protocolType != consumerType {
		return
	}
	c.env.Emit(view.GroupMemberConfirmed{
		Group: g.id, Partition: c.log.Partition(), Epoch: c.epoch, End: c.end, Generation: g.generation,
		Member: view.GroupMember{ID: m.id, Instance: instanceOf(m), Assigned: c.decodeAssignment(m.assignment)},
	})
}

// emitMemberConfirmed emits a fact: a member of a consumer group (KIP-848) gets its member epoch and
// its assignment, which are in the log below end.
func (c *Coordinator) emitMemberConfirmed(id string, m *consumerMember, end int64, handled clock.Instant, listed bool) {
	if !c.env.Observed() {
		return
	}
	c.emitWriteConfirmed(id, "the state of a member", end)
	c.env.Emit(view.GroupMemberConfirmed{
		Group: id, Partition: c.log.Partition(), Epoch: c.epoch, End: end, Generation: m.epoch, Assigns: true, Handled: int64(handled), Listed: listed,
		Member: view.GroupMember{ID: m.id, Instance: orEmpty(m.instance), Assigned: c.viewPartitions(sortedPartitions(m.assigned))},
	})
}

// emitOffsetsFetched emits a fact with the offsets in the response to an OffsetFetch. named means that the
// request named the topics; otherwise it requested all offsets of the group.
func (c *Coordinator) emitOffsetsFetched(id string, topics []kmsg.OffsetFetchResponseGroupTopic, end int64, named, stable bool) {
	if !c.env.Observed() {
		return
	}
	f := view.GroupOffsetsFetched{Group: id, Partition: c.log.Partition(), Epoch: c.epoch, End: end, Stable: stable}
	for i := range topics {
		var requested view.TopicID
		if named {
			requested = topics[i].TopicID
		}
		for _, p := range topics[i].Partitions {
			if unstable := p.ErrorCode == kerr.UnstableOffsetCommit.Code; unstable || p.ErrorCode == 0 {
				f.Offsets = append(f.Offsets, view.FetchedOffset{Topic: topics[i].Topic, ID: requested, Partition: p.Partition, Offset: p.Offset, LeaderEpoch: p.LeaderEpoch, Metadata: orEmpty(p.Metadata), Unstable: unstable})
			}
		}
	}
	c.env.Emit(f)
}

func (c *Coordinator) emitOffsetsRemoved(id, why string, end int64, partitions []topicPartition) {
	if !c.env.Observed() || len(partitions) == 0 {
		return
	}
	f := view.GroupOffsetsRemoved{Group: id, Partition: c.log.Partition(), LeaderEpoch: c.epoch, End: end, NowMs: c.env.WallMs(), Why: why}
	for _, p := range partitions {
		f.Partitions = append(f.Partitions, c.viewTP(p.topic, p.partition))
	}
	c.env.Emit(f)
}

// viewPartitions converts partitions with topic ids into those with topic names, for checkers.
func (c *Coordinator) viewPartitions(parts []assign.Partition) []view.TP {
	list := make([]view.TP, len(parts))
	for i, p := range parts {
		t, _ := c.env.TopicByID(p.Topic)
		list[i] = view.TP{Topic: t.Name, ID: p.Topic, Partition: p.Index}
	}
	return list
}

// orEmpty returns a string, or "" without one.
func orEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// draftFacts prepares the facts of a draft. The caller emits them when the draft is committed.
func (c *Coordinator) draftFacts(d *draft) (emit func()) {
	if !c.env.Observed() || d.g == d.before {
		return func() {}
	}
	var facts []engine.Fact
	g, was := d.g, d.before
	for _, id := range was.memberIDs() {
		if m := was.members[id]; g.members[id] == nil {
			gone := view.GroupMemberRemoved{Group: g.id, LeaderEpoch: c.epoch, Generation: m.epoch, ID: id, Instance: orEmpty(m.instance), Why: d.why}
			if by := g.statics[gone.Instance]; by != "" {
				gone.Why, gone.By = goneReplaced, by
			}
			facts = append(facts, gone)
		}
	}
	if g.targetEpoch != was.targetEpoch && !g.empty() {
		f := view.GroupAssigned{Group: g.id, LeaderEpoch: c.epoch, Generation: g.targetEpoch, Assigns: true}
		for _, id := range g.memberIDs() {
			f.Members = append(f.Members, view.GroupMember{ID: id, Instance: orEmpty(g.members[id].instance), Assigned: c.viewPartitions(g.target[id])})
		}
		facts = append(facts, f)
	}
	for _, id := range g.memberIDs() {
		if m := g.members[id]; m != was.members[id] {
			facts = append(facts, view.GroupMemberChanged{
				Group: g.id, LeaderEpoch: c.epoch, MemberEpoch: m.epoch, ID: id, Instance: orEmpty(m.instance),
				Assigned: c.viewPartitions(sortedPartitions(m.assigned)), Revoking: c.viewPartitions(sortedPartitions(m.revoking)),
			})
		}
	}
	return func() {
		for _, f := range facts {
			c.env.Emit(f)
		}
	}
}

// removedMemberFacts prepares the facts about members that are removed when a consumer group
// (KIP-848) becomes a classic group.
func (c *Coordinator) removedMemberFacts(d *draft, ids []string) (facts []engine.Fact) {
	if !c.env.Observed() {
		return nil
	}
	for _, id := range ids {
		m := d.before.members[id]
		facts = append(facts, view.GroupMemberRemoved{Group: d.before.id, LeaderEpoch: c.epoch, Generation: m.epoch, ID: id, Instance: orEmpty(m.instance), Why: d.why})
	}
	return facts
}

func (c *Coordinator) emitConsumerGroupLoaded(g *consumerGroup) {
	if !c.env.Observed() {
		return
	}
	f := view.GroupFormed{Group: g.id, LeaderEpoch: c.epoch, Generation: g.targetEpoch, Loaded: true, Assigns: true}
	for _, id := range g.memberIDs() {
		m := g.members[id]
		f.Members = append(f.Members, view.GroupMember{ID: id, Instance: orEmpty(m.instance), Assigned: c.viewPartitions(sortedPartitions(m.assigned))})
	}
	c.env.Emit(f)
}

// writesPerState is the number of committed writes between two facts with all offsets.
const writesPerState = 64

// countWrite counts a committed write, and emits all offsets after writesPerState of them.
func (c *Coordinator) countWrite() {
	if c.writesSinceState++; c.writesSinceState >= writesPerState {
		c.emitState(false)
	}
}

// emitState emits a fact with the committed offsets and, after loading, with the state of all
// groups.
func (c *Coordinator) emitState(loaded bool) {
	c.writesSinceState = 0
	if !c.env.Observed() {
		return
	}
	f := view.GroupCoordinatorState{Partition: c.log.Partition(), Epoch: c.epoch, End: c.end, Loaded: loaded}
	for _, id := range c.groupIDs() {
		if loaded {
			f.Groups = append(f.Groups, c.groups[id].loadedView(c))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c.offsets.byGroup)) {
		offsets := c.offsets.byGroup[id]
		for _, p := range offsets.partitions() {
			if o := offsets[p].committed; o != nil {
				f.Offsets = append(f.Offsets, view.CommittedOffset{Group: id, Topic: p.topic, Partition: p.partition, Offset: o.position, LeaderEpoch: o.leaderEpoch, Metadata: o.metadata, CommitMs: o.commitMs, ExpireMs: o.expireMs})
			}
		}
	}
	c.env.Emit(f)
}

func (g *classicGroup) loadedView(c *Coordinator) view.GroupState {
	to := view.GroupState{ID: g.id, Generation: g.generation, Leader: g.leader, Details: &view.GroupDetails{ProtocolType: g.protocolType, StateMs: g.phaseStartMs}}
	for _, m := range g.members {
		to.Members = append(to.Members, m.id)
		to.Details.Members = append(to.Details.Members, view.MemberDetails{
			Instance: orEmpty(m.instance), SessionMs: int32(m.sessionTimeout.Ms()), RebalanceMs: int32(m.rebalanceTimeout.Ms()), Assigned: len(c.decodeAssignment(m.assignment)),
		})
	}
	return to
}

func (g *roster[M, T]) loadedView(*Coordinator) view.GroupState {
	to := view.GroupState{ID: g.id, Generation: g.epoch, Members: g.memberIDs(), Epochs: []int32{}}
	for _, id := range to.Members {
		to.Epochs = append(to.Epochs, g.member(id).epoch)
	}
	return to
}

func (g *consumerGroup) loadedView(c *Coordinator) view.GroupState {
	to := g.roster.loadedView(c)
	to.Details = &view.GroupDetails{}
	for _, id := range to.Members {
		m := g.members[id]
		d := view.MemberDetails{
			Instance: orEmpty(m.instance), RebalanceMs: m.rebalanceTimeoutMs, Topics: len(m.topicNames), PreviousEpoch: m.previousEpoch, Assigned: len(m.assigned), Revoking: len(m.revoking),
		}
		if m.classic != nil {
			d.SessionMs = m.classic.sessionTimeoutMs
		}
		to.Details.Members = append(to.Details.Members, d)
	}
	return to
}

// emitTarget reports a new target assignment. offered returns the partitions of a topic that can be assigned.
func (c *Coordinator) emitTarget(f view.GroupTargetAssigned, members []assign.Member, target map[string][]assign.Partition, offered func(string) []assign.Partition) {
	if !c.env.Observed() {
		return
	}
	named := func(parts []assign.Partition) (list []view.TP) {
		for _, p := range parts {
			t, _ := c.env.TopicByID(p.Topic)
			list = append(list, view.TP{Topic: t.Name, ID: p.Topic, Partition: p.Index})
		}
		return list
	}
	for _, m := range members {
		to := view.AssignedMember{ID: m.ID, ByPattern: len(m.Matching) > 0, Before: named(m.Assigned), After: named(target[m.ID])}
		to.Topics = slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.Names, m.Matching))))
		for _, topic := range to.Topics {
			to.Offered = append(to.Offered, named(offered(topic))...)
		}
		f.Members = append(f.Members, to)
	}
	c.env.Emit(f)
}

func (c *Coordinator) allPartitions(topic string) (list []assign.Partition) {
	t, _ := c.env.Topic(topic)
	for i := range t.Partitions {
		list = append(list, assign.Partition{Topic: t.ID, Index: i})
	}
	return list
}
