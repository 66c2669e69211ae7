package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
)

// membership is the part of a classic group's state that outlives a generation.
type membership struct {
	joinedIDs       []string      // member ids with which clients have joined, and those of loaded and static members
	joinedWithoutID bool          // a client joined with a JoinGroup version that needs no member id
	lastChange      clock.Instant // when a client last sent JoinGroup, or a member was last removed
	refusedMember   bool          // in this rebalance, which may then last until its timeout; see view.GroupFull
}

// readyGroup is a group in which all expected members have joined. Its next generation must begin
// in the same event.
type readyGroup struct {
	node  int
	group string // "": none
	at    clock.Instant
}

// onPendingMemberRemoved handles the removal of a pending member. The group may have waited only for it.
func (c *Checker) onPendingMemberRemoved(n int, f *view.GroupPendingMemberRemoved) {
	g := c.groupOn(n, f.Group)
	g.lastChange = c.now
	if f.Complete && !g.refusedMember {
		c.ready = readyGroup{n, f.Group, c.now}
	}
}

func (c *Checker) onJoinAsked(n int, f *view.GroupJoinReceived) {
	g := c.groupOn(n, f.Group)
	if g.lastChange, g.joinedWithoutID = c.now, g.joinedWithoutID || f.Old; f.ID != "" && !slices.Contains(g.joinedIDs, f.ID) {
		g.joinedIDs = append(g.joinedIDs, f.ID)
	}
}

// joined checks G8 when a generation begins. A client must have joined with the id of each member,
// otherwise partitions are assigned to a member without a client (KIP-394). And the generation must
// begin in the event in which the last expected member joined or was removed (KAFKA-7909).
func (c *Checker) joined(n int, g *groupState, f *view.GroupFormed) {
	c.r.g8.Evaluated++
	if c.ready.node == n && c.ready.group == f.Group {
		c.ready = readyGroup{}
	}
	late := f.Complete && g.lastChange != c.now && !g.refusedMember
	g.refusedMember = false
	if late {
		c.notStarted(n, f.Group, g)
		return
	}
	for i := range f.Members {
		m := &f.Members[i]
		switch {
		case slices.Contains(g.joinedIDs, m.ID):
		case f.Loaded, m.Instance != "": // clients of static members do not send a member id
			g.joinedIDs = append(g.joinedIDs, m.ID)
		case !g.joinedWithoutID:
			c.r.g8.Fail(-1, c.now, nil, "n%d has %v in generation %d of group %q, but no client has joined with this member id",
				c.id(n), checks.Member(m.ID), f.Generation, f.Group)
			return
		}
	}
}

// overdue checks G8: the next generation must begin in the event in which the group became ready. If
// the time has advanced since then, the coordinator did not start it.
func (c *Checker) overdue() {
	if w := c.ready; w.group != "" && w.at != c.now {
		c.ready = readyGroup{}
		c.notStarted(w.node, w.group, c.groupOn(w.node, w.group))
	}
}

func (c *Checker) notStarted(n int, group string, g *groupState) {
	c.failAs(subject{node: c.id(n), group: group}, c.r.g8, "n%d did not start the generation after %d of group %q, but all members had joined at %v",
		c.id(n), g.generation, group, g.lastChange)
}

// onRebalance checks G8 for the rebalance of a stable group: a member must join, or be removed, in
// the same event.
func (c *Checker) onRebalance(n int, f *view.GroupRebalanceStarted) {
	g := c.groupOn(n, f.Group)
	if g.epoch != f.LeaderEpoch || g.kip848 {
		return
	}
	c.r.g8.Evaluated++
	if g.lastChange != c.now {
		c.r.g8.Fail(-1, c.now, nil, "n%d started a rebalance of group %q after generation %d (%s), but no member joined, left or was removed",
			c.id(n), f.Group, f.Generation, f.Why)
	}
}

// onGroupAssigned checks G1 for an assignment: only members that have joined the generation get
// partitions.
func (c *Checker) onGroupAssigned(n int, f *view.GroupAssigned) {
	g := c.groupOn(n, f.Group)
	g.kip848 = g.kip848 || f.Assigns // a member with the KIP-848 protocol has joined an empty group
	known := g.epoch == f.LeaderEpoch && g.generation == f.Generation && !g.kip848
	for i := range f.Members {
		m := &f.Members[i]
		if !known {
			continue
		}
		c.r.g1.Evaluated++
		if !slices.Contains(g.members, m.ID) {
			c.r.g1.Fail(-1, c.now, nil, "n%d assigned partitions in generation %d of group %q to %v, but only the members %q have joined it", c.id(n), f.Generation, f.Group, checks.Member(m.ID), g.members)
			return
		}
	}
}

// OnLeaderSettled checks G3: a group leader stays in a generation only if that has an owner for each partition in
// the leader's metadata to which a member subscribes (ConsumerCoordinator.rejoinNeededOrPending).
func (c *Checker) OnLeaderSettled(now clock.Instant, f *history.LeaderSettled) {
	if c.now = now; c.muted {
		return
	}
	for _, p := range c.parts {
		r := p.generations[f.Group]
		if r == nil || r.Generation != f.Generation || r.Leader != f.ID || !p.isComplete() {
			continue
		}
		g3 := c.f.Rule("G3")
		g3.Evaluated++
		if at, found := unassigned(r, f); found {
			c.failAs(subject{group: f.Group}, g3, "generation %d of group %q has no owner for %s, but its leader %q has this partition in its metadata and does not join again",
				f.Generation, f.Group, partitionName(at.Topic, at.Partition), f.ID)
		}
	}
}

// unassigned returns a partition of a subscribed topic that the group leader knows and that has no owner.
func unassigned(r *bytes.GroupRecord, f *history.LeaderSettled) (at bytes.NamedPartition, found bool) {
	subscribes := func(m bytes.GroupMember) bool { return slices.Contains(m.Topics, at.Topic) }
	owns := func(m bytes.GroupMember) bool { return slices.Contains(m.Assigned, at) }
	for i, topic := range f.Topics {
		for n := range f.Partitions[i] {
			if at = (bytes.NamedPartition{Topic: topic, Partition: n}); slices.ContainsFunc(r.Members, subscribes) && !slices.ContainsFunc(r.Members, owns) {
				return at, true
			}
		}
	}
	return at, false
}
