// Package clientlink (internal) connects code that is no state machine to the simulated network: Go functions (sim/bubble), and programs
// (sim/linux), which include other brokers. Such code has sockets with bytes, and the network carries frames. The package has
// their ports, links and frames, the moments at which faults can begin, and the back-off of restarts.
//
// # Invariants
//
//   - nothing is queued: each method has its effect at once, and says whether it needs an event of its node
//   - only the moments may end a node, and they are called between two events
//
// Not here: when the code runs, and its buffers. Each of the two packages has its own order of work.
package clientlink
