package membership

import (
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/timers"
)

const (
	newMemberTimeout = 5 * clock.Minute        // GroupCoordinatorConfig.CLASSIC_GROUP_NEW_MEMBER_JOIN_TIMEOUT_MS
	scanEvery        = 250 * clock.Millisecond // no event shows that a deadline has passed
)

// waits says whether a member of a classic group waits for a response. It cannot send heartbeats then, so its session
// does not expire (ClassicGroupMember.hasSatisfiedHeartbeat).
func (g *Group) waits(m *Member) progress {
	switch {
	case !g.Classic:
		return missing
	case g.Phase == Completing:
		return max(m.join, m.sync)
	}
	return m.join
}

// earliestLate returns from when on a rebalance timeout allows the removal of a member.
func (g *Group) earliestLate(c *coordinator, m *Member) clock.Instant {
	switch r := m.rejoin; {
	case g.Classic && g.Phase == Preparing:
		if m.join != certain && m.Instance == "" { // a static member stays (KIP-345)
			return g.since.Add(g.timeout)
		}
	case g.Classic:
		if m.sync != certain {
			return g.since.Add(g.timeout)
		}
	case r != nil:
		if !m.Classic || !r.synced || r.doubtful != 0 || r.joined != r.asked || c.Refused >= r.joined {
			return max(r.joined, c.Loaded).Add(m.rebalance.least)
		}
	case m.revoking != clock.Never:
		return m.revoking.Add(m.rebalance.least)
	}
	return clock.Never
}

// checkRemoval checks that a request or a timeout allows the removal of a member.
func (m *Model) checkRemoval(c *coordinator, g *Group, member *Member) {
	if g.Type != bytes.ConsumerGroup || g.Ambiguous {
		return
	}
	m.early.Evaluated++
	waits, expires, late := g.waits(member) == certain, member.renewed.least.Add(member.session.least), g.earliestLate(c, member)
	if member.leaves || m.now >= expires && !waits || m.now >= late {
		return
	}
	session, rebalance := checks.Say("its session of %v lasts until %v", member.session.least, expires), checks.Say("no rebalance timeout applies to it")
	if waits {
		session = checks.Say("it waits for a response")
	}
	if late != clock.Never {
		rebalance = checks.Say("the rebalance timeout lasts until %v", late)
	}
	m.fail(m.early, c, g, "removed %v from group %q too early: %s, and %s", checks.Member(member.ID), g.id, session, rebalance)
}

func (m *Model) checkNewMember(c *coordinator, g *Group, id string) {
	m.early.Evaluated++
	if m.now < c.Loaded.Add(newMemberTimeout) && !g.Ambiguous && g.from(id, "").session.known {
		m.fail(m.early, c, g, "removed the new member %q from group %q too early: it waits for its first generation", id, g.id)
	}
}

func (m *Model) checkDeadlines() {
	m.scan = m.now.Add(scanEvery)
	for _, c := range m.Coordinators.List {
		if len(c.State) == 0 || c.Loaded == clock.Never || m.pace.Of(c.Node).Halted() {
			continue
		}
		m.ids = slices.AppendSeq(m.ids[:0], maps.Keys(c.State)) // unordered: sorted below
		slices.Sort(m.ids)
		for _, id := range m.ids {
			if g := c.State[id]; g.Type == bytes.ConsumerGroup {
				m.checkGroup(c, g)
			}
		}
	}
}

// checkGroup checks that the coordinator has enforced all timeouts of a group.
func (m *Model) checkGroup(c *coordinator, g *Group) {
	overdue := func(class engine.TimerClass, from clock.Instant, timeout clock.Duration) bool {
		if from == clock.Never {
			return false
		}
		if !g.Classic { // a removal needs a write
			from = max(from, c.Refused)
		}
		m.late.Evaluated++
		return m.pace.Of(c.Node).Overdue(m.now, class, from, max(timeout, 0))
	}
	if g.owesRebalance && m.now > g.since {
		m.fail(m.late, c, g, "removed a member in the downgrade of group %q at %v, but has not started a rebalance", g.id, g.since)
	}
	if g.Phase == Preparing {
		timeout := g.longest
		if g.first {
			_, timeout = m.Coordinators.Brokers.GroupTimeouts(c.Node, g.id)
		}
		if overdue(timers.GroupRebalance, g.since, timeout) {
			m.fail(m.late, c, g, "keeps group %q in the state %s since %v, but it must wait only for %v", g.id, checks.Words(string(g.Phase)), g.since, timeout)
		}
	}
	for _, member := range g.Members {
		check := func(class engine.TimerClass, from clock.Instant, timeout clock.Duration, owed string) {
			if overdue(class, from, timeout) {
				m.fail(m.late, c, g, "has not removed %v from group %q, although it has waited for %s since %v (timeout: %v)", checks.Member(member.ID), g.id, checks.Words(owed), from, timeout)
			}
		}
		if g.waits(member) == missing && member.session.known {
			check(timers.GroupSession, member.renewed.most, member.session.most, "a heartbeat")
		}
		switch {
		case g.Classic && g.Phase != Preparing && member.sync == missing:
			check(timers.GroupRebalance, g.since, g.longest, "its SyncGroup request")
		case g.Classic:
		case member.rejoin == nil:
			check(timers.GroupRebalance, member.revoking, member.rebalance.most, "the revocation of its partitions")
		case member.Classic:
			check(timers.GroupRebalance, member.rejoin.owed, member.rebalance.most, "its JoinGroup or SyncGroup request")
		}
	}
}

// fail reports the first violation in a group.
func (m *Model) fail(rule *checks.Rule, c *coordinator, g *Group, format string, args ...any) {
	if g.failed || m.Coordinators.Of(c.Node, g.id) != c || !m.trusted(c.Partition) {
		return
	}
	g.failed = true
	about := &checks.Subject{Node: c.Node, Group: g.id}
	if rule == m.early {
		about.Fact = view.GroupMemberRemoved{}.FactName()
	}
	rule.Fail(-1, m.now, about, "n%d, coordinator of %s since %v, %s", c.Node, c.Partition, c.Loaded, checks.Say(format, args...))
}
