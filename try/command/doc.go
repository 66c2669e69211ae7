// Package command (internal) is the command line of a trial: simrun try, simrun why try, and the part of other commands that
// reads or runs a trial.
//
// # Invariants
//
//   - simrun reaches the trial only through this package
//
// Not here: the runs (try/internal/runner), and the text of their report (try/internal/report).
package command
