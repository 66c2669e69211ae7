// Package search (internal) drives the runs of simrun try and of Go tests. It orders the runs, confirms, accepts and
// shrinks failures, retries regression cases, examines slow shutdowns, and reports which required runs are missing.
//
// An [Executor] declares the faults that it supports and turns an attempt into an outcome, and an [Observer] reports
// the runs. The executors are in try/internal/runner (programs), sim/simtest (Live, simulated clients and CheckEngine)
// and script_test.go. sim/cluster/where says which executor supports which fault.
//
// # Order
//
// The search runs the fault-free run, the last failure, the regression cases, the named scenarios, the required
// scenarios, the random seeds, the advisory scenarios, and then the runs of --for. Kills in crash windows follow the
// quick scenarios, each later stage, and each batch of seeds.
//
// A regression case first replays its stored faults. Its scenario then runs with a few timings, because a code change
// can move the critical moment. If the scenario occurs in none of them, the pass has a coverage gap. Regression cases
// are skipped if the user writes faults, or names only single scenarios.
//
// # The rule for a pass
//
// verdict.Decide gives the verdict for simrun try, run, hunt and collect, and for Go tests. The first matching rule wins:
//
//   - A failure that no baseline entry accepts fails, with exit status 1.
//   - If a required run is missing, or a failure is neither confirmed nor refuted, there is no verdict, and the status
//     is 3.
//   - With --strict, a warning or coverage gap that no entry accepts fails.
//   - Without --strict, such a coverage gap makes the pass INCOMPLETE.
//   - Anything else passes.
//
// A failure in an advisory scenario is a warning, unless its harm is silent-loss (loss.go).
//
// A shard must do its share of the required runs, and simrun hunt --try one complete run under faults.
//
// Code that skips or limits work, or ignores an error, must record that in verdict.Facts, or explain in a comment why it
// is harmless. TestRedStaysRed draws outcomes, budgets, speeds, interrupts, shards and baselines, and checks each
// verdict against an independent account of the runs.
//
// # Crash windows
//
// A scenario's kill hits whichever commit comes next, so it misses a commit that is only rarely too early. The search
// therefore inspects every commit in the rounds of each passing run. Share-group acknowledgements and responses to
// requests count as commits. A crash window is an interval in which either
//
//   - a record is committed but has no output yet, or
//   - with once or at-most-once, a record has its output but can still be redelivered.
//
// The service may have an outbox, a changelog or a table of processed records, so a window proves nothing. The search
// repeats the run with a sudden-kill at that step, holding back any output already in flight, and only this run
// decides. It is named "kill in a window", or "long window" if the work had waited 250 ms with no fault to delay it.
// Such a kill fits only one exact run, so [Aimed] derives it again for shrinking, regression cases, cold restarts and
// runs without instrumentation.
//
// One window of each kind is tried, and up to two more if a much longer one appears. Kinds differ by service,
// guarantee, topics and statements; by whether the record was stored first, or its call has an Idempotency-Key; by an
// adjacent rebalance; and by the presence of other faults. windows.go bounds the runs per service. If the kill misses
// the window of a record that wasn't stored, the pass has a coverage gap.
//
// Windows are tried with quick, likely, all, the family replica-ends, --rounds and --for, provided that crashes are
// enabled. Other selections only count them. Hand-written faults, real time and the records before the first round have
// none.
//
// Finding a window needs the time of the output. That is known for records, calls and lines, and for rows whose id
// appears in statements to PostgreSQL, MySQL or Redis. Other outputs, and whole results such as same-result, are
// reported as unchecked. For rows in a service's own volume, the search still tries a commit that precedes each write.
//
// # Handovers
//
// A required scenario of simrun try that has moved a partition ends with a handover; handover.go says how it is confirmed.
// A run in which a baseline has accepted a failure gets none, and neither does a kill in a window.
//
// # Confirmation
//
// Runs first use short waits and prestarted processes to save time. A failure that relies on either is refuted only by
// the same run with full waits, or by four runs with cold restarts. If time runs out first, there is no verdict.
//
// A store that drops its writes late does so once, and a client may overwrite them before it reads. So a scenario that
// watches a linearizable store runs with up to four timings, until the chance that all of them missed it is below 1%.
//
// The wide cluster (see package service) first runs without faults. If that fails, every scenario uses the usual size,
// and simrun try warns. Shrinking tries the usual size first. If a wide run shows an accepted bug in a scenario that
// its entry doesn't list, the scenario is repeated at the usual size, and only that run counts.
//
// # Continuing after a failure
//
// With --keep-going, two failures are the same bug if one service violates a guarantee in the same way, with the same
// proven cause at the same location. Without proof, the search compares the failing step and the fault families. Unless
// --artifacts is empty, it also prepares a baseline:
//
//   - A failed scenario runs twice, once to its end, because the first wrong record may hide another bug.
//   - A loss is confirmed with full waits: once if its cause and location are proven, and otherwise in each scenario.
//   - If an entry will be limited to its listed scenarios, those with the same fault families run at three more
//     timings.
//   - A bug is shrunk only if its faults span several families, because its entry depends on them. --shrink-runs
//     shrinks every bug.
//
// These savings are harmless because the test has already failed.
//
// # Invariants
//
//   - the results depend on neither the number of jobs nor their speed, unless a time limit ends the search
//   - Facts contains each failure that no entry accepts and no run refuted, and each required run that didn't finish
//
// Not here: which scenarios exist (sim/service), what happens within a run (sim/service/rounds), the verdict
// (sim/verdict).
package search
