package invariant

import (
	"cmp"
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// groupTimes are the times with which G11 compares what clients do.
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
}

const phaseStable = "Stable"

func (p *groupPhase) rebalances() bool {
	return p.name == "PreparingRebalance" || p.name == "CompletingRebalance"
}

type memberKey struct{ group, id string }

type memberTimes struct {
	seen      clock.Instant // when a coordinator last received a request of the member
	by        int           // the node of that coordinator
	moved     clock.Instant // when it last was another node than before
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
			return c.now.Sub(max(m.seen, m.removed)) > membersKept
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
}

// phaseOn returns the state of a classic group in the running process of a node; nil if it is unknown.
func (c *Checker) phaseOn(n int, group string) *groupPhase {
	return xslices.Find(c.groupTimes.phases, func(p *groupPhase) bool {
		return p.node == n && p.group == group && p.incarnation == c.nodes[n].incarnation
	})
}

func (c *Checker) onPhase(n int, group, phase string) {
	list := slices.DeleteFunc(c.groupTimes.phases, func(p groupPhase) bool { return p.node == n && p.group == group })
	c.groupTimes.phases = append(list, groupPhase{n, c.nodes[n].incarnation, group, phase, c.now})
}

// OnMemberLeft checks G11: a coordinator has removed a member that its client has closed without an error.
func (c *Checker) OnMemberLeft(now clock.Instant, f *history.MemberLeft) {
	if c.now = now; c.muted || now.Sub(f.Since) > membersKept {
		return
	}
	c.r.g11.Evaluated++
	if m := c.member(f.Group, f.ID); m.removed == 0 || m.removed < f.Since {
		c.failAs(subject{group: f.Group}, c.r.g11, "%v of group %q was closed without an error, but no coordinator has removed it since %v, when its client began to close it", checks.Member(f.ID), f.Group, f.Since)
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
		c.failAs(subject{node: c.id(m.by), group: f.Group}, c.r.g11, "%v of group %q dropped its partitions of generation %d, but its coordinator n%d has had it in this generation since %v",
			checks.Member(f.ID), f.Group, f.Generation, c.id(m.by), phase.since)
	}
}
