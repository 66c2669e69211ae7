package run

import (
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// machines is implemented by world.Brokers whose nodes are machines of package sim/linux.
type machines interface {
	// Open makes the machines, before any node runs, and waits for the services. After an error there is nothing to close.
	Open(*Live) error
	// Recovering reports whether a service, or a broker that has ended for lack of one, is not back yet. If that takes too
	// long, it ends the run.
	Recovering() bool
}

// ClusterOf gives the cluster of a run to sim/linux.
func ClusterOf(s *Stage) *world.Cluster { return s.run.Cluster }

// StartEngine opens the machines of another engine for a cluster without a run. After a failure the cluster has a violation.
func StartEngine(w *world.Cluster) { (&run{Cluster: w}).startEngine() }

// startEngine opens the machines of another engine. They need a Stage for their moments, so a run without one gets it here.
func (r *run) startEngine() {
	m, ok := r.Other.(machines)
	if !ok {
		return
	}
	if r.stage == nil {
		r.stage = &Stage{}
		r.stage.attach(r)
		r.stage.inj, r.o.onFault = r.stage.injector(), r.stage.onInjected
	}
	err := m.Open(&Live{s: r.stage})
	if err != nil {
		r.Other = nil
		r.Fail(sim.Violation{Rule: world.EngineRule, Node: world.SetupID, Reason: err.Error()})
	}
}

// resumeServices continues the services that the caller of a Stage has paused or ended.
func (r *run) resumeServices() {
	if r.manualFaults == 0 {
		return
	}
	for _, name := range plan.ServiceNames(r.Plan) {
		if r.Target().Paused(name) {
			r.Target().SetPaused(name, false)
		}
		r.Target().Start(name)
	}
}

// awaitServices delays the deadlines of progress until the brokers have their services again.
func (r *run) awaitServices() bool {
	m, ok := r.Other.(machines)
	for ok && m.Recovering() {
		if !r.until(r.Now().Add(slice)) {
			return false
		}
	}
	return true
}
