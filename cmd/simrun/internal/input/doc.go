// Package input reads the files that a command line names: plans, Strimzi files and secrets. It also marks the errors
// that the user can correct.
//
// # Invariants
//
//   - every file has a size limit, and the error names it
//
// Not here: the meaning of the files (sim/cluster/plan, sim/strimzi).
package input
