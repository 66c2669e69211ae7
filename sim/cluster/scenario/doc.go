// Package scenario (internal) generates plans from seeds. A scenario is a kind of plan: a workload,
// cluster settings and a mix of faults. The scenario all draws these independently, from the tables in
// crossed.go and from the table of broker configs.
//
// # Invariants
//
//   - equal seeds and options give equal plans
//   - each part of a plan has a named random stream of its own, so that a new choice in one part
//     changes no other part
//   - generators only offer configs (plan.Offer), so a setting of the user changes nothing but what depends on it
//
// Not here: the format of plans (sim/cluster/plan), and the fault mixes for all systems (faults).
package scenario
