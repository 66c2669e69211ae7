// Package hunt searches for failures for a time, keeps what it finds in a corpus, and merges the output of several
// machines. Open and Run make a hunt of plans, and New and RunSeeds one with any function that runs a seed. Job divides a
// hunt into shards, and Collect reads what they have printed.
//
// With the same flags, corpus and --jobs, a hunt runs the same plans in the same order. It reads the corpus plans of
// its own scenarios, and a hunt of the scenario all reads every plan. Hunts that share a corpus see each other's plans
// at their next start.
//
// Each engine has its own folder in a corpus, and a resumed hunt continues with new clusters. On another engine,
// shrinking gets 15 runs and keeps the fault times. With --try, a file that has rounds or its own faults gives one such
// run per seed.
//
// # Invariants
//
//   - a hunt depends on its Config and its corpus, and not on the speed of its runs
//   - every file of a corpus is complete at every instant
//   - a Report names what it lacks: parts without an end or without output, and runs whose lines are lost
//
// Not here: the choice of plans (cmd/simrun/explore), and flags, text and JSON lines (cmd/simrun).
package hunt
