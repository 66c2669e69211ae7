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
	return f.hitsWorkers() || slices.Contains([]faultSet{noFaults, onlyBrokers, budget, faultSet(service.AllFaults), unbounded}, f)
}

func (f faultSet) sparesBrokers() bool {
	return slices.Contains([]string{service.Deployments, service.Crashes, service.Network}, string(f))
}

func (f faultSet) hitsServices() bool { return f != noFaults && f != onlyBrokers }

// hitsWorkers reports whether the faults of services hit the group members and transactional producers of a test without services.
func (f faultSet) hitsWorkers() bool { return f == everywhere || f.sparesBrokers() }

// kind returns the word of package service, or "" without faults.
func (f faultSet) kind() string {
	if f.hitsServices() && !f.sparesBrokers() {
		return service.AllFaults
	}
	return string(f)
}

// allows reports whether the random faults include one of service.FaultKinds.
func (c config) allows(kind string) bool {
	return c.Faults.kind() == service.AllFaults || c.Faults.kind() == kind
}

func (c config) mayKill() bool { return c.allows(service.Crashes) }

func (c config) hitsSimulatedClients() bool { return c.Faults.hitsWorkers() && !c.live }

// drawsNoFaults reports whether a seed generates no faults, so that SIM_SEED alone repeats a run.
func (c config) drawsNoFaults() bool {
	return c.Faults == noFaults && !c.live && c.scenarios == nil
}

// faultPhase returns FaultsFor. A plan counts whole milliseconds, so a shorter phase is rounded up.
func (c config) faultPhase() clock.Duration {
	if c.FaultsFor > 0 && c.FaultsFor < time.Millisecond {
		return clock.Millisecond
	}
	return clock.Duration(c.FaultsFor)
}

func (c config) choices(p *plan.Plan) service.Choices { return service.ChoicesOf(p, c.Faults.kind()) }
