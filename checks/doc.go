// Package checks (internal) defines the invariants ("rules") that Trial checks in every run, and the types that all
// checkers share. Users meet it only in results: a [Violation] names a rule by its code, such as L1. This prints the
// catalogue, which is also in docs/reference/rules.md and checks/README.md:
//
//	for _, r := range checks.Rules() {
//		fmt.Println(r.Code, r.Name)
//	}
//
// The checkers are in subpackages: partlog (L rules), linear (linearizability), txns (T rules), groups (G rules),
// invariant (W rules), converge (C rules) and liveness (V rules). Package invariant also decides which data losses
// Kafka allows, and allowedloss adds those that are visible only on disk. Package bytes decodes files independently of
// the engine, blackbox runs the checkers that need only client histories, and panel runs all checkers.
//
// An allowed loss divides a partition's history into "eras" (see [EraEnd]). Some rules compare events only within one
// era.
//
// # Invariants
//
//   - inputs are values: no checker can change the simulation
//   - every rule reports how often it was evaluated; zero means that nothing was checked
//   - a violation is one sentence that names the conflicting offsets, nodes and epochs
//   - equal inputs give equal results, in the same order
//
// Not here: the implementation of any rule (the subpackages), any decoding (bytes).
package checks
