package aiming

import (
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/service"
)

// State that an instance keeps for a partition goes stale when another one works on it. Random faults seldom show that, because the
// input ends before a session has expired, or because they restart the instance.

// handoverShare is the part of a service's polls that each of the first two owners of a partition gets.
const handoverShare = 8

// handovers returns the faults that move partitions away from the first instance of a service, and back to the same process. The
// other instances start late, work briefly, and stop. The rest of the input then waits for the first one, however long its rebalance takes.
func (r Run) handovers() (list []Aim) {
	origin := r.Origin
	inPlan := func(at clock.Instant) clock.Instant { return clock.Instant(clock.Ms(at.Sub(origin).Ms() + 1)) }
	for _, s := range r.Services {
		if len(s.Machines) < 2 || len(s.Polls) == 0 || !r.isCalm || !r.Config.Allows(service.Deployments) {
			continue
		}
		worked, n := faults.RequestFault{When: faults.After, Kind: faults.FetchRequest}, len(s.Polls)
		if s.Commits > 0 { // a fetch may only restore state
			worked.Kind, n = faults.CommitRequest, min(n, s.Commits)
		}
		worked.Skip = n / handoverShare / len(s.Machines)
		start, join := inPlan(s.Started), inPlan(s.Polls[len(s.Polls)/handoverShare])
		var stops faults.Schedule
		for _, machine := range s.Machines[1:] {
			target := []faults.Target{faults.Instance(machine)}
			stops = append(stops,
				faults.Fault{At: start, Action: faults.Stop, Left: target, For: max(join.Sub(start), clock.Millisecond)},
				faults.Fault{At: join.Add(clock.Second), Action: faults.Stop, Left: target, Request: worked, For: r.beyondSession(machine)}) // a static member doesn't leave
		}
		a := otherAim("handover "+s.Name, 1, func(*engine.Stream) faults.Schedule { return stops })
		a.IsBasic = true
		list = append(list, a)
	}
	return list
}
