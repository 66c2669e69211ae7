// Package coverage (internal) decides what the runs of a trial or of a Go test have shown: which promises they could have broken,
// and which failures a known problem explains.
//
// # Invariants
//
//   - a pass is complete only if Account.Shortfalls is empty; a promise without an entry is a shortfall
//   - the sums of a promise are those of its entries
//
// Not here: whether a promise is broken (sim/service/promise), and how runs are executed and printed (try, sim/simtest).
package coverage
