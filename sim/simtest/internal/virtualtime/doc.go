// Package virtualtime gives package time a virtual clock, for the test function and the services of simtest.Run.
//
// It redirects that package's calls into the runtime, and passes on those of all other goroutines. A testing/synctest bubble can't do
// that job: it crashes the process once one of its timers or channels is used outside, as when t.Context ends.
//
// Not here: patching the calls (sim/internal/process), and which goroutine belongs to which run (sim/simtest).
package virtualtime
