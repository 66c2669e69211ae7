package scenario

import (
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// rolling has short timeouts, so that several nodes are restarted before the fault phase ends. Some
// plans have more brokers than replicas.
func rolling(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	if p.Brokers == plan.DefaultBrokers {
		p.Brokers = int32(s.Between(3, 5))
	}
}

// drawRolls adds rolling restarts to the faults.
func (sc *Scenario) drawRolls(p *plan.Plan, s *engine.Stream) {
	from := min(plan.FaultsFrom, p.For/4).Ms()
	for at := s.Between(from, max(from, p.For.Ms()/2)); at < p.For.Ms(); at += s.Between(5000, 20_000) {
		f := faults.Fault{At: clock.Instant(clock.Ms(at)), Action: faults.Roll, For: clock.Ms(s.Between(50, 3000))}
		for _, n := range p.RollOrder() {
			f.Left = append(f.Left, faults.Target{Node: n})
		}
		p.Faults = append(p.Faults, f)
		if !sc.rollsAgain {
			break
		}
	}
	p.Faults = p.Faults.Sorted()
}
