package membership

import (
	"math"
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
)

// sender identifies the client of a JoinGroup or LeaveGroup by its member id, or else by its instance id.
type sender struct{ id, instance string }

// requested is what a sender has asked for. It may not be a member yet.
type requested struct {
	timeouts
	leaves bool
}

func (g *Group) from(id, instance string) *requested {
	s := sender{id: id}
	if id == "" {
		s.instance = instance
	}
	if g.senders[s] == nil {
		g.senders[s] = &requested{}
	}
	return g.senders[s]
}

func newClassic(id string) *Group {
	return &Group{Classic: true, Phase: Empty, id: id, senders: map[sender]*requested{}}
}

// admit adds a member with the timeouts of the JoinGroup requests that can be its own.
func (g *Group) admit(id, instance string, now clock.Instant) *Member {
	member := &Member{ID: id, Instance: instance, Classic: true, renewed: exactly(now), leaves: g.from(id, "").leaves}
	member.add(g.from(id, "").timeouts)
	member.add(g.from("", instance).timeouts)
	g.Members = append(g.Members, member)
	return member
}

// mostRemoved limits Group.Removed.
const mostRemoved = 32

func (g *Group) remove(id string) {
	g.Members = slices.DeleteFunc(g.Members, func(m *Member) bool { return m.ID == id })
	g.Removed = append(g.Removed[max(0, len(g.Removed)-mostRemoved):], id)
	delete(g.senders, sender{id: id})
}

// wait starts the rebalance timeout, which is the longest one of any member.
func (g *Group) wait(now clock.Instant) {
	g.since, g.timeout = now, 0
	for _, m := range g.Members {
		g.timeout = max(g.timeout, m.rebalance.least)
	}
}

func (g *Group) enter(next Phase, now clock.Instant) {
	if next == g.Phase {
		// The wait begins again for more first members, and if only static members are left and none has joined.
		if next == Preparing && g.find(func(m *Member) bool { return m.Instance == "" && !g.Ambiguous || m.join == certain }) == nil {
			g.wait(now)
		}
		return
	}
	for _, m := range g.Members {
		if g.Phase == Completing { // the response to a waiting SyncGroup starts a session
			m.renew(m.sync, now)
		}
		if next == Preparing {
			m.sync = missing
		}
	}
	switch next {
	case Preparing:
		g.first, g.owesRebalance = g.Phase == Empty, false
		g.wait(now)
	case Empty:
		g.Generation++
	}
	g.Phase = next
}

func (m *Member) renew(p progress, now clock.Instant) {
	if p >= possible {
		m.renewed.most = max(m.renewed.most, now)
	}
	if p == certain {
		m.renewed.least = max(m.renewed.least, now)
	}
}

func (m *Model) onGeneration(c *coordinator, g *Group, f *view.GroupFormed) {
	if f.Loaded {
		return
	}
	for _, old := range slices.Clone(g.Members) {
		if !slices.ContainsFunc(f.Members, func(o view.GroupMember) bool { return o.ID == old.ID }) {
			m.checkRemoval(c, g, old)
			g.remove(old.ID)
		}
	}
	for _, o := range f.Members {
		member := g.Member(o.ID)
		if member == nil {
			member = g.admit(o.ID, o.Instance, m.now)
		}
		if !member.rebalance.known { // its request was delayed from before the group existed
			g.longest = clock.Ms(math.MaxInt32)
		}
		member.renewed, member.join, member.sync = exactly(m.now), missing, missing
	}
	g.Generation = f.Generation
	g.wait(m.now)
}

func (m *Model) onRemoved(c *coordinator, g *Group, f *view.GroupMemberRemoved) {
	if f.Generation != g.Generation { // it was removed from the consumer group that this group has replaced
		return
	}
	old := g.Member(f.ID)
	if old == nil {
		if g.Phase == Preparing && f.By == "" && !g.from(f.ID, "").leaves && !g.from("", f.Instance).leaves {
			m.checkNewMember(c, g, f.ID)
		}
		return
	}
	if f.By == "" {
		m.checkRemoval(c, g, old)
	} else {
		next := g.admit(f.By, old.Instance, m.now)
		next.join, next.sync = possible, old.sync
	}
	g.remove(f.ID)
}

// onConfirmed ends the wait of a static member that has replaced another one in a stable group.
func (g *Group) onConfirmed(f *view.GroupMemberConfirmed, now clock.Instant) {
	if m := g.Member(f.Member.ID); m != nil && !f.Assigns && m.join != missing {
		m.join = missing
		m.renew(possible, now)
	}
}
