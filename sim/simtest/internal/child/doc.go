// Package child makes each run of simtest.Live in a process of its own. [Processes] builds the test binary with the deterministic
// runtime, and starts it with a folder that has the attempt. There [Serve] plays that attempt, and writes its notes to the folder at
// once. If the process crashes or hangs, the parent still has the notes, and takes the failure from the stacks.
//
// Not here: the patched runtime (sim/detruntime), and the run itself (sim/simtest).
package child
