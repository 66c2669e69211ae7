// Package baseline (internal) reads, writes and matches trial-mistakes.yaml, the file with a project's baseline entries
// (simrun accept) and regression cases (simrun keep).
//
// # The file
//
// The file sits next to trial.yaml, or in the directory where the command runs. It is one YAML document of at most 1
// MiB. Conflict markers, unknown keys and unknown values are errors. Entries are sorted by id, so two branches conflict
// only if they insert at the same line; keep both entries then.
//
//   - accepted is the reason for tolerating the failure. An entry without it is a regression case.
//   - trial is the name of the trial.yaml, or the topics of the command. An entry without it applies to all tests. An
//     entry with an outdated name doesn't run, and is a coverage gap if it concerns the same topics.
//   - version is the service.Version that wrote the entry.
//   - kind, promise, subject, service and observed (see promise.Sign) say what goes wrong. A coverage gap has the kind
//     incomplete, and is matched by its subject.
//   - cause, step, harm and unproven are Trial's diagnosis. They are only displayed, except that the loss of an unusual
//     record (harm: odd-loss) and that of an ordinary one don't match. An entry for an ordinary loss does match another
//     record of an unusual input (Entry.PartOfOdd).
//   - at is the location: a function and its call, or a setting. For an error handler it is the guarded call. ".../"
//     matches any directory.
//   - situations lists the scenarios in which the failure occurs. File names, line numbers and brokers in these names
//     are ignored. Hand-written faults are listed as text.
//   - known names a known bug in a library or in Kafka. A failure with its symptom is accepted in every scenario.
//   - found-by, seed, faults and needs describe the reported run and its fault families.
//   - under has the smallest sets of fault families under which the failure occurred.
//
// simrun accept takes the files from accept: lines, or artifact directories. A directory stands for all failures,
// warnings and coverage gaps of the last test, or of the shards below it. For downloaded artifacts, run it in the
// directory in which CI runs the test.
//
// # Matching
//
// Each wrong record of a run is compared with the entries. After a match, the run continues without the affected
// records, although a crash loop or a stall still ends it.
//
// An entry never accepts another symptom, an observed sign that it doesn't list, or another location. With those facts
// equal, it accepts a record:
//
//   - in its listed scenarios
//   - in scenarios and timings that are newer than its version (service.Selection.Since); the report then asks for a refresh
//   - in any scenario, if the run shows its location and a specific sign, such as failed, reset or redelivered
//
// In detail:
//
//   - A location still matches after a file or function is renamed, or the arguments change, if the old text is gone
//     from its file. A copy of the code is a different location.
//   - An early commit, acknowledgement or response (observed: consumed) is accepted only in its listed scenarios. One
//     commit covers all deferred work, so a new buffer would lose records at the same location. If one kill or shutdown
//     suffices for the loss and the code is instrumented, the baseline also lists the scenarios that have such a fault
//     at a fixed time, because only chance decides whether they lose a record. A harmless edit can still expose the
//     loss in another scenario.
//   - A failure in a crash window matches any entry that it fits, even one that lists no window. It fails only if the
//     entry lists nothing but "kill in a window" and the work now waits a full second without a fault. In
//     uninstrumented code, an accepted early commit therefore hides a second one that only a short window exposes.
//   - Faults that are drawn anew can't be listed: those of --rounds, --for, hunts and real time, and another seed's
//     combinations. They count as listed if the sign is specific, or if they include the families in needs or under.
//   - A redelivery loop (looping) also matches an entry for a stall, crashes, rebalances or a failed check of a Go test,
//     in that entry's scenarios.
//   - Warnings from passing runs (exits, races, shutdowns, stalls, misplaced records) match by kind, service and
//     subject alone.
//
// A new bug can hide in three ways. It may occur only in listed scenarios and show no other sign or location. It may
// raise its error inside the call that an accepted handler guards. Or an accepted stall may end its runs first. In
// addition, a guarantee about a whole result fails once per round, so its entry also accepts the other differences of
// that round in the same direction. Of same-result, only the first wrong row of each table or topic has a direction.
//
// # Entries from earlier releases
//
// Read converts entries without a version (older.go), and the matcher sees only the result:
//
//   - cause and step become the signs that such a failure can have, and Entry.ByCause marks them as inferred
//   - code becomes places that stand for whole files, and an unknown location a place that stands for any file
//   - only becomes situations
//   - the name of a known problem becomes its ids
//   - the version becomes 1, or 2 if the entry has something that only version 2 wrote
//
// Three forms can hide new bugs, so each test prints a note about them. To tighten one, delete it and create the baseline
// again.
//
//   - An entry without situations, harm and at accepts every failure with its signs that is specific or has its needs,
//     within its files (code) and scenarios (only).
//   - An early commit without under accepts every early loss at its commit in any scenario, and every such
//     loss under faults that are drawn anew.
//   - A wrong result without observed has no direction.
//
// An accepted entry from before service.PipelinesTraced accepts no loss in a pipeline (ledger.Loss.InPipeline), because it may name the
// wrong service. Nor does it accept a skip by one of several services if it names none. It stays in the file until the user removes
// it, or accepts the same failure again.
//
// # Invariants
//
//   - an entry's identity contains no line number, broker or time
//   - no explanation changes what an entry accepts
//   - no location proves an early commit, except for an entry without under
//   - adding an entry preserves the user's comments and line endings
//
// Not here: the runs that try an entry (sim/service/search, sim/service/failure), and the identity of a failure
// (sim/service/identity).
package baseline
