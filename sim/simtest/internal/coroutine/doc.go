// Package coroutine lets a goroutine take turns with the simulation, and notices when it keeps its turn for too long.
//
// Not here: the processes that run on coroutines (sim/simtest).
package coroutine
