// Package gotest connects simulated runs with go test: it selects seeds by the SIM_* variables, prints replay commands, and stores
// regression cases. sim/simtest and sim/trialtest share it.
//
// # Invariants
//
//   - the default seeds and the testdata folder of a test depend only on its name, and never change between releases
//   - it imports no simulator, so that a test compiles only the one that it uses
//
// Not here: plans, runs, shrinking and reports.
package gotest
