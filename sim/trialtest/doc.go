// Package trialtest runs your own distributed system, a trialrun.System, as a Go test:
//
//	func TestStore(t *testing.T) { trialtest.Run(t, trialtest.Config{}, system) }
//
// Each seed is a subtest with random faults. The first failure is shrunk, printed with a command that reproduces it, and saved in
// testdata/simtest as a regression case, which later invocations run first. docs/guide/own-system.md is the guide. The environment
// variables are those of package simtest:
//
//	SIM_SEED=0x2a    one seed
//	SIM_SEED=random  fresh seeds, like Config.RandomSeeds
//	SIM_SEED=fixed   the default seeds, derived from the test name; failures are not saved
//	SIM_RUNS=1000    the number of seeds, or a duration such as 5m; -short runs three
//	SIM_PLAN=FILE    run a saved plan
//	SIM_SHRUNK       set by replay commands: the faults and settings to use instead of the seed's
//
// With -artifacts, a failure also leaves its plan, its trace, and porcupine's visualization of a history that is not linearizable.
// [Fuzz] lets Go's fuzzer choose the faults, and package trial/sim/trialtest/gen lets rapid choose them.
//
// Importing this package replaces crypto/rand.Reader, so that it follows the seed inside a run, also in parallel tests. It stays
// random everywhere else. Key generation and the global functions of math/rand are not seeded, nor is a copy of the reader that
// a package made earlier. For github.com/google/uuid, call uuid.SetRand(nil) in TestMain to renew its copy.
//
// # Invariants
//
//   - only the verdict trialrun.Pass passes, and a test that -timeout cuts short fails
//   - the first two seeds, every tenth and every failure run twice, to detect nondeterminism
//   - it imports neither the Kafka engine nor the supervisor
//
// Not here: the run itself (sim/trialrun), models (sim/linear), Kafka clusters (sim/simtest).
package trialtest
