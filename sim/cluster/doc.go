// Package cluster runs a simulated Kafka cluster with clients, faults and checkers. To test your own code, begin with
// package simtest, which is built on it.
//
// A [Plan] is everything that a run depends on: brokers, configs, topics, clients and faults. [Draw] generates one from
// a seed, and package simtest/gen with rapid. [Run] executes a plan and returns a [Result], which has the verdict of
// the checkers and counts acknowledged, lost and duplicated records. [Open] returns a [Stage] instead: a run in which
// you start clients, inject faults and let time pass.
//
// [Shrink] finds a smaller plan that violates the same rule. [Hunt] runs seeds with a mutant until a checker reports
// it.
//
// Most types are aliases, whose comments name their main fields and methods. Import only this package, because its
// names stay compatible.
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
