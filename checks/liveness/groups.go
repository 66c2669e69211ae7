package liveness

import (
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

// Group is a consumer group, as its running members see it.
type Group struct {
	Name    string
	Topics  []string // that it reads
	Members []Member
	// impaired is a member that a lasting fault affects, or 0. It may keep an outdated assignment, or leave and join again
	// and again. So its group need not be stable, and only has to read each partition.
	impaired int32
}

// Member is a client that should be in a group.
type Member struct {
	Client     int32
	Generation int32 // 0 or less: it is in none at the moment
	Reads      []Reading
	Topics     []string // that it subscribes to
	// Skipped are the partitions that the member had in its metadata when it returned as static group leader of
	// this generation, and so computed no assignment (KIP-814).
	Skipped []string
	// Missed are the partitions that are missing in the first of a classic group leader's two assignments for one generation.
	Missed []string
	// Unaware are the partitions that the coordinator has last assigned to the member on a connection that the client had closed.
	Unaware []string
	// StaleClaim means that it is a static group leader whose assignor fails, because a member claims a partition of a deleted
	// topic. With Java's clients such a group makes no progress either.
	StaleClaim bool
	// Sticky means that it has the classic protocol and a sticky assignor.
	Sticky bool
	// Uniform means that it has the consumer protocol (KIP-848) and asks for the uniform assignor.
	Uniform bool
	// Blocked is how long after the deadline of V3 it still waited in a send to a deleted topic (max.block.ms).
	Blocked clock.Duration
}

// Reading is the position of a member in a partition, -1 while it is unknown.
type Reading struct {
	Partition string
	Position  int64
	// Outdated means that the position is from a deleted topic with the same name, and has a later leader epoch than
	// the new topic. Java's consumer then waits without end.
	Outdated bool
}

// backlog is the high watermark that groups must reach. A topic that is created again has its own.
type backlog struct {
	topic [16]byte
	end   int64
}

// scheduleGroups adds V7 as the last rule when the first group appears, and updates its deadline.
func (c *Checker) scheduleGroups(v *View) {
	if c.backlog == nil {
		c.backlog, c.read = map[string]backlog{}, map[string]bool{}
		c.rules = append(c.rules, rule{counter: c.f.Rule("V7"), holds: c.groupsComplete})
	}
	c.due.V7 = max(c.due.V7, c.groupsDue(v))
	c.rules[len(c.rules)-1].due = c.due.V7
}

// groupsComplete is V7: all members of a group are in one generation, every partition of its topics has
// one of them as its reader, and the group has read up to the high watermark that the partition had
// when groups were first checked after healing.
func (c *Checker) groupsComplete(v *View) stall {
	for i := range v.Partitions {
		p := &v.Partitions[i]
		if b, known := c.backlog[p.Name]; (!known || b.topic != p.Topic) && p.HW >= 0 {
			c.backlog[p.Name] = backlog{p.Topic, p.HW}
		}
	}
	for i := range v.Groups {
		if s := c.groupComplete(v, &v.Groups[i]); s.why != nil {
			s.about.Group = v.Groups[i].Name
			return stallOf(s.code, s.about, "group %s: %s", s.about.Group, s.why)
		}
	}
	return stall{}
}

// groupComplete is groupsComplete for one group.
func (c *Checker) groupComplete(v *View, g *Group) stall {
	if slices.ContainsFunc(g.Members, func(m Member) bool { return m.StaleClaim }) {
		return stall{}
	}
	newest := int32(0)
	for i := range g.Members {
		newest = max(newest, g.Members[i].Generation)
	}
	for i := range g.Members {
		m := &g.Members[i]
		rejected := m.Uniform && m.Generation <= 0 && g.keepsDeletedPartition(v) && c.f.Excuse(weakness.DeletedTopic, "V7")
		switch {
		case g.impaired != 0:
		case c.f.Described && m.Generation <= 0 && !rejected:
			return stallOf("no-member", checks.Subject{Client: m.Client}, "%v has not become a member", checks.Client(m.Client))
		case c.f.Described: // its members need not share one number
		case m.Generation <= 0 && (!rejected || newest == 0):
			return stallOf("old-generation", checks.Subject{Client: m.Client}, "%v is not a member", checks.Client(m.Client))
		case m.Generation < newest && len(m.Unaware) > 0 && c.f.Excuse(weakness.DelayedHeartbeat, "V7"):
			return stall{} // it can't revoke what it doesn't know, and gets nothing else before
		case m.Generation < newest && !rejected:
			return stallOf("old-generation", checks.Subject{Client: m.Client}, "%v is in generation %d, but the latest generation is %d", checks.Client(m.Client), m.Generation, newest)
		}
	}
	for i := range v.Partitions {
		p := &v.Partitions[i]
		if p.MayBeOffline || !slices.Contains(g.Topics, p.Name[:strings.LastIndexByte(p.Name, '-')]) {
			continue
		}
		position, readers, outdated := int64(-1), 0, false
		for k := range g.Members {
			for _, r := range g.Members[k].Reads {
				needNotRead := r.Position >= c.backlog[p.Name].end || r.Outdated || p.AfterLoss || p.Withheld != ""
				if r.Partition == p.Name && (g.Members[k].Client != g.impaired || needNotRead) {
					position, readers, outdated = max(position, r.Position), readers+1, outdated || r.Outdated
				}
			}
		}
		switch {
		case readers != 1 && c.f.Excuse(g.whyUnassigned(p, readers), "V7"):
			continue
		case g.impaired != 0 && c.read[g.Name+" "+p.Name]:
		case readers == 0 && (c.f.Described || g.impaired != 0): // this has other causes than two owners, so it is another kind of failure
			return stallOf("no-owner", checks.Subject{Partition: p.Name}, "%s has no owner in generation %d", p.Name, newest)
		case readers != 1 && g.impaired == 0:
			return stallOf("two-owners", checks.Subject{Partition: p.Name}, "%s has %d owners in generation %d", p.Name, readers, newest)
		case position < c.backlog[p.Name].end && !p.AfterLoss && !c.read[g.Name+" "+p.Name] && !(outdated && c.f.Excuse(weakness.DeletedTopic, "V7")) && !c.f.Excuse(p.Withheld, "V7"):
			return stallOf("behind", checks.Subject{Partition: p.Name}, "it has read %s only up to offset %d, but the high watermark was %d when all faults had ended", p.Name, position, c.backlog[p.Name].end)
		}
		c.read[g.Name+" "+p.Name] = true // the next reader may start again at the committed offset
	}
	return stall{}
}

// whyUnassigned returns the weakness by which a partition may have another number of readers than one, or "". A group leader that
// has computed no assignment treats all partitions as assigned, also those that were added (ConsumerCoordinator.onLeaderElected).
func (g *Group) whyUnassigned(p *Partition, readers int) weakness.Kind {
	for _, m := range g.Members {
		switch {
		case readers == 0 && (p.Added && slices.Contains(m.Skipped, p.Name) || slices.Contains(m.Missed, p.Name)):
			return weakness.SkippedAssignment
		case slices.Contains(m.Unaware, p.Name):
			return weakness.DelayedHeartbeat
		}
	}
	return ""
}

// keepsDeletedPartition reports whether a member owns a partition that its topic lacks, while the group leader sees no
// reason to assign again. Each upgrade of the group then fails (UniformHomogeneousAssignmentBuilder). For example, a
// member owns t-4, and t is created again with four partitions. Either the leader computes no assignment (KIP-814), or
// its sticky assignor lets the member keep t-4, because it checks only that the topic exists (AbstractStickyAssignor).
func (g *Group) keepsDeletedPartition(v *View) bool {
	deleted := func(r Reading) bool {
		return !slices.ContainsFunc(v.Partitions, func(p Partition) bool { return p.Name == r.Partition })
	}
	return slices.ContainsFunc(g.Members, func(m Member) bool { return len(m.Skipped) > 0 || m.Sticky }) &&
		slices.ContainsFunc(g.Members, func(m Member) bool { return slices.ContainsFunc(m.Reads, deleted) })
}

// groupsDue returns the deadline of V7. After all partitions have leaders, the coordinator may have
// to remove a member, the others wait for a rebalance, and open transactions delay read_committed
// consumers. A blocked member begins with all that later.
func (c *Checker) groupsDue(v *View) clock.Instant {
	var blocked clock.Duration
	for _, g := range v.Groups {
		for i := range g.Members {
			blocked = max(blocked, g.Members[i].Blocked)
		}
	}
	return c.due.V3.Add(blocked + c.t.Group + c.t.Transaction + c.t.LongestClient)
}
