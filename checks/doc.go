// Package checks holds the types that all checkers share: the form of a result, the number of rule
// evaluations, and the inputs that a runner gives them.
//
// The checkers are in the packages below: partlog (L rules), linear (linearizability), txns (T rules),
// groups (G rules), invariant (W rules), converge (C rules) and liveness (V rules). Package invariant
// also decides which losses are allowed, and allowedloss adds those that only the disks show. Package bytes decodes files
// independently of the engine, blackbox runs the checkers of histories, and panel runs all checkers.
//
// # Invariants
//
//   - inputs are values: no checker can change the simulation
//   - every rule reports how often it was evaluated; zero means that nothing was checked
//   - a violation is one sentence with the offsets, nodes and epochs that contradict each other
//   - equal inputs give equal results, in the same order
//
// Not here: any rule (the packages below), any decoding (bytes).
package checks
