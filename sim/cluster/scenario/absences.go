package scenario

import (
	"slices"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// drawAbsences makes the members of a group commit rarely, and stops or kills all of them at once for some seconds. The
// group is then empty, and the coordinator may delete its offsets before the members return.
func drawAbsences(p *plan.Plan, s *engine.Stream) {
	groups := groupsOf(p)
	if len(groups) == 0 || !s.Chance(1, 5) && p.Setting(configs.InternalOffsetsRetention) == "" {
		return
	}
	group := groups[s.Pick(len(groups))]
	var members []faults.Target
	expire := true
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Worker && c.Group == group {
			members = append(members, faults.Target{Node: c.Name})
			expire = expire && c.Protocol == client.ClassicProtocol && c.Promise == workload.AtLeastOnce
		}
	}
	// Old clients have their own retention time.
	keep, every := int(s.Between(500, 6000)), int(s.Between(1000, 8000))
	expire = expire && s.Chance(3, 4)
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Role != workload.Worker || c.Group != group {
			continue
		}
		if c.Promise != workload.ExactlyOnce { // a transaction would time out
			c.EveryMs = every
		}
		if expire {
			c.KeepMs = keep
		}
	}
	from := min(plan.FaultsFrom, p.For/4).Ms()
	for range s.Between(1, 3) {
		f := faults.Fault{Action: faults.Kill, For: clock.Ms(s.Between(1000, max(1000, min(10_000, p.For.Ms()/2)))), Left: members}
		if s.Chance(1, 2) {
			f.Action = faults.Stop // the members leave the group
		}
		f.At = clock.Instant(clock.Ms(s.Between(from, max(from, (p.For-f.For).Ms()))))
		p.Faults = append(p.Faults, f)
	}
	p.Faults = p.Faults.Sorted()
}

// groupsOf returns the numbers of the groups that workers are in.
func groupsOf(p *plan.Plan) (groups []int) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Worker && !slices.Contains(groups, c.Group) {
			groups = append(groups, c.Group)
		}
	}
	return groups
}
