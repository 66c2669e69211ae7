// Package verdict has the values that a trial concludes: the failure of a run, the ruling of a checker, the notes of each run, and
// the account of each promise.
//
// # Invariants
//
//   - a pass is complete only if Account.Shortfalls is empty; a promise without an entry is a shortfall
//   - the sums of a promise are those of its entries
//
// Not here: how observations are judged (checker), and how these values are printed (report).
package verdict
