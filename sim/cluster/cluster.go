package cluster

import (
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/shrink"
)

// Options pin parts of the plan that Draw generates. The seed determines the rest. The main fields:
//
//	Scenario     the kind of plan, as in "simrun run --scenario"
//	Mode, For    which faults are allowed, and for how long
//	Brokers      the number of nodes; 0 for about three
//	Acks         "0", "1" or "all", for all producers
//	Set, Topics  broker configs, and topics in place of the generated ones
//	NoClients    leaves out the generated clients
type Options = scenario.Options

// RunOptions say how a run is observed. The zero value checks all rules. The main fields:
//
//	Trace               gets a line for each event
//	Until               stops the run after this number of events
//	BlackBox            turns off the checkers that read the state of brokers and disks
//	OnHistory, OnFault  are called for what clients observe, and for each fault
type RunOptions = run.RunOptions

// Draw generates a plan from a seed. Each part of the plan has a named random stream of its own, so
// a new choice in one part does not change the others.
func Draw(seed uint64, o Options) (Plan, error) { return scenario.Draw(seed, o) }

// Run executes a plan and returns its result. It panics if the plan is not valid.
func Run(p Plan, o RunOptions) Result { return run.Run(p, o) }

// ParsePlan parses the text of a plan and validates it. Lines that start with # are comments.
// Errors contain the line number.
func ParsePlan(text string) (Plan, error) { return plan.ParsePlan(text) }

// Verify runs a plan twice and compares the hash, the number of events and the first violated rule.
// It returns the result of the first run, with the verdict Nondeterministic if the runs differ. The
// callbacks and the trace of the options are for the first run only.
func Verify(p Plan, o RunOptions) Result { return run.Verify(p, o) }

// ReplayLine returns the command that repeats a run from its seed. It contains all options that
// differ from the defaults, because the plan depends on them.
func ReplayLine(verb string, seed uint64, o Options) string {
	return scenario.ReplayLine(verb, seed, o)
}

// Shrink minimizes a failing plan in at most budget runs. It returns the smallest plan whose first violated invariant is
// the same as p's, that plan's result, and the number of runs. Where the failure allows it, a fault fires on an event,
// such as an acknowledgement, instead of at a fixed time.
// progress, if not nil, is called after every run.
func Shrink(p Plan, budget int, progress func(used int, best Plan)) (Plan, Result, int) {
	return shrink.Plan(p, shrink.Options{Budget: budget, Progress: progress})
}
