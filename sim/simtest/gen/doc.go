// Package gen connects Trial with rapid, which draws runs, shrinks them and stores them in replay files.
//
// [Run] runs the function of a simtest.Run as a property, and [Actions] makes it a state machine. [Key] and [Value] generate
// difficult data. [Plan] generates a whole plan for cluster.Run, to test the cluster itself: brokers, settings, producers,
// groups, transactions and faults.
//
// # Invariants
//
//   - every generated plan is valid, and can be printed and parsed back
//   - a value of zero is always the mildest choice: fewer brokers, no fault instead
//     of one, a slow link instead of a power failure, an early instant instead of a
//     late one; so a shrunk plan is easy to read
//   - every choice has a label, so that rapid's output is readable
//
// Not here: plans generated from a seed (sim/cluster, Draw), whose fault mix is made to
// find bugs fast;
// fuzzing (simtest.Fuzz).
package gen
