// Package exits (internal) reports the interventions that a passing run needed: Trial restarts a process that exits,
// and kills one that doesn't shut down. The package decides which of these events are warnings.
//
// # Exits
//
// Every exit is counted in a note, by error and line. These are also warnings:
//
//   - a crash: a failed assertion, a nil dereference, an index out of range, a runtime panic, or a signal such as
//     SIGSEGV, even during shutdown
//   - a report from Go's race detector, once per pair of functions, even if the process continues
//   - a failure while no fault is active, once the aftermath of the last one is over
//   - an exit with any status during routine faults (see package rounds), once per cause
//
// log.Fatal, panic(err), an exit in an error handler and other uncaught exceptions are deliberate exits, not crashes.
// An exit's cause is its error, its file, and the words of its message that contain no digits. A cause that also occurs
// without faults is not blamed on a routine fault. For exit status 0, Trial looks for that cause in a longer fault-free run as well.
//
// # Shutdowns
//
// A process that shuts down slowly or ignores the stop signal is killed after its grace period, which gives a note. One
// that receives the signal and never exits gives a warning with its thread stacks.
//
// To tell the two apart, the search repeats the run without the kill, ends the faults within two minutes, and waits ten
// minutes or twice the clients' longest timeout. It does so at most eight times per service, and only in virtual time;
// a note counts the other cases.
//
// A service that is shutting down may wait for an unavailable peer, because it may have work to save. That counts as
// slow if it exits once the peer is back. But a service that got no input in the ten seconds before the outage has
// nothing to save, and must exit anyway.
//
// --strict fails on these warnings unless the baseline accepts them. simrun hunt doesn't report them.
//
// # Invariants
//
//   - an exit is a crash only if a runtime or a signal says so; in doubt, it was deliberate
//   - the faults decide whether a deliberate exit is a warning; its text only tells such warnings apart
//   - any output is accepted
//
// Not here: crash loops, which violate a guarantee (package promise); which faults are routine (package rounds).
package exits
