// Package cluster tests the Kafka engine in the simulator. Draw generates a Plan from a seed, Run
// executes a plan, and Shrink finds a smaller plan that violates the same rule. Hunt runs seeds
// with a mutant until a checker reports it.
//
// Most names here are defined in the packages below: plan, scenario, world and run. Programs of
// users import this package, because its names stay compatible.
//
// # Invariants
//
//   - a run depends on its plan alone: equal plans give equal trace hashes
//   - the text of a plan is complete, and reads back as the same plan
//   - a loss of committed records is allowed only if the plan, the fault log and the bytes that the
//     simulated disks lost explain it; the facts of the engine show which records a new leader lacks
//
// Not here: plans, scenarios, clusters and runs (the packages below), the simulator (sim), the
// engine (engine/kafka), the rules (checks), flags and reports (cmd/simrun).
package cluster
