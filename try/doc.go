// Package try runs a service beside a simulated Kafka cluster, under faults, from a Go test. The service is an unmodified
// program: a main package, any command, or the services of a trial.yaml. [Test] takes a [Trial], and most tests need nothing else:
//
//	func TestNoOrderIsLost(t *testing.T) {
//		try.Test(t, try.Trial{Package: "../cmd/billing", In: "orders", Out: "invoices", Flags: []string{"--strict"}})
//	}
//
// Put the test into a nested module, so that Trial changes no version of the application (docs/start/go.md).
//
// [Test] fails the test with the story of a lost or repeated record. The line "rerun:" of that report builds the service again,
// and repeats only the failed run. The line "replay:" repeats it with the service as it was built last, and takes flags such as
// --shell. [Run] returns the [Result] as a value. All other types are parts of that.
//
// A trial is that of the command "simrun try". Nothing needs to be installed: the first call builds simrun from the version of
// Trial in your go.mod, which takes about two minutes. The programs stay in the folder "go" of $TRIAL_CACHE, by default
// ~/.cache/trial. $TRIAL_SIMRUN names another simrun. On Linux the service runs in virtual time, so a failure repeats exactly.
//
// # Invariants
//
//   - a trial has its own process, so parallel tests, -race and -cover do not change it
//   - that process ends with the test at the latest
//
// Not here: services as functions in the process of the test (sim/simtest).
package try
