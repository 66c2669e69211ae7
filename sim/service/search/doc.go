// Package search (internal) is the search of simrun try and of Go tests. It orders the runs, confirms, accepts and shrinks failures,
// retries kept ones, examines stops, and says which part of its work is not done. An Executor makes the runs: of programs, of
// simtest.Live, or of simulated clients. An Observer reports them.
//
// # Invariants
//
//   - the results depend on neither the number of jobs nor their speed, unless a time limit ends the search
//   - Facts has each failure that no entry accepts and no run has refuted, and each part of the least work that has not ended
//
// Not here: which situations exist (sim/service), what happens within a run (sim/service/rounds), the verdict (sim/green).
package search
