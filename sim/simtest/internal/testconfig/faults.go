package testconfig

import (
	"slices"
	"time"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/service"
)

// Faults is a simtest.Faults. Its other values are service.AllFaults and the kinds for which SparesBrokers holds.
type Faults string

// The values.
const (
	NoFaults    Faults = ""
	everywhere  Faults = "everywhere"
	Budget      Faults = "budget"
	Unbounded   Faults = "unbounded"
	onlyBrokers        = Faults(service.Brokers)
)

func (f Faults) known() bool {
	return f.HitsWorkers() || slices.Contains([]Faults{NoFaults, onlyBrokers, Budget, Faults(service.AllFaults), Unbounded}, f)
}

// SparesBrokers reports whether only services fail.
func (f Faults) SparesBrokers() bool {
	return slices.Contains([]string{service.Deployments, service.Crashes, service.Network}, string(f))
}

// HitsServices reports whether services fail at all.
func (f Faults) HitsServices() bool { return f != NoFaults && f != onlyBrokers }

// HitsWorkers reports whether the faults of services hit the group members and transactional producers of a test without services.
func (f Faults) HitsWorkers() bool { return f == everywhere || f.SparesBrokers() }

// Kind returns the word of package service, or "" without faults.
func (f Faults) Kind() string {
	if f.HitsServices() && !f.SparesBrokers() {
		return service.AllFaults
	}
	return string(f)
}

// Allows reports whether the random faults include one of service.FaultKinds.
func (c Config) Allows(kind string) bool {
	return c.Faults.Kind() == service.AllFaults || c.Faults.Kind() == kind
}

// MayKill reports whether the random faults include kills of services.
func (c Config) MayKill() bool { return c.Allows(service.Crashes) }

func (c Config) hitsSimulatedClients() bool { return c.Faults.HitsWorkers() && !c.Live }

// DrawsNoFaults reports whether a seed generates no faults, so that SIM_SEED alone repeats a run.
func (c Config) DrawsNoFaults() bool {
	return c.Faults == NoFaults && !c.Live && c.Scenarios == nil
}

// FaultPhase returns FaultsFor. A plan counts whole milliseconds, so a shorter phase is rounded up.
func (c Config) FaultPhase() clock.Duration {
	if c.FaultsFor > 0 && c.FaultsFor < time.Millisecond {
		return clock.Millisecond
	}
	return clock.Duration(c.FaultsFor)
}

// Choices returns the faults of services that may be added to a plan.
func (c Config) Choices(p *plan.Plan) service.Choices { return service.ChoicesOf(p, c.Faults.Kind()) }
