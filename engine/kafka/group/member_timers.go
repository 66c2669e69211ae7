package group

import (
	"fmt"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// memberTimers contains the timers of a member.
type memberTimers struct {
	session        engine.Timer
	rebalance      engine.Timer // timeout for revoking partitions, or for another attempt to remove a late member
	rebalanceEpoch int32        // member epoch for which rebalance is set
}

// restartTimers restarts the session timeout of a member, and starts or stops the timeout for
// revoking partitions.
func (c *Coordinator) restartTimers(in managedGroup, member rosterMember) {
	g, m := in.header(), member.base()
	t := g.timers[m.id]
	if t == nil {
		t = &memberTimers{}
		t.session.Class, t.session.Fire = timers.GroupSession, func() { c.fence(in, m.id, goneExpired) }
		t.rebalance.Class, t.rebalance.Fire = timers.GroupRebalance, func() { c.fence(in, m.id, goneLate) }
		g.timers[m.id] = t
	}
	session := c.limits(g).Session
	if m.classic != nil {
		session = clock.Ms(int64(m.classic.sessionTimeoutMs))
	}
	c.env.SetTimer(&t.session, c.env.Now().Add(session))
	switch {
	case m.classic != nil: // see awaitRequest
	case m.state != unrevokedPartitions:
		c.env.StopTimer(&t.rebalance)
	case !t.rebalance.Armed() || t.rebalanceEpoch != m.epoch:
		t.rebalanceEpoch = m.epoch
		c.env.SetTimer(&t.rebalance, c.env.Now().Add(clock.Ms(int64(m.rebalanceTimeoutMs))))
	}
}

// fence removes a member whose session has expired, or that has not revoked its partitions in
// time.
func (c *Coordinator) fence(in managedGroup, id, why string) {
	g, m := in.header(), in.member(id)
	if m == nil || why == goneLate && m.classic == nil && (m.state != unrevokedPartitions || m.epoch != g.timers[id].rebalanceEpoch) {
		return
	}
	c.env.Logf(engine.Info, "group %s: removed member %s because %s", g.id, id, m.fencingReason(why))
	if code := in.expel(c, id, why, ignoreResult); code != 0 { // the member stays, and its timer tries again
		t := &g.timers[id].session
		if why == goneLate {
			t = &g.timers[id].rebalance
		}
		c.env.SetTimer(t, c.env.Now().Add(500*clock.Millisecond))
	}
}

// fencingReason describes a timeout in Kafka's words.
func (m *memberState) fencingReason(why string) string {
	switch {
	case why == goneExpired:
		return "the member session expired"
	case m.classic != nil:
		return fmt.Sprintf("the classic member failed to join or sync within %dms", m.rebalanceTimeoutMs)
	}
	return fmt.Sprintf("it failed to transition from epoch %d within %dms", m.epoch, m.rebalanceTimeoutMs)
}

// stopTimers stops the timers of a removed member.
func (c *Coordinator) stopTimers(g *groupHeader, id string) {
	if t := g.timers[id]; t != nil {
		c.env.StopTimer(&t.session)
		c.env.StopTimer(&t.rebalance)
		delete(g.timers, id)
	}
}

func (g *groupHeader) stop(c *Coordinator, _ int16) {
	// unordered: it only stops timers
	for _, t := range g.timers {
		c.env.StopTimer(&t.session)
		c.env.StopTimer(&t.rebalance)
	}
}

// restartAllTimers gives each member a full session timeout.
func (c *Coordinator) restartAllTimers(g managedGroup) {
	for _, id := range g.memberIDs() {
		c.restartTimers(g, g.member(id))
	}
}

// heardFrom restarts the timers of the sender of a heartbeat. After a failed write it may not be a member.
func (c *Coordinator) heardFrom(group, id string) {
	if g, ok := c.groups[group].(managedGroup); ok && g.member(id) != nil {
		c.restartTimers(g, g.member(id))
	}
}

func (c *Coordinator) limits(g *groupHeader) Limits { return c.env.Limits(g.of.name, g.id) }
