// Package trialrun tests your own distributed system in Trial's simulator, as sim/cluster does for Kafka. The system
// needn't have anything to do with Kafka, and may live in another module. To run one in go test, use package
// sim/trialtest; docs/guide/own-system.md is the guide.
//
// A [System] describes what to test. Its New function returns a [Cast]: the server and client programs, written against
// package engine, and the checkers for one run. See examples/ownengine for a complete system.
//
// [System.Draw] generates a [Plan] from a seed: a timing profile, parameter values and a fault schedule. [System.Run]
// executes a plan, and [System.Verify] runs it twice to detect nondeterminism. [System.Hunt] runs many seeds, and
// [System.Shrink] minimizes a failure. A run goes through these phases:
//
//  1. Faults are injected.
//  2. All faults end, and the clients must make progress within a time limit.
//  3. The clients shut down, and the servers must become idle within a time limit.
//  4. The checkers run their final checks.
//
// Package sim/cluster doesn't use this package. Its stored seeds depend on the text of its plans and the hashes of its
// runs, which changes here must not affect.
//
// # Invariants
//
//   - a run depends only on its plan and its System: equal plans give equal trace hashes, or the verdict is
//     nondeterministic
//   - a plan's text is complete, and parses back to the same plan
//   - System.New creates new programs and checkers for every run; runs share nothing
//   - checkers do not change the run: the hash is final before they are called at the end
//   - nothing here depends on the kind of engine, and no exported signature needs a package that another module cannot
//     import
//
// Not here: the simulated world (sim), the faults (faults), Kafka (sim/cluster), flags, files and environment variables
// (sim/trialtest), models for linearizability (sim/linear).
package trialrun
