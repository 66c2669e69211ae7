// Package gen runs Trial tests under rapid (pgregory.net/rapid), which chooses the seeds, and shrinks and saves your own
// draws. [Run] turns a simtest.Run or simtest.Live test function into a property:
//
//	func TestBilling(t *testing.T) {
//		rapid.Check(t, func(t *rapid.T) { gen.Run(t, cfg, billing) })
//	}
//
// [Actions] drives such a test as a state machine. [Key] and [Value] generate edge-case data. To test the cluster
// itself, [Plan] generates a complete plan for cluster.Run: brokers, settings, producers, groups, transactions and
// faults.
//
// # Invariants
//
//   - every generated plan is valid, and can be printed and parsed back
//   - zero is always the mildest choice, so a shrunk plan is easy to read: fewer brokers, no fault, a slow link instead
//     of a power failure, an early instant instead of a late one
//   - every choice has a label, so that rapid's output is readable
//
// Not here: plans generated from a seed (sim/cluster, Draw), whose fault mix is tuned to find bugs fast; fuzzing
// (simtest.Fuzz).
package gen
