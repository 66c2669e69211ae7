package scenario

import (
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// drawRefusals makes nodes respond with retriable errors, for any kind of request that the plan sends.
func drawRefusals(p *plan.Plan, s *engine.Stream) {
	var classes []faults.RefusedClass
	for _, c := range plan.RefusedClasses() {
		if p.Sends(c) {
			classes = append(classes, faults.RefusedClass{Name: c.Name, Errors: plan.RetriableErrors(c.Name), Rare: c.Rare})
		}
	}
	addFaults(p, faults.DrawRefusals(s, faultScope(p), classes))
}
