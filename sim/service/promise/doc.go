// Package promise (internal) checks what a service guarantees: that each record has an effect once, at least once, at most once, in order or
// in time, and that the service recovers after the faults. sim/simtest and simrun try both use it.
//
// A [Check] compares records with effects. For a violation, [Check.Explain] assembles a [Failure] from four packages:
//
//	ledger     what happened to the record
//	identity   what baselines match, from the ledger alone
//	causes     a code with the events that prove it
//	text       sentences that are filled only from those events
//
// # Invariants
//
//   - a record with an unknown outcome may have an effect or none
//   - so may a record that a share group has archived because of faults
//
// Not here: how services run (sim/bubble, sim/linux), how long a check waits, the rules of Kafka (checks).
package promise
