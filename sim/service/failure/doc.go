// Package failure (internal) reports on the runs of a described engine: its differences from Kafka, the failures that its author
// has accepted, and a shrunk plan with a story for each other kind of failure. The command and Go tests share it.
//
// # The report
//
// Two failures are of the same kind if they violate the same rule with the same code, such as "missing" for L3. A
// violation that merely follows from another one doesn't count, such as the reused offset of a lost record. Such a
// consequence must match its cause's partition and group, and a loss doesn't explain an earlier wrong offset or order.
// The code for EXIT ends with the broker's last error, without numbers and quoted text. Share group rules have only the
// code "other". The short report shows:
//
//   - the rule, its guarantee, and what violated it
//   - the cause, as far as the requests show it
//   - the faults of the shrunk plan, or else the six nearest that may matter
//   - the requests that show the violation. No deciding request is named if either of two responses may be the wrong
//     one, as for a lost record
//   - up to four lines of the broker's log, except lines that also appear before the first fault or in a fault-free run
//
// simrun run prints the event history only for the first kind of failure; -v and --json include all of them.
//
// # Time limits
//
// Once simrun run can no longer pass, it starts only the seeds that fit into 150 s, and has [VerdictTime] for runs and
// shrinking. Both count from its start, summed over all jobs. With --seeds, all seeds run. Shrinking takes up to
// [ShrinkTime], but the first kind of failure may exceed these limits. It gets eight runs to find a smaller plan, and
// continues until two faults are left or its shrinking has taken VerdictTime.
//
// A run that hits its limit after violating a rule fails. Its replay runs to the end, so it may show more failures.
// When a hunt's time is up and nothing has failed, runs in progress get another VerdictTime, or twice the mean run time
// if that is longer.
//
// # Invariants
//
//   - a shrunk plan has the kind of failure of its run, and its story is that of its replay
//   - the real time limits only how far a plan is shrunk; it changes no verdict
//
// Not here: which rules fail a run (checks), the steps of a story (sim/report/explain).
package failure
