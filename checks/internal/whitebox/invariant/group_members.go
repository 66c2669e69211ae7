package invariant

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/xslices"
)

// groupState is a group as its coordinator on one node reports it.
type groupState struct {
	node       int
	id         string
	epoch      int32 // leader epoch of the coordinator's partition
	generation int32
	members    []string
	joining    []string // new members that wait for the next generation; Kafka accepts their commits
	kip848     bool     // consumer group (KIP-848): each member has its own epoch
	membership

	since clock.Instant // when the coordinator loaded the group
	// loaded are its members at that time, with the shortest session timeout that each one has had since; 0 if it is unknown.
	loaded map[string]clock.Duration
}

func (c *Checker) groupOn(n int, id string) *groupState {
	return xslices.FindOrAdd(&c.groups, groupState{node: n, id: id, epoch: -1}, func(g *groupState) bool { return g.node == n && g.id == id })
}

// noteSession notes a session timeout of a member that the coordinator has loaded.
func (g *groupState) noteSession(id string, session clock.Duration) {
	if was, loaded := g.loaded[id]; loaded && session > 0 {
		g.loaded[id] = min(cmp.Or(was, session), session)
	}
}

// onFormed stores a new generation, and checks G8 if the group is a classic one.
func (c *Checker) onFormed(n int, f *view.GroupFormed) {
	g := c.groupOn(n, f.Group)
	assigned := g.kip848
	*g = groupState{node: n, id: f.Group, epoch: f.LeaderEpoch, generation: f.Generation, kip848: f.Assigns, membership: g.membership}
	if f.Loaded && !f.Assigns {
		c.onPhase(n, &view.GroupPhaseChanged{Group: f.Group, Phase: phaseStable, TimeoutMs: -1})
	}
	if !f.Assigns {
		c.joined(n, g, f)
	}
	g.members = xslices.Map(f.Members, func(m view.GroupMember) string { return m.ID })
	if f.Loaded && (f.Assigns || !assigned) { // otherwise the group was converted from a consumer group, and later facts may still refer to that
		g.since, g.loaded = c.now, map[string]clock.Duration{}
		for _, id := range g.members {
			g.loaded[id] = c.sessionOf(n, f.Group, id)
		}
	}
}

// onMemberRemoved checks the part of G9 about time: after a failover, the new coordinator waits for each
// member for a full session timeout. So the members of a stable group stay when its coordinator
// moves.
func (c *Checker) onMemberRemoved(n int, f *view.GroupMemberRemoved) {
	g := c.groupOn(n, f.Group)
	g.lastChange, c.member(f.Group, f.ID).removed = c.now, c.now
	g.noteSession(f.ID, c.sessionOf(n, f.Group, f.ID)) // the loaded records may not have been committed at first
	if session := g.loaded[f.ID]; f.Why == "expired" && session > 0 {
		c.r.g9.Evaluated++
		if g.epoch == f.LeaderEpoch && c.now < g.since.Add(session) {
			c.r.g9.Fail(-1, c.now, []string{f.Group}, "n%d removed member %q from group %q only %v after it had loaded the group, but the session timeout of the member is %v",
				c.id(n), f.ID, f.Group, c.now.Sub(g.since), session)
		}
	}
	g.members = slices.DeleteFunc(g.members, func(id string) bool { return id == f.ID })
	g.joining = slices.DeleteFunc(g.joining, func(id string) bool { return id == f.ID })
	if f.By != "" {
		g.members = append(g.members, f.By)
	}
}

// onOffsets checks G5: only members of the current generation may commit offsets, also in a
// transaction.
func (c *Checker) onOffsets(n int, f *view.GroupOffsetsCommitted) {
	if f.Generation < 0 {
		return // a client that is not a member may commit offsets of an empty group
	}
	if p := c.consumerGroupLog(f.Group); p != nil {
		c.onMemberOffsets(n, p, f)
	} else {
		c.onClassicOffsets(n, f)
	}
}

func (c *Checker) onClassicOffsets(n int, f *view.GroupOffsetsCommitted) {
	g := c.groupOn(n, f.Group)
	if g.epoch != f.LeaderEpoch || g.kip848 {
		return
	}
	c.r.g5.Evaluated++
	if f.Generation != g.generation || !slices.Contains(g.members, f.Member) && !slices.Contains(g.joining, f.Member) {
		o := &f.Offsets[0]
		c.r.g5.Fail(-1, c.now, []string{f.Group}, "n%d accepted a commit from member %q of generation %d, with offset %d of %s-%d, for group %q, but the current generation %d has the members %q",
			c.id(n), f.Member, f.Generation, o.Offset, o.Topic, o.Partition, f.Group, g.generation, g.members)
	}
}
