package invariant

import (
	"cmp"
	"maps"
	"slices"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/timers"
	"trial/internal/xslices"
)

// groupTimes are the times from which the timeouts of groups count.
type groupTimes struct {
	phases  []groupPhase
	members map[memberKey]*memberTimes
}

// groupPhase is the state of a classic group on one node.
type groupPhase struct {
	node        int
	incarnation engine.Incarnation
	group, name string
	since       clock.Instant
	timeout     clock.Duration // negative: the group waits for no member
}

const phaseStable = "Stable"

func (p *groupPhase) rebalances() bool {
	return p.name == "PreparingRebalance" || p.name == "CompletingRebalance"
}

type memberKey struct{ group, id string }

type memberTimes struct {
	seen      clock.Instant // when a coordinator last received a request of the member, or tried to remove it
	by        int           // the node of that coordinator
	moved     clock.Instant // when it last was another node than before
	stored    clock.Instant // when the checker first found it in the committed log; 0: never
	removed   clock.Instant // when a coordinator last removed it; 0: never
	confirmed clock.Instant // when a coordinator last sent it its partitions; 0: never
}

// membersKept is how long the times of a removed member are stored.
const membersKept = 10 * clock.Minute

func (c *Checker) member(group, id string) *memberTimes {
	key := memberKey{group, id}
	m := c.groupTimes.members[key]
	if m == nil {
		if c.groupTimes.members == nil {
			c.groupTimes.members = map[memberKey]*memberTimes{}
		}
		m = &memberTimes{}
		maps.DeleteFunc(c.groupTimes.members, func(_ memberKey, m *memberTimes) bool {
			return c.now.Sub(max(m.seen, m.stored, m.removed)) > membersKept
		})
		c.groupTimes.members[key] = m
	}
	return m
}

func (c *Checker) onMemberSeen(n int, f *view.GroupMemberSeen) {
	m := c.member(f.Group, f.ID)
	if m.seen == 0 || m.by != n {
		m.by, m.moved = n, c.now
	}
	m.seen = c.now
	if f.TimedOut { // the member may join with a longer timeout before its removal is committed
		c.groupOn(n, f.Group).noteSession(f.ID, c.sessionOf(n, f.Group, f.ID))
	} else if f.SessionMs > 0 {
		c.groupOn(n, f.Group).noteSession(f.ID, clock.Ms(int64(f.SessionMs)))
	}
}

// phaseOn returns the state of a classic group in the running process of a node; nil if it is unknown.
func (c *Checker) phaseOn(n int, group string) *groupPhase {
	return xslices.Find(c.groupTimes.phases, func(p *groupPhase) bool {
		return p.node == n && p.group == group && p.incarnation == c.nodes[n].incarnation
	})
}

func (c *Checker) onPhase(n int, f *view.GroupPhaseChanged) {
	list := slices.DeleteFunc(c.groupTimes.phases, func(p groupPhase) bool { return p.node == n && p.group == f.Group })
	c.groupTimes.phases = append(list, groupPhase{n, c.nodes[n].incarnation, f.Group, f.Phase, c.now, clock.Ms(f.TimeoutMs)})
}

// checkGroupDeadlines checks V12 for groups: each phase of a rebalance ends after the rebalance timeout, and a member
// without requests is removed after its session timeout.
func (c *Checker) checkGroupDeadlines() {
	for i := range c.groupTimes.phases {
		p := &c.groupTimes.phases[i]
		n := &c.nodes[p.node]
		if p.timeout < 0 || !n.works(p.incarnation) {
			continue
		}
		c.r.v12.Evaluated++
		if n.Overdue(c.now, timers.GroupRebalance, p.since, p.timeout) {
			c.failAs(subject{node: n.id, group: p.group}, c.r.v12, []string{p.group}, "n%d keeps group %q in the state %s since %v, but the rebalance timeout is %v", n.id, p.group, p.name, p.since, p.timeout)
			p.timeout = -1
		}
	}
	for _, p := range c.parts {
		if len(p.generations)+len(p.consumerGroups) > 0 && p.isComplete() && c.serves(p) {
			c.checkSessions(p)
		}
	}
}

// checkSessions checks the members in the committed log of a coordinator. A member of a classic group in a rebalance
// may wait for a response, and then sends no heartbeats.
func (c *Checker) checkSessions(p *partition) {
	by := &p.coordinator
	for _, group := range slices.Sorted(maps.Keys(p.generations)) {
		r, g := p.generations[group], c.groupOn(by.node, group)
		if phase := c.phaseOn(by.node, group); phase == nil || phase.name != phaseStable || g.epoch != by.epoch || g.generation != r.Generation {
			continue
		}
		for i := range r.Members {
			if m := &r.Members[i]; slices.Contains(g.members, m.ID) {
				c.checkSession(p, group, m.ID, g.lastChange)
			}
		}
	}
	if p.reps[by.node].end != p.trueHW || c.nodes[by.node].Slow(c.now) {
		return // the removal of a member may be in progress
	}
	for _, group := range slices.Sorted(maps.Keys(p.consumerGroups)) {
		for _, id := range slices.Sorted(maps.Keys(p.consumerGroups[group].metadata)) {
			c.checkSession(p, group, id, 0)
		}
	}
}

func (c *Checker) checkSession(p *partition, group, id string, from clock.Instant) {
	n, m := &c.nodes[p.coordinator.node], c.member(group, id)
	if m.stored == 0 {
		m.stored = c.now
	}
	if phase := c.phaseOn(p.coordinator.node, group); phase != nil { // sessions start again when the protocol of a group changes
		from = max(from, phase.since)
	}
	from = max(from, m.seen, m.stored, p.coordinator.since, n.Since)
	c.r.v12.Evaluated++
	if session := c.sessionOf(p.coordinator.node, group, id); session > 0 && n.Overdue(c.now, timers.GroupSession, from, session) {
		c.failAs(subject{node: n.id, group: group}, c.r.v12, []string{group}, "n%d, coordinator of %s, has not removed member %q from group %q, although it has received no request from it since %v (session timeout: %v)",
			n.id, p.name, id, group, from, session)
		m.seen = c.now
	}
}

// OnMemberLeft checks G11: a coordinator has removed a member that its client has closed without an error.
func (c *Checker) OnMemberLeft(now clock.Instant, f *history.MemberLeft) {
	if c.now = now; c.muted || now.Sub(f.Since) > membersKept {
		return
	}
	c.r.g11.Evaluated++
	if m := c.member(f.Group, f.ID); m.removed == 0 || m.removed < f.Since {
		c.failAs(subject{group: f.Group}, c.r.g11, []string{f.Group}, "member %q of group %q was closed without an error, but no coordinator has removed it since %v, when its client began to close it", f.ID, f.Group, f.Since)
	}
}

// OnMemberExpelled checks G11: a member drops its partitions only if a coordinator can have rejected its generation. That
// is impossible if the group has been stable in this generation on the only coordinator that the member has used.
func (c *Checker) OnMemberExpelled(now clock.Instant, f *history.MemberExpelled) {
	if c.now = now; c.muted {
		return
	}
	c.r.g11.Evaluated++
	m := c.member(f.Group, f.ID)
	// A paused client gets its partitions long after they were sent, and a rejection may be on its way by then.
	since := min(f.Since, cmp.Or(m.confirmed, f.Since))
	if m.seen == 0 || m.moved > since {
		return
	}
	g, phase := c.groupOn(m.by, f.Group), c.phaseOn(m.by, f.Group)
	if phase != nil && phase.name == phaseStable && phase.since <= since && g.generation == f.Generation && slices.Contains(g.members, f.ID) {
		c.failAs(subject{node: c.id(m.by), group: f.Group}, c.r.g11, []string{f.Group}, "member %q of group %q dropped its partitions of generation %d, but its coordinator n%d has had it in this generation since %v",
			f.ID, f.Group, f.Generation, c.id(m.by), phase.since)
	}
}
