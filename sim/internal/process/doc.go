// Package process gives a testing/synctest bubble simulated processes: sets of goroutines that
// can be killed and paused together, as an operating system does with a process. It needs a program that
// is built with the patched runtime of sim/detruntime (simrun test). With Go's own runtime
// CanKill is false, and the functions only start goroutines.
//
// # Invariants
//
//   - a goroutine or timer belongs to the process of the goroutine that starts it, also if another one
//     cancels the context of a context.AfterFunc
//   - a kill runs no deferred function, and lets no goroutine of the process run again
//   - a file belongs to the process that opens it, and a file lock to the process that takes it
//   - the same seed and the same calls end the same goroutines at the same points
//
// Not here: connections and restarts (sim/bubble).
package process
