// Package parallel spreads runs over the processors.
//
// # Invariants
//
//   - InOrder reports results in the order of their numbers, however long each takes
//   - its memory does not grow with the number of runs
//
// Not here: what a run is.
package parallel
