package membership

import (
	"slices"

	"trial/checks/bytes"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// onLog applies the records of a coordinator. A member is removed if its group lacks it after a batch, because the
// conversion of a group deletes all members and adds them again.
func (m *Model) onLog(node int32, f *view.CoordinatorLog) {
	c := m.Coordinators.OnLog(m.now, node, f)
	if c == nil {
		return
	}
	var before []Group
	keep := func(id string) {
		if g := c.State[id]; g != nil && f.Step == view.CoordinatorWrites && xslices.Find(before, func(o *Group) bool { return o.id == id }) == nil {
			before = append(before, *g)
			g.Members = slices.Clone(g.Members)
		}
	}
	c.Read(f, func(rec *bytes.Record) {
		if r, ok := bytes.DecodeGroup(rec); ok && !r.IsOffset {
			keep(r.Group)
			m.applyClassic(c, &r)
		} else if r, ok := bytes.DecodeConsumerGroup(rec); ok {
			keep(r.Group)
			m.applyConsumer(c, &r)
		}
	})
	for i := range before {
		was, now := &before[i], c.State[before[i].id]
		for _, member := range was.Members {
			replaced := member.Contested && now.Static(member.Instance) != nil
			if now.Member(member.ID) == nil && !replaced {
				m.checkRemoval(c, was, member)
			}
		}
		if now != nil && now.Classic != was.Classic && len(was.Members) > 0 && !was.Ambiguous {
			m.checkConversion(c, was, now)
		}
	}
	if f.Step == view.CoordinatorLoaded {
		m.onLoaded(c)
	}
}

// onLoaded starts all timeouts.
func (m *Model) onLoaded(c *coordinator) {
	for _, g := range c.State { // unordered: each member is independent
		for _, member := range g.Members {
			member.renewed = exactly(m.now)
			if !g.Classic { // Kafka uses the config here for members of both protocols
				if member.Current.Unrevoked {
					member.revoking = m.now
				}
				m.useConfig(c, g, member)
			}
		}
	}
}

func (m *Model) useConfig(c *coordinator, g *Group, member *Member) {
	session, _ := m.Coordinators.Brokers.GroupTimeouts(c.Node, g.id)
	member.session.add(exactly(session))
}

func (m *Model) applyClassic(c *coordinator, r *bytes.GroupRecord) {
	if r.Removed {
		delete(c.State, r.Group)
		return
	}
	if g := c.State[r.Group]; g != nil && g.Classic && c.Loaded != clock.Never { // the record only stores what it has in memory
		return
	}
	g := newClassic(r.Group)
	c.State[r.Group], g.Generation = g, r.Generation
	for i := range r.Members {
		stored := &r.Members[i]
		g.Ambiguous = g.Ambiguous || g.Static(stored.Instance) != nil
		member := g.admit(stored.ID, stored.Instance, m.now)
		member.timeouts, member.sync = classicTimeouts(stored.SessionMs, stored.RebalanceMs), certain
		g.Phase, g.longest = Stable, max(g.longest, member.rebalance.most)
	}
	if a := &m.arrival; a.node == c.Node && a.group == r.Group { // a JoinGroup creates its group
		g.noteJoin(a)
	}
}

func (m *Model) applyConsumer(c *coordinator, r *bytes.ConsumerGroupRecord) {
	g := c.State[r.Group]
	if g == nil || g.Classic || g.Type != r.Type {
		if r.Removed {
			return
		}
		g = &Group{Type: r.Type, id: r.Group}
		c.State[r.Group] = g
	}
	switch {
	case r.Removed && r.Kind == bytes.GroupEpochRecord:
		delete(c.State, r.Group)
	case r.Removed && r.Kind == bytes.GroupMemberRecord:
		g.remove(r.Member)
	case r.Removed:
	case r.Kind == bytes.GroupMemberRecord:
		m.applyMember(c, g, r)
	case r.Kind == bytes.GroupCurrentRecord:
		member := m.stored(g, r.Member)
		member.Current, member.revoking = *r, clock.Never
		if len(r.Revoking) > 0 {
			member.revoking = m.now
		}
	}
}

func (m *Model) applyMember(c *coordinator, g *Group, r *bytes.ConsumerGroupRecord) {
	member := m.stored(g, r.Member)
	if member.Instance != r.Instance && (member.Instance != "" || g.Static(r.Instance) != nil) {
		g.Ambiguous = true
	}
	member.Instance, member.Classic = r.Instance, r.SessionMs > 0
	member.rebalance.add(exactly(clock.Ms(int64(r.RebalanceMs))))
	if !member.Classic {
		m.useConfig(c, g, member)
		return
	}
	member.session.add(exactly(clock.Ms(int64(r.SessionMs))))
	if member.rejoin == nil {
		member.rejoin = &rejoin{owed: clock.Never}
	}
}

// stored returns the member of a record. After a compaction either of its records can be the first one.
func (m *Model) stored(g *Group, id string) *Member {
	member := g.Member(id)
	if member == nil {
		member = &Member{ID: id, renewed: exactly(m.now), revoking: clock.Never}
		g.Members = append(g.Members, member)
	}
	return member
}
