package simtest

import (
	"slices"

	"trial/sim/service"
)

// Faults selects the random faults of a run. A test of your own code usually wants Everywhere.
//
//	NoFaults     the default: only Config.Situations and the function inject faults
//	Everywhere   your code and the brokers fail, within Kafka's guarantees
//	Deployments, Crashes, Network, Brokers
//	             one part of Everywhere
//	Unbounded    also faults after which Kafka may lose records
//	Budget, All  in Live the same as Everywhere; in Run they end no client of the test function
type Faults string

// Everywhere crashes, restarts, pauses and cuts off brokers and services, also between the work of a service and its commit. It
// stalls heartbeats, and lets some sends and transactions of services fail. Kafka's guarantees must survive all of that. In a test
// of Run without a service, it hits the group members and the transactional producers in the same way. In Live it is Budget.
// Config.Lossless also allows the broker faults that only a safe configuration survives.
const Everywhere Faults = "everywhere"

// The parts of Everywhere. They have the meaning of --faults in simrun try.
const (
	Deployments Faults = service.Deployments // clean stops of services
	Crashes     Faults = service.Crashes     // kills and pauses of services, and in Live power failures
	Network     Faults = service.Network     // cuts, delays and resets between services and brokers
	Brokers     Faults = service.Brokers     // only brokers fail
)

// These values have the meaning of simrun's --mode. They hit brokers and services, but end no client of the test function.
const (
	NoFaults  Faults = ""
	Budget    Faults = "budget"          // only faults that Kafka's guarantees must survive
	All       Faults = service.AllFaults // the same as Budget
	Unbounded Faults = "unbounded"       // any faults; the checkers compute which losses the configuration allows
)

func (f Faults) known() bool {
	return f.hitsWorkers() || slices.Contains([]Faults{NoFaults, Brokers, Budget, All, Unbounded}, f)
}

func (f Faults) sparesBrokers() bool { return f == Deployments || f == Crashes || f == Network }
func (f Faults) hitsServices() bool  { return f != NoFaults && f != Brokers }

// hitsWorkers reports whether the faults of services hit the group members and transactional producers of a test without services.
func (f Faults) hitsWorkers() bool { return f == Everywhere || f.sparesBrokers() }

// kind returns the word of package service, or "" without faults.
func (f Faults) kind() string {
	if f.hitsServices() && !f.sparesBrokers() {
		return service.AllFaults
	}
	return string(f)
}
