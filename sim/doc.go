// Package sim (internal) runs programs on simulated nodes: a virtual clock, a simulated
// network and simulated disks, all determined by one seed. It uses programs only
// through the contract of package engine.
//
// A World is driven from outside: NextAt returns the instant of the next step, Step
// runs one step, RunUntil runs all steps up to an instant. Faults are methods of the
// World, to be called between steps or put on the timeline with At.
//
// # Events
//
// An event for a program waits in the inbox of its node until the node is free. A node
// is free when it is not paused and the simulated processing time of its previous event
// has passed. Sends and disk operations of an event start when its processing time
// ends. All instants are on the timeline of the world.
//
// # Trace and hash
//
// Every event that reaches a program and every fault is mixed into a running 64-bit
// hash: its number, instant, node and kind, its ids and lengths, and a checksum of its
// bytes (frames, and the data that disk operations wrote or read). Events inside the
// network and the disk are not mixed in, because their effects are visible in the
// events that programs receive. The hash mixes two words with one 64x64-bit
// multiplication, whose halves are combined with xor. The checksum does the same over
// four lanes of little-endian words. Both use only integers, so that the result is the
// same on every architecture, and they are about as fast as memory can be read. Trace
// lines are formatted only if Options.Trace is set. The last event is stored as plain
// numbers, so that Lockstep can show the first difference between two worlds. Facts,
// log lines, probes and the trace text are not part of the hash.
//
// # Invariants
//
//   - two worlds with equal options take equal steps and have equal hashes,
//     independent of everything else in the operating system process
//   - no event reaches an incarnation that has ended
//   - callbacks that read facts, traces or logs do not change the run
//   - each random choice comes from a stream that is named after its purpose
//   - a panic in a program ends the run as a violation, never the process
//
// Not here: Kafka (sim/cluster), fault schedules (faults), checkers (checks).
package sim
