package scenario

import (
	"slices"
	"strconv"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// notLossless are the features that no seed chooses in mode lossless. They delete topics, remove replicas, or change configs, and
// Kafka may then lose records whatever the user has set.
var notLossless = []feature{withChurn, withRecreation, withReassignments, withUpkeep, withConfigChanges, withTableConfigs}

// fitLossless adapts a generated plan to the mode lossless.
func fitLossless(p *plan.Plan, sc *Scenario, o *Options) {
	if p.Mode != plan.Lossless {
		return
	}
	keepGuarantees(p, o)
	if !sc.calm && sc.ownFaults == nil {
		drawSmallISR(p, engine.NewStream(p.Seed, "plan/small-isr"))
	}
}

// keepGuarantees removes the configs with which the seed would change a guarantee. The topics of the coordinators become as safe
// as a generated topic.
func keepGuarantees(p *plan.Plan, o *Options) {
	p.Withdraw(xslices.Filter(p.Drawn, plan.ChangesGuarantees)...)
	if freeTopics(o) {
		p.Offer(plan.MinISR, strconv.Itoa(int(min(2, p.Brokers))))
	}
}

// drawSmallISR adds faults that take all followers of a partition out of its ISR, once in each 30 s. Few random faults overlap
// for that long, and only then does it show what min.insync.replicas and eligible leader replicas are for.
func drawSmallISR(p *plan.Plan, s *engine.Stream) {
	scope := faultScope(p)
	if len(p.Topics) == 0 || s.Chance(1, 4) {
		return
	}
	alone := s.Chance(2, 3) // no power failure can be aimed while another broker recovers from a crash
	for from := scope.From; from == scope.From || from.Add(plan.DefaultFor/2) < scope.Until; from = from.Add(plan.DefaultFor) {
		t := p.Topics[s.Pick(len(p.Topics))]
		start := from.Add(clock.Ms(100 * s.N(min(p.For, plan.DefaultFor).Ms()/400+1)))
		list := loseFollowers(p, s, faults.Target{Node: faults.Follower, Of: plan.PartitionName(t.Name, int32(s.Pick(int(t.Partitions))))}, int(t.Replicas)-1, start)
		if alone {
			p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool {
				return f.At >= from && f.At < list.End() && !slices.Contains(scope.Clients, f.Left[0].Node)
			})
		}
		addFaults(p, list)
	}
}

// loseFollowers returns faults that take n followers out of the ISR, one after the other, and keep them out for some seconds.
// The role names the next follower each time, because a clean shutdown leaves the ISR at once.
func loseFollowers(p *plan.Plan, s *engine.Stream, follower faults.Target, n int, at clock.Instant) (list faults.Schedule) {
	const untilEnd = 0
	add := func(a faults.Action, class string, lasts clock.Duration) {
		list = append(list, faults.Fault{At: at, Action: a, Class: class, Left: []faults.Target{follower}, For: lasts})
	}
	for i := range n {
		switch kind := s.Pick(3); {
		case kind == 0 && i == n-1: // it is fenced, but goes on replicating
			add(faults.Hold, plan.HeartbeatClass, untilEnd)
			at = at.Add(p.SessionTimeout())
		case kind == 1: // it returns, but cannot catch up
			add(faults.Hold, plan.ReplicationClass, untilEnd)
			add(faults.Stop, "", clock.Second)
		default:
			add(faults.Stop, "", untilEnd)
		}
		at = at.Add(clock.Ms(100 * s.Between(10, 40)))
	}
	end := at.Add(clock.Ms(100 * s.Between(10, 150))) // some outlast the session of a leader that crashes
	for i := range list {
		if f := &list[i]; f.For == untilEnd {
			f.For = end.Sub(f.At)
		}
	}
	return slices.DeleteFunc(list, func(f faults.Fault) bool { return f.At >= clock.Instant(p.For) })
}
