// Package driver chooses the runs of a Go test, shrinks and stores its failures, and gives the test its verdict.
//
// [Test], [Fuzz], [Case] and [CheckEngine] are its entry points. The other exported names serve the tests of package simtest. A seed
// passes through these files:
//
//   - plan.go selects regression cases, fault scenarios and seeds for sim/service/search
//   - executor.go runs each of them through runner.go, and judges it for the search
//   - subtests.go reports it as a subtest, after shrink.go and stored.go if it has failed
//   - conclude.go decides the test
//
// Not here: the order of runs (sim/service/search), and the run itself (sim/simtest).
package driver
