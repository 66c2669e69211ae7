// Package try runs "simrun try" from a Go test. It runs your unmodified service against a simulated Kafka cluster,
// injects faults, and checks for lost and duplicated records. The service can be a main package, any command, or the
// services in a trial.yaml. Most tests only need to pass a [Trial] to [Test]:
//
//	func TestNoOrderIsLost(t *testing.T) {
//		try.Test(t, try.Trial{Package: "../cmd/billing", In: "orders", Out: "invoices", Flags: []string{"--strict"}})
//	}
//
// Put the test in a nested module, so that Trial's dependencies don't change your application's (docs/start/go.md). To
// inspect the [Result] yourself instead of failing a test, call [Run].
//
// On failure, Test prints the affected record's event history and two commands. "rerun:" rebuilds the service and
// repeats only the failed run. "replay:" repeats that run with the last build, and accepts flags such as --shell. On
// Linux the service runs in virtual time, so failures reproduce exactly.
//
// There is nothing to install. The first call builds simrun from the Trial version in your go.mod, which takes about
// two minutes. Binaries are cached in $TRIAL_CACHE/go; $TRIAL_CACHE defaults to ~/.cache/trial. Set $TRIAL_SIMRUN to
// use another simrun binary.
//
// # Invariants
//
//   - each call runs in its own process, so parallel tests, -race and -cover don't affect it
//   - that process never outlives the test
//
// Not here: services that run as functions inside the test process (sim/simtest).
package try
