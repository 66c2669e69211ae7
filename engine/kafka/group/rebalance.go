package group

import (
	"fmt"
	"slices"

	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/timers"
	"trial/internal/kafka/javahash"
	"trial/internal/must"
)

// newClassicGroup returns an empty classic group.
func (c *Coordinator) newClassicGroup(id string) *classicGroup {
	g := &classicGroup{id: id, phaseStartMs: c.env.WallMs(), byID: map[string]*classicMember{}, table: javahash.NewMap[string, *classicMember](javahash.String), statics: map[string]*classicMember{}, pendingMembers: map[string]*pendingMember{}}
	g.joinTimer.Class, g.joinTimer.Fire = timers.GroupRebalance, func() { c.onJoinTimeout(g) }
	g.syncTimer.Class, g.syncTimer.Fire = timers.GroupRebalance, func() { c.onSyncTimeout(g) }
	return g
}

// rebalance starts a rebalance. If one is in progress, it only checks whether that can
// complete.
func (c *Coordinator) rebalance(g *classicGroup, why string) {
	if g.phase != preparing {
		c.prepareRebalance(g, why)
		return
	}
	c.maybeCompleteJoin(g)
}

// prepareRebalance starts the preparing phase (GroupMetadataManager.prepareRebalance).
func (c *Coordinator) prepareRebalance(g *classicGroup, why string) {
	c.env.Logf(engine.Info, "preparing to rebalance group %s in state %v with old generation %d (reason: %s)", g.id, g.phase, g.generation, why)
	if g.phase == completing {
		c.resetAssignments(g, rebalanceInProgress)
	}
	c.env.StopTimer(&g.syncTimer)
	for _, m := range g.members {
		m.pendingSync = false
	}
	if g.phase == stable {
		c.emitRebalanceStarted(g, why)
	}
	first := g.phase == empty
	c.transitionTo(g, preparing)
	if first {
		// The first members of a group often start at the same time. Wait for them, to avoid a
		// rebalance for each one (KIP-134).
		wait := c.env.Settings().InitialRebalanceDelay
		g.inInitialDelay, g.newMemberAdded, g.delay, g.delayLeft = true, false, wait, max(g.rebalanceTimeout()-wait, 0)
		c.env.SetTimer(&g.joinTimer, c.env.Now().Add(wait))
		return
	}
	if g.hasAllMembersJoined() {
		c.completeJoin(g)
		return
	}
	c.env.SetTimer(&g.joinTimer, c.env.Now().Add(g.rebalanceTimeout()))
}

// onJoinTimeout ends the time for members to join.
func (c *Coordinator) onJoinTimeout(g *classicGroup) {
	if !g.inInitialDelay || !g.newMemberAdded || g.delayLeft == 0 {
		c.completeJoin(g)
		return
	}
	g.newMemberAdded = false
	g.delay, g.delayLeft = min(c.env.Settings().InitialRebalanceDelay, g.delayLeft), max(g.delayLeft-g.delay, 0)
	c.emitPhase(g)
	c.env.SetTimer(&g.joinTimer, c.env.Now().Add(g.delay))
}

// maybeCompleteJoin ends the preparing phase early if all members have joined. The initial delay
// of a new group is never shortened.
func (c *Coordinator) maybeCompleteJoin(g *classicGroup) {
	if g.phase == preparing && !g.inInitialDelay && g.hasAllMembersJoined() {
		c.completeJoin(g)
	}
}

// completeJoin ends the preparing phase. The next generation contains the members that have
// joined, and all static members, which may be restarting
// (GroupMetadataManager.completeClassicGroupJoin).
func (c *Coordinator) completeJoin(g *classicGroup) {
	c.env.StopTimer(&g.joinTimer)
	for _, m := range slices.Clone(g.members) {
		if m.awaitingJoin == nil && m.instance == nil {
			c.emitMemberRemoved(g, m, goneLate)
			c.remove(g, m.id)
		}
	}
	if len(g.members) > 0 && !g.electJoinedLeader() {
		// There are only static members, and none has joined: wait until they join or their
		// sessions expire.
		c.emitPhase(g)
		c.env.SetTimer(&g.joinTimer, c.env.Now().Add(g.rebalanceTimeout()))
		return
	}
	complete := g.hasAllMembersJoined() && !g.inInitialDelay
	g.inInitialDelay = false
	g.generation++
	if len(g.members) == 0 {
		g.protocol = ""
		g.updateSubscribedTopics()
		c.transitionTo(g, empty)
		// If this record is lost, the last generation is restored, and its sessions expire
		// again.
		c.write(g.recordBatch((*classicMember).storedAssignment), ignoreResult)
		return
	}
	g.protocol = g.selectProtocol()
	g.updateSubscribedTopics()
	c.transitionTo(g, completing)
	c.emitFormed(g, complete)
	for _, m := range g.members {
		m.respondJoin(g.joinResponse(m))
		m.isNew, m.pendingSync = false, true
		c.restartSession(g, m)
	}
	c.env.SetTimer(&g.syncTimer, c.env.Now().Add(g.rebalanceTimeout()))
}

// electJoinedLeader makes sure that the group leader is a member that has joined. It returns
// false if no member has joined.
func (g *classicGroup) electJoinedLeader() bool {
	if m := g.byID[g.leader]; m != nil && m.awaitingJoin != nil {
		return true
	}
	for _, m := range g.members {
		if m.awaitingJoin != nil {
			g.leader = m.id
			return true
		}
	}
	return false
}

// restartSession restarts the session timeout of a member.
func (c *Coordinator) restartSession(g *classicGroup, m *classicMember) {
	c.env.SetTimer(&m.timer, c.env.Now().Add(m.sessionTimeout))
}

// assertSessions asserts that each member can expire: it has a session, or waits for a response that starts one.
func (g *classicGroup) assertSessions() {
	for _, m := range g.members {
		if !m.timer.Armed() && m.awaitingJoin == nil && m.awaitingSync == nil {
			must.Fail("group %s: member %s has no session timeout", g.id, m.id)
		}
	}
}

// onSessionTimeout removes a member whose session has expired. A member that waits for a
// response cannot send heartbeats, so it stays. But one that never got its member id may be
// gone, so it is removed.
func (c *Coordinator) onSessionTimeout(g *classicGroup, m *classicMember) {
	if !m.isNew && (m.awaitingJoin != nil || m.awaitingSync != nil) {
		return
	}
	c.emitMemberRemoved(g, m, goneExpired)
	m.respondJoin(joinError("", unknownMember))
	c.remove(g, m.id)
	if g.phase != preparing {
		c.rebalance(g, "removing member "+m.id+" on heartbeat expiration.")
	} else if g.hasAllMembersJoined() {
		c.completeJoin(g)
	}
}

// resume continues a group after loading.
func (g *classicGroup) resume(c *Coordinator) {
	for _, m := range g.members {
		c.restartSession(g, m)
	}
	if len(g.members) > 0 {
		c.emitFormed(g, false)
	}
	if len(g.members) > c.env.Settings().MaxSize {
		c.prepareRebalance(g, fmt.Sprintf("Freshly-loaded group %s (size %d) is over capacity %d. Rebalancing in order to give a chance for consumers to commit offsets",
			g.id, len(g.members), c.env.Settings().MaxSize))
	}
}

// recordBatch is a batch with the group's record. assigned returns the assignment of each
// member.
func (g *classicGroup) recordBatch(assigned func(*classicMember) []byte) coord.Batch {
	return coord.Batch{Records: []coord.Record{classicRecord(g, assigned)}, ProducerID: -1}
}

func (m *classicMember) storedAssignment() []byte { return m.assignment }
