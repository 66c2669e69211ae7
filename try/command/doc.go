// Package command (internal) is the command line of a trial: simrun try, simrun why try, and the part of other commands that
// reads or runs a trial.
//
// # Invariants
//
//   - simrun and package try reach the trial only through this package, so both accept the same flags
//
// Not here: the runs (try/internal/runner), and the text of their report (try/internal/report).
package command
