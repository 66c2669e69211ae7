package scenario

import (
	"slices"
	"strconv"

	"trial/client"
	"trial/client/workload"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// drawReleases makes half of the clients use the request versions of an older release, in one of four plans. Topics
// must keep their ids: these requests have only names, and the history needs the id of each record.
func drawReleases(p *plan.Plan, s *engine.Stream) {
	if !s.Chance(1, 4) || p.Recreates() {
		return
	}
	for i := range p.Clients {
		c := &p.Clients[i]
		if oldest := c.OldestRelease(); oldest > 0 && !c.Transacts() && s.Chance(1, 2) {
			c.Release = max(oldest, workload.Releases[s.Pick(len(workload.Releases))])
		}
	}
}

// drawStickyAssignors gives the StickyAssignor to a third of the groups with an eager assignor.
func drawStickyAssignors(p *plan.Plan, s *engine.Stream) {
	for _, group := range groupsOf(p) {
		sticky := s.Chance(1, 3)
		for i := range p.Clients {
			if c := &p.Clients[i]; sticky && c.Role == workload.Worker && c.Group == group && c.Assignor != int(client.CooperativeSticky) {
				c.Assignor = int(client.Sticky)
			}
		}
	}
}

// fitAssignors replaces the sticky assignors of groups that read several topics, if numbers of partitions change. Java's
// AbstractStickyAssignor assigns partitions twice when a member owns one that the metadata of the group leader lack.
func fitAssignors(p *plan.Plan) {
	has := func(is func(plan.Client) bool) bool { return slices.ContainsFunc(p.Clients, is) }
	if !p.Recreates() && !has(func(c plan.Client) bool { return c.Upkeep != 0 }) &&
		!slices.ContainsFunc(p.Faults, func(f faults.Fault) bool { return f.After.Kind == faults.PartitionsAdded }) {
		return
	}
	for i := range p.Clients {
		c := &p.Clients[i]
		sticky := c.Assignor == int(client.Sticky) || c.Assignor == int(client.CooperativeSticky)
		if sticky && has(func(o plan.Client) bool { return o.Group == c.Group && o.Input > 1 }) {
			c.Assignor = int(client.RoundRobin)
		}
	}
}

// drawPatterns makes half of the members with the consumer protocol subscribe with a regular expression, in one of three plans.
// Topics must stay, because the coordinator evaluates an expression only every 10 seconds.
func drawPatterns(p *plan.Plan, s *engine.Stream) {
	if !s.Chance(1, 3) || p.Recreates() {
		return
	}
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Protocol == client.ConsumerProtocol {
			c.Pattern = int(s.N(2))
		}
	}
}

// drawResubscriptions makes a third of the members change their subscription during the fault phase. Static members of the
// classic protocol do not: if one restarts with another subscription, Kafka does not rebalance.
func drawResubscriptions(p *plan.Plan, s *engine.Stream) {
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Role == workload.Worker && (c.Static == 0 || c.Protocol == client.ConsumerProtocol) && s.Chance(1, 3) {
			c.ResubscribeMs, c.UntilMs = int(s.Between(500, 6000)), int(p.For.Ms())
		}
	}
}

// drawShortIdleTime makes nodes close connections that were idle for some seconds, in one of eight plans.
func drawShortIdleTime(p *plan.Plan, s *engine.Stream) {
	if !s.Chance(1, 8) {
		return
	}
	wait := int64(0) // a connection also counts as idle while a JoinGroup request waits
	for i := range p.Clients {
		wait = max(wait, int64(p.Clients[i].GroupSessionMs))
	}
	p.Offer("connections.max.idle.ms", strconv.FormatInt(wait+s.Between(1500, 8000), 10))
}
