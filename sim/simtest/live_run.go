package simtest

import (
	"testing"

	"trial/sim/internal/driver"
)

// Live calls fn once for each seed and fault scenario, each time with a new cluster. Unlike in [Run], all goroutines
// run in virtual time, so unmodified Kafka clients and services work.
//
// Put all assertions inside fn. Each run happens in a child process, so code after the call to Live doesn't see the
// variables that fn changed.
//
// # The deterministic runtime
//
// Live builds the test binary a second time, with a patched Go runtime. In that binary the seed also decides goroutine
// scheduling, a kill ends the service's goroutines, and net.Dial reaches the simulated brokers. The build uses the tags
// and flags of the first one, including -race and -cover. Recent binaries are cached in the directory goruntime under
// the first writable one of $TRIAL_CACHE, trial in the user's cache directory, and trial in $GOCACHE.
//
// Live falls back to the standard runtime, and reports a pass as INCOMPLETE, if:
//
//   - the go command or the source is missing, or the Go version is not supported;
//   - rebuilding the source doesn't produce the running binary. Binaries don't record -overlay, -modfile and -coverpkg,
//     so put these in GOFLAGS when you use go test -c or Windows. Except with go test on Linux, relative paths in them
//     must be relative to the package directory or one of its parents;
//   - the build has used a third of -timeout and less than three minutes remain (the next test resumes the build);
//   - SIM_PROCESS=plain is set.
//
// # The standard runtime
//
// With the standard runtime, a seed fixes the faults but not the clients' behaviour, and:
//
//   - clients must connect through Machine.DialContext, because package net is real;
//   - a kill cancels the service's context and disconnects it from the network, its Effects and its transactions, but
//     its goroutines keep running. Callbacks of time.AfterFunc can still add effects and run transactions. An effect
//     that follows the kill counts only if the record is redelivered and gets no other effect, because a fake database
//     may have marked it as done;
//   - a graceful shutdown cancels the context, but sends no SIGTERM;
//   - a pause stops only the service's network traffic;
//   - a loop that busy-polls until a deadline fails the test, which names the loop;
//   - a run may be skipped, with a warning, if a goroutine waits for a mutex whose holder is sleeping. The test fails
//     if most runs are skipped. With SIM_PROCESS=same, the clients' clocks also stop while the holder sends a request,
//     and a retry of that request ends the test;
//   - os.Exit and log.Fatal fail the run instead of restarting the service;
//   - a run that panics produces no timeline.
//
// # Cleanups and debuggers
//
// Each child process runs TestMain and the test up to the call to Live. Cleanups that fn registers run after the
// services stop, while the brokers are still up. The test's own deferred calls and cleanups follow, and then the rest
// of TestMain. Parallel runs therefore must not share a fixture with a fixed name. A failing cleanup fails its run,
// except for a goroutine leak check, such as goleak, that was registered outside fn. No cleanups run after a service
// panics.
//
// Under Delve or gdb, and with SIM_PROCESS=same, everything runs in the test's own process on the standard runtime, so
// breakpoints work. Under a debugger on linux/amd64, clients still need no dialer. The test prints the build flags that
// give a debugger the exact run, as "simrun overlay" does.
//
// # What changes a seed's run
//
//   - any change to the test, its client libraries or the Go version, and -race
//   - the binary's name in "go tool simtest -o", which kafka-go sends to the brokers
//   - goroutines outside the simulation, real sockets, and package variables that keep their values between runs
//   - maps whose keys contain values from package unique (a netip.Addr with a zone), in later runs of one process
func Live[F LiveFunction](t *testing.T, cfg Config, fn F) {
	t.Helper()
	driver.Test(t, newTest(t.Name(), cfg, fn))
}
