package group

import (
	"fmt"

	"trial/engine"
	"trial/engine/timers"
)

// joinStaticMember handles a static member that sends no member id (KIP-345). It is either new
// or was restarted. A restarted member replaces its previous incarnation.
func (c *Coordinator) joinStaticMember(g *classicGroup, j *joinRequest) {
	id := c.newMemberID(*j.instance)
	old := g.statics[*j.instance]
	if old == nil {
		c.addMember(g, j, id)
		return
	}
	c.env.Probe("group.static.replaced")
	c.env.Logf(engine.Info, "group %s: static member %s replaces %s", g.id, id, old.id)
	switch g.phase {
	case stable:
		c.replaceInStableGroup(g, old, j, id)
	case completing:
		// The group leader may already be computing an assignment with the old member id: start
		// a new rebalance.
		m := c.replace(g, old, j, id)
		c.emitMemberReplaced(g, old, m)
		c.rebalance(g, fmt.Sprintf("Updating metadata for static member %s with instance id %s; client reason: %s", id, *j.instance, j.reason))
	default:
		m := c.replace(g, old, j, id)
		c.emitMemberReplaced(g, old, m)
		c.maybeCompleteJoin(g)
	}
}

// replace replaces a member id by a new one. Requests with the old id are fenced.
func (c *Coordinator) replace(g *classicGroup, old *classicMember, j *joinRequest, id string) *classicMember {
	m := &classicMember{id: id, instance: old.instance, client: old.client, assignment: old.assignment, pendingSync: old.pendingSync}
	c.updateMember(m, j)
	m.timer.Class, m.timer.Fire = timers.GroupSession, func() { c.onSessionTimeout(g, m) }
	c.swapMembers(g, old, m)
	old.respondJoin(joinError(old.id, fencedInstance))
	old.respondSync(syncError(fencedInstance))
	return m
}

// swapMembers replaces member old by member m.
func (c *Coordinator) swapMembers(g *classicGroup, old, m *classicMember) {
	g.table.Remove(old.id)
	g.table.Put(m.id, m)
	g.updateMembers()
	delete(g.byID, old.id)
	g.byID[m.id], g.statics[*m.instance] = m, m
	if g.leader == old.id {
		g.leader = m.id
	}
	c.env.StopTimer(&old.timer)
	c.restartSession(g, m)
}

// replaceInStableGroup lets a restarted static member keep its assignment without a rebalance,
// unless the group would now select another protocol. The JoinGroup response waits until the new
// member id is committed.
func (c *Coordinator) replaceInStableGroup(g *classicGroup, old *classicMember, j *joinRequest, id string) {
	m := c.replace(g, old, j, id)
	if g.selectProtocol() != g.protocol {
		c.emitMemberReplaced(g, old, m)
		c.rebalance(g, fmt.Sprintf("Group's selectedProtocol will change because static member %s with instance id %s joined with change of protocol; client reason: %s",
			id, *j.instance, j.reason))
		return
	}
	written := func(code int16) {
		if g.phase != stable || g.byID[id] != m {
			return // the member joins the next generation, or was removed
		}
		c.restartSession(g, m) // its session may have expired while it waited
		switch {
		case code != 0:
			m.respondJoin(joinError("", code))
		default:
			r := g.joinResponse(m)
			if r.SkipAssignment = m.id == g.leader && j.version >= 9; m.id == g.leader && !r.SkipAssignment {
				// This version has no field that tells the leader to skip the assignment
				// (KIP-814). So the response names the old member id as the leader.
				r.LeaderID, r.Members = old.id, nil
			}
			c.emitSynced(g, m)
			m.respondJoin(r)
		}
	}
	if code := c.write(g.recordBatch((*classicMember).storedAssignment), written); code != 0 {
		// Nothing was written, and a new coordinator would have the old member. So restore it
		// now. If its process no longer runs, its session expires.
		m.respondJoin(joinError("", code))
		c.swapMembers(g, m, old)
		return
	}
	c.emitMemberReplaced(g, old, m)
}
