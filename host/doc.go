// Package host runs programs of package engine in a real process. Each node has one event loop.
// Sockets (net/tcpnet), files (disk/osdisk) and long computations run on other goroutines, which
// send their results back in batches. The loop itself does small writes, unless the disk is slow.
//
// A Node is one incarnation. A Group is a set of nodes that can be killed and started again with
// the same addresses and the same data.
//
// # Invariants
//
//   - a program is called from one goroutine, one event at a time, and no host
//     method calls it back before returning; if a write blocks that goroutine, another
//     one takes its place
//   - Now is fixed during an event
//   - after a node has ended, nothing of it remains: no goroutine, no open socket, no open
//     file, no event
//   - a panic of a program ends only its own node
//
// If a connection is closed while frames wait for the request window, the program gets them before
// Closed. So a producer with acks=0 can send and close.
//
// Not here: wire formats, disk layouts, the work of a program.
package host
