package cluster

import "trial/sim/cluster/scenario"

// Options pin parts of the plan that Draw generates. The seed determines the rest. The main fields:
//
//	Scenario     the name of one of the Scenarios
//	Mode, For    which faults are allowed, and for how long
//	Brokers      the number of nodes; 0 for about three
//	Acks         "0", "1" or "all", for all producers
//	Set, Topics  broker configs, and topics in place of the generated ones
//	NoClients    leaves out the generated clients, for a Stage with your own
type Options = scenario.Options

// Scenario is a family of generated plans. Pass its Name in Options; Doc describes it.
type Scenario = scenario.Scenario

// DeliveryCase pairs a delivery guarantee (Promise) with one kind of fault (Meets), which is injected repeatedly. Its
// method Draw generates a plan.
type DeliveryCase = scenario.DeliveryCase

// Quarry describes a mutant, a deliberate bug that can be enabled in the broker. Its fields include an ID, a
// description (What), the Rules that should detect it, and its Difficulty.
type Quarry = scenario.Quarry

// AddedRule is an additional rule that may detect a mutant (a Quarry).
type AddedRule = scenario.AddedRule

// Difficulty is the expected number of seeds until a mutant is detected: Easy, Medium or Hard.
type Difficulty = scenario.Difficulty

// The values of Difficulty.
const (
	Easy   = scenario.Easy   // up to about 20 seeds
	Medium = scenario.Medium // up to about 1,000
	Hard   = scenario.Hard   // more, or it needs a dedicated scenario
)

// The values of DeliveryCase.Promise for consumers that commit automatically.
const (
	AutoCommit      = scenario.AutoCommit
	AutoCommitAsync = scenario.AutoCommitAsync
)

// The catalogues of mutants and scenarios.
var (
	Quarries  = scenario.Quarries  // all mutants
	Scenarios = scenario.Scenarios // all scenarios, the default of Draw first
)
