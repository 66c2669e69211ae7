// Package shard merges the reports of the shards of trials, for simrun collect.
//
// # Invariants
//
//   - a trial passes only if each of its shards has a report, and all these reports pass
//
// Not here: which situations a shard has (sim/service), and the reading of files (cmd/simrun).
package shard
