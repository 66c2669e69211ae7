// Package run (internal) executes a plan. It starts the cluster, ends the faults after their time,
// waits until the cluster has recovered, and reads all partitions. Then the checkers compute the
// result. A Stage is a run that its caller controls step by step. A Live run also has external
// clients.
//
// # Invariants
//
//   - a run depends on its plan alone: equal plans give equal trace hashes
//   - callbacks and options for observers do not change the run
//
// Not here: the cluster and its faults (sim/cluster/world), the clients of a Stage (sim/cluster/scripted), and the
// rules (checks).
package run
