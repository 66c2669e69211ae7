// Command simrun tests services against a simulated Kafka cluster, and tests that cluster itself: it runs seeds, and
// replays and shrinks failures. It also serves ordinary clients with the same engine, on real sockets and files. Run
// "simrun help" for the commands. Control characters from files and clients are escaped in all output except JSON.
//
// # JSON of run and hunt
//
// --json prints one object per run, with its "scenario", the counts of its rare code paths ("probes"), and its loss
// cases ("allowed"). With --mode lossless it also includes "margin" and "unsafe". In simrun run, "left" counts the
// seeds still to come, so that collect notices truncated output, and "undone" says why a run has no verdict.
//
// A hunt adds "new", the number of new coverage points, and "changed" if the plan wasn't generated from one seed. With
// --shard, passing runs include only "shard", "seed", "hash", "verdict", "changed" and "new". A hunt's other runs
// include "hunt". The remaining objects have a "type":
//
//   - start, only with --shard: "shard" and "host".
//   - log and error, on the standard error of a shard, also in try: "command", "shard" and "text". An error ends it.
//   - progress, every 100 runs: "shard", "runs", "seeds" (including those of earlier hunts), "plans", "situations" (the
//     number of coverage points), "failures" and "cpuSeconds".
//   - failure: "kind", "rule", "reason", "known", "file", "plan", and the "runs" and "cpuSeconds" until it was found.
//     The object is repeated at the end with "shrunk". "gate" says whether the default run generates plans like the
//     smallest one, and "outside" lists the differences; collect keeps both. --engine and --try add "logs". With --try,
//     "try" replaces the plan, with "file", "engine", "seed" and "faults", and collect merges failures by
//     "try.mistake". "occurred" lists the fault scenarios that occurred in the scenario situations. "weakness" names a
//     known weakness of an old Kafka release.
//   - summary: the progress fields, "kinds" with the run count per failure, "unreached" probes and "unchecked" rules.
//     Also "interrupted" after a signal, "undone" with the missing required runs, "engine" unless it is Trial's own,
//     and "covered" with the "families" and "work" of the scenario situations.
//
// With an engine description, each seed includes "differences" from Kafka and "accepted" failures. The last seed of
// simrun run also includes "summary", with both lists merged and "failures". A hunt puts the merged lists in its
// summary, and a shrunk failure includes "story" and "accept". Each seed of simrun run, and a hunt's summary, list
// broken features in "broken", with "code", "reason" and "accept". These fail the command even if every seed's verdict
// is "pass".
//
// # JSON of run --cluster and matrix
//
// run --cluster prints one object per fault scenario ("question"), with any "assumptions" ("id", "text", "fields"),
// "restricted" clients and "warnings". "aimedRuns" counts the timed reruns, in addition to a scenario's "runs" or a
// matrix cell's "seeds".
//
// # Plans and verdicts
//
// Of 25 consecutive seeds of the scenario core, seven focus on groups, six on transactions, five on replication, and
// one on all three. The other six cover compaction, restarts, share groups, ACLs and voters. With --engine, every seed
// covers groups, transactions and replication. About one plan in six, and every plan on another engine, ends with a
// minority of nodes that stays down.
//
// A run gets the verdict "empty" if fewer than one in 20 records were written. That doesn't apply if the cluster
// accepted some records during the faults and most records after them, or if the run shows loss case U.
//
// With more than two minutes of faults, nodes take a metadata snapshot after every 30 kB of records. CPU time can grow
// faster than --for, because checkers and coordinators reread whole logs.
//
// On another engine, explain and show report only what the network and disks reveal. why and explain --group need
// Trial's own engine.
package main
