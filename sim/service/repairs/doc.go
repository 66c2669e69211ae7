// Package repairs (internal) tells what Trial has repaired in runs that have passed: it restarts a program that has ended, and kills
// one that does not stop. The package decides which of these events are warnings.
//
// # Invariants
//
//   - an exit is a defect only if a runtime or a signal says so; in doubt the service has chosen it
//   - the faults decide whether a chosen exit is a warning; its text only tells such warnings apart
//   - any output is accepted
//
// Not here: crash loops, which break a promise (package promise); the faults that clients survive (package rounds).
package repairs
