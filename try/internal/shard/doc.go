// Package shard groups the reports of shards by test, for simrun collect.
//
// --shard 2/4 takes every fourth scenario and regression case, and 0/4 means 4/4. The first shard gets all odd records.
// With --strict, a shard fails on a new warning, but only collect judges coverage gaps. collect --json prints verdict,
// text and trials. Each of the trials has the fields of a report, plus trial, shards, missing, failed and differences.
//
// # Checking that shards ran the same code
//
// Each shard records checksums, and collect fails if they differ. Checkout paths are ignored. The checksums cover:
//
//   - trial.yaml, flags, workloads, schemas, baseline and Trial's version, but not --budget, --for, --jobs or output
//     flags
//   - variables from -e, the test's files and images, but not inherited variables or the values of secrets
//   - files that a program read in any run, including a venv or node_modules, but not system files, runtimes or another
//     engine's programs
//   - a Go package's sources, embedded files and module versions, but not the Go version
//   - a jar's entries, including nested jars, but not build timestamps
//   - an executable's code and data, but not its build id or debug information; Go executables also match if they
//     record the same unmodified commit and build flags
//   - the files that both shards read in an image, but not its name or id, so each shard may build its own
//
// A file that only one shard read is compared if it is at most 1 MiB, and among the 3,000 project files nearest to the
// test.
//
// A shard invalidates its earlier report when it starts, so collect fails after a bad flag, a failed build or a kill.
// An invalid --shard value invalidates all reports in the directory. If a shard has several reports, the worst counts.
//
// # Invariants
//
//   - a test passes only if each of its shards has a report, no run failed, and no two digests differ
//   - a shard that started and left no report fails the whole, even if its test is unknown
//
// Not here: which scenarios a shard gets (sim/service), the merged report and its text (report), and reading files
// (cmd/simrun).
package shard
