// Package amount has amounts of data: sizes, rates and times as people write them, and how much a log retains.
//
// # Invariants
//
//   - a number without a unit is an error
//
// Not here: the size of a cluster (cmd/simrun/sizing).
package amount
