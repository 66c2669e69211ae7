package group

import (
	"fmt"

	"trial/engine/kafka/view"
)

// Owed lists the work of the coordinator. The removal of a member is owed when its session timer does not run.
func (c *Coordinator) Owed(o *view.Owed) {
	o.If(len(c.pending.byTicket) > 0, "respond to a request of a group", c.end)
	for _, id := range c.groupIDs() {
		switch g := c.groups[id].(type) {
		case *classicGroup:
			g.owed(o)
		case managedGroup:
			for _, m := range g.memberIDs() {
				if t := g.header().timers[m]; t == nil || !t.session.Armed() {
					o.Add(view.Work{What: "end the session of member", Of: m})
				}
			}
		}
		c.owedExpiry(o, id)
	}
}

func (g *classicGroup) owed(o *view.Owed) {
	longest := int64(0)
	for _, m := range g.members {
		longest = max(longest, m.rebalanceTimeout.Ms()+m.sessionTimeout.Ms())
		if g.phase == stable && !m.timer.Armed() {
			o.Add(view.Work{What: "end the session of member", Of: m.id})
		}
		if g.phase == stable && (m.awaitingJoin != nil || m.awaitingSync != nil) {
			o.Add(view.Work{What: "respond to member", Of: m.id})
		}
	}
	if g.phase == preparing || g.phase == completing || g.writingAssignment {
		w := view.Work{What: "complete the rebalance of group", Of: g.id, Step: g.phaseStartMs, WaitMs: longest}
		if len(g.members) > 0 || !g.joinTimer.Armed() { // else the timer has the timeout of a member that has left
			o.Add(w)
		}
	}
	for _, m := range g.pendingMembers { // unordered: whether there is any
		if !m.timer.Armed() {
			o.Add(view.Work{What: "remove a pending member of group", Of: g.id})
			break
		}
	}
}

// owedExpiry lists the deletion of the next offset of a group, or of the group itself.
func (c *Coordinator) owedExpiry(o *view.Owed, id string) {
	g, offsets, s, now := c.groups[id], c.offsets.byGroup[id], c.env.Settings(), c.env.WallMs()
	checkMs := s.RetentionCheckInterval.Ms()
	if len(offsets) == 0 && g.empty() && g.kind().commits {
		o.Add(view.Work{What: "delete the empty group", Of: id, Step: c.end, WaitMs: checkMs})
	}
	next := view.Work{What: "delete an expired offset of group", Of: id, WaitMs: -1}
	for _, p := range offsets.partitions() {
		at := offsets[p].committed
		if at == nil || len(offsets[p].pending) > 0 || g.subscribes(p.topic) {
			continue
		}
		since, expires := g.retentionStart(at)
		wait := view.ExpiresIn(now-since, s.OffsetsRetention.Ms(), checkMs)
		if at.expireMs >= 0 {
			wait = view.ExpiresIn(now, at.expireMs, checkMs)
		}
		if expires && (next.WaitMs < 0 || wait < next.WaitMs) {
			next.Step, next.WaitMs = at.recordOffset, wait
		}
	}
	if next.WaitMs >= 0 {
		o.Add(next)
	}
}

// KeptGroups describes the classic groups.
func (c *Coordinator) KeptGroups() (list []view.KeptGroup) {
	for _, id := range c.groupIDs() {
		g, ok := c.groups[id].(*classicGroup)
		if !ok {
			continue
		}
		k := view.KeptGroup{ID: id}
		for i := 0; i < len(g.members) && g.phase == stable; i++ {
			m := g.members[i]
			k.Members = append(k.Members, fmt.Sprintf("member %q%s of group %q in generation %d with leader %q, protocol %s/%s, timeouts %v and %v, and assignment %x",
				m.id, instanceText(m.instance), id, g.generation, g.leader, g.protocolType, g.protocol, m.sessionTimeout, m.rebalanceTimeout, m.assignment))
		}
		list = append(list, k)
	}
	return list
}

func instanceText(id *string) string {
	if id == nil {
		return ""
	}
	return fmt.Sprintf(" (instance %q)", *id)
}

func keptMembers(g managedGroup) (lines []string) {
	h := g.header()
	for _, id := range g.memberIDs() {
		m := g.member(id)
		line := fmt.Sprintf("member %q%s of group %q (epochs %d and %d) in epoch %d after %d and state %d",
			id, instanceText(m.instance), h.id, h.epoch, h.targetEpoch, m.epoch, m.previousEpoch, m.state)
		if g, ok := g.(*consumerGroup); ok {
			m := g.members[id]
			line += fmt.Sprintf(", subscribed to %q and %q, with partitions %x, revoked partitions %x and target %x",
				m.topicNames, m.regex, sortedPartitions(m.assigned), sortedPartitions(m.revoking), g.target[id])
		}
		lines = append(lines, line)
	}
	return lines
}

// Kept describes each committed offset, and each member of a managed group.
func (c *Coordinator) Kept() (lines []string) {
	for _, id := range c.groupIDs() {
		if g, ok := c.groups[id].(managedGroup); ok {
			lines = append(lines, keptMembers(g)...)
		}
		offsets := c.offsets.byGroup[id]
		for _, p := range offsets.partitions() {
			if at := offsets[p].committed; at != nil {
				lines = append(lines, fmt.Sprintf("offset %d of %s-%d for group %q with leader epoch %d and metadata %q, committed at %d",
					at.position, p.topic, p.partition, id, at.leaderEpoch, at.metadata, at.commitMs))
			}
		}
	}
	return lines
}
