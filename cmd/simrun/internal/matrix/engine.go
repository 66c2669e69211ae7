package matrix

import (
	"fmt"
	"slices"

	"trial/sim/cluster/plan"
	"trial/sim/report"
)

// CheckEngine returns an error if a row has a feature that the engine lacks. The engine is nil for Trial's own.
func CheckEngine(e *plan.Engine, rows []Row) error {
	if e != nil && !e.Since(4, 0) && slices.ContainsFunc(rows, func(r Row) bool { return r.Get(elr) != "0" }) {
		return fmt.Errorf("%s has no eligible leader replicas; add --set %s=0", e.Name, elr)
	}
	return nil
}

// PlanOn is Plan for an engine.
func PlanOn(e *plan.Engine, r Row, f *Fault, seed uint64) (plan.Plan, error) {
	p, err := Plan(r, f, seed)
	if err != nil || e == nil {
		return p, err
	}
	p.SetEngine(e)
	return p, p.Validate()
}

// onEngine replaces the assumptions that describe Trial's own engine.
func onEngine(list []report.Assumption, e *plan.Engine) []report.Assumption {
	for i := 0; e != nil && i < len(list); i++ {
		switch a := &list[i]; {
		case a.ID == "topology":
			a.Text = fmt.Sprintf("%d brokers of the engine %s run on %[1]d machines in one data centre. Configs that are not given have its defaults.", brokers, e.Name)
		case a.ID == "controllers" && e.Metadata == plan.FromZooKeeper:
			a.Text = "Three ZooKeeper servers run on machines of their own, with persistent disks. One of the brokers is the controller."
		}
	}
	return list
}
