package simtest

import (
	"slices"
	"time"

	"trial/clock"
	"trial/internal/service"
	"trial/sim/cluster/plan"
)

// faultSet is a simtest.Faults. Its other values are service.AllFaults and the kinds for which sparesBrokers holds.
type faultSet string

// The values.
const (
	noFaults    faultSet = ""
	everywhere  faultSet = "everywhere"
	budget      faultSet = "budget"
	unbounded   faultSet = "unbounded"
	onlyBrokers          = faultSet(service.Brokers)
)

func (f faultSet) known() bool {
	return f.HitsWorkers() || slices.Contains([]faultSet{noFaults, onlyBrokers, budget, faultSet(service.AllFaults), unbounded}, f)
}

func (f faultSet) SparesBrokers() bool {
	return slices.Contains([]string{service.Deployments, service.Crashes, service.Network}, string(f))
}

func (f faultSet) HitsServices() bool { return f != noFaults && f != onlyBrokers }

// HitsWorkers reports whether the faults of services hit the group members and transactional producers of a test without services.
func (f faultSet) HitsWorkers() bool { return f == everywhere || f.SparesBrokers() }

// Kind returns the word of package service, or "" without faults.
func (f faultSet) Kind() string {
	if f.HitsServices() && !f.SparesBrokers() {
		return service.AllFaults
	}
	return string(f)
}

// Allows reports whether the random faults include one of service.FaultKinds.
func (c config) Allows(kind string) bool {
	return c.Faults.Kind() == service.AllFaults || c.Faults.Kind() == kind
}

func (c config) MayKill() bool { return c.Allows(service.Crashes) }

func (c config) hitsSimulatedClients() bool { return c.Faults.HitsWorkers() && !c.Live }

// DrawsNoFaults reports whether a seed generates no faults, so that SIM_SEED alone repeats a run.
func (c config) DrawsNoFaults() bool {
	return c.Faults == noFaults && !c.Live && c.Scenarios == nil
}

// FaultPhase returns FaultsFor. A plan counts whole milliseconds, so a shorter phase is rounded up.
func (c config) FaultPhase() clock.Duration {
	if c.FaultsFor > 0 && c.FaultsFor < time.Millisecond {
		return clock.Millisecond
	}
	return clock.Duration(c.FaultsFor)
}

func (c config) Choices(p *plan.Plan) service.Choices { return service.ChoicesOf(p, c.Faults.Kind()) }
