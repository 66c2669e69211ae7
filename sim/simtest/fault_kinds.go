package simtest

import "trial/sim/service"

// Faults selects a run's random faults. To test your own code, you usually want Everywhere.
//
//	NoFaults     the default: only Config.Situations and the test function inject faults
//	Everywhere   your code and the brokers fail, within Kafka's guarantees
//	Deployments, Crashes, Network, Brokers
//	             one subset of Everywhere
//	Unbounded    adds faults after which Kafka may lose records
//	Budget, All  in Live, the same as Everywhere
//
// In Run, the value also decides what is hit and whether configs are randomized. "Clients" are the group members and
// transactional producers in a test without a service:
//
//	                               brokers  services  clients  configs not in Set
//	NoFaults                       no       no        no       Kafka's defaults
//	Everywhere                     yes      yes       yes      Kafka's defaults
//	Crashes, Deployments, Network  no       yes       yes      Kafka's defaults
//	Budget, Unbounded              yes      yes       no       random
//	Brokers                        yes      no        no       random
//
// Long pauses and stalls there outlast Kafka's default session and transaction timeouts, but not larger ones. A test
// with ten or more seeds fails if random faults were meant to hit its clients and none did.
type Faults string

// Everywhere crashes, restarts, pauses and partitions both brokers and services, including between a service's work and
// its commit. It also stalls heartbeats, and makes some sends and transactions fail. Kafka's guarantees must survive
// all of this. In a Run test without a service, it hits the group members and transactional producers instead. In Live
// it equals Budget. With Config.Lossless, it includes the broker faults that only a safe configuration survives.
const Everywhere Faults = "everywhere"

// Subsets of Everywhere. They match the values of "simrun try --faults", except that a pause replaces the stall of a
// single thread, and no fault lasts a minute.
const (
	Deployments = Faults(service.Deployments) // graceful shutdowns of services
	Crashes     = Faults(service.Crashes)     // kills and pauses of services, and in Live power failures
	Network     = Faults(service.Network)     // network partitions, delays and resets between services and brokers
	Brokers     = Faults(service.Brokers)     // only brokers fail
)

// These values match simrun's --mode. They hit brokers and services, but never kill a client that the test function
// started.
const (
	NoFaults  Faults = ""
	Budget    Faults = "budget"                  // only faults that Kafka's guarantees must survive
	All              = Faults(service.AllFaults) // the same as Budget
	Unbounded Faults = "unbounded"               // any faults; the checkers compute which losses the configuration allows
)
