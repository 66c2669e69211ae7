// Package cluster runs a simulated Kafka cluster with generated clients, faults and invariant checkers. Use it to test
// Kafka configurations or the broker itself. To test your own code, start with package simtest, which is built on it.
//
//	plan, err := cluster.Draw(seed, cluster.Options{Acks: "all", For: 10 * clock.Second})
//	if err != nil {
//		t.Fatal(err)
//	}
//	if r := cluster.Run(plan, cluster.RunOptions{}); r.Failed() {
//		t.Error(r.Sentence())
//	}
//
// A [Plan] is everything that a run depends on: brokers, configs, topics, clients and faults. [Draw] generates one from
// a seed; package simtest/gen generates one with rapid. [Run] executes a plan. Its [Result] contains the checkers'
// verdict, and counts acknowledged, lost and duplicated records. [Shrink] reduces a failing plan to a smaller one that
// violates the same rule (invariant).
//
// The types are aliases for types in subpackages, and their comments list the supported fields and methods. Import only
// this package: the subpackages are internal.
//
// # Invariants
//
//   - a run depends only on its plan: equal plans give equal trace hashes
//   - a plan's text is complete, and parses back to the same plan
//   - losing committed records is allowed only if the plan, the fault log and the bytes that the simulated disks lost
//     explain it; the events that the engine reports show which records a new leader lacks
//
// Not here: the implementation of plans, scenarios, clusters and runs (the subpackages), the simulator (sim), the
// engine (engine/kafka), the rules (checks), flags and reports (cmd/simrun).
package cluster
