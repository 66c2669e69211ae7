// Package enginetest (internal) is the test suite that every host must pass: the simulator and the
// real one. The test of a host calls Run with a function that builds a Harness.
//
// # Invariants
//
//   - the state of a node's program is used only in events of that node: in the program's
//     own handlers and in functions passed to Harness.Do and Await
//   - tests depend only on the order of events, never on their duration
//
// Not here: faults that only a simulator can inject (tested in packages sim, simnet and simdisk),
// the test suite for disks (package disktest).
package enginetest

import (
	"testing"

	"trial/engine"
)

// Spec has the nodes that one test needs.
type Spec struct{ Nodes []NodeSpec }

// NodeSpec is the configuration of one node.
type NodeSpec struct {
	ID engine.NodeID
	// New makes the program of one incarnation. Start calls it before it returns.
	New func() engine.Program
	// Listeners is the number of listeners; the harness chooses their addresses.
	Listeners int
	// Volumes is the number of empty volumes.
	Volumes int
	// MaxFrame is the largest frame that the node accepts, in bytes; 0: the default of the host.
	MaxFrame int
}

// Harness runs the nodes of one test on one host. No node runs before Start. The harness overwrites
// released buffers, and cleans up with t.Cleanup.
//
// Only the goroutine of the test may call its methods.
type Harness interface {
	// Addr returns the address of a listener. It is known before the node starts, and is the same in
	// every incarnation.
	Addr(n engine.NodeID, l engine.ListenerID) string
	// Start starts the next incarnation of a node that is not running.
	Start(n engine.NodeID)
	// Kill ends the process at once, as SIGKILL does. When it returns, nothing of that incarnation
	// runs any more. Completed writes to its files are kept.
	Kill(n engine.NodeID)
	// Stop causes a call of Program.Stop, as SIGTERM does, and does not wait.
	Stop(n engine.NodeID)
	// Ended reports whether the latest incarnation ended by Host.Exit, with the error that it was
	// given.
	Ended(n engine.NodeID) (ended bool, err error)
	// Do runs f as an event of the node's running incarnation and waits for it.
	Do(n engine.NodeID, f func())
	// Await runs all nodes until cond is true. cond is called in events of n. After a time limit (10
	// s on a real host, 60 s of simulated time) it returns false.
	Await(n engine.NodeID, cond func() bool) bool
	// AwaitEnd runs all nodes until the current incarnation of n has ended by Host.Exit. After the
	// time limit of Await it returns false.
	AwaitEnd(n engine.NodeID) bool
}

// VolumeLimiter is a Harness that can make a volume full. Tests that need it are skipped on other
// harnesses.
type VolumeLimiter interface {
	// LimitVolume makes operations fail with engine.ErrNoSpace after bytes more bytes. A negative
	// value removes the limit.
	LimitVolume(n engine.NodeID, v engine.VolumeID, bytes int64)
}

// Run runs the whole suite; every test builds its own harness with start.
func Run(t *testing.T, start func(t *testing.T, spec Spec) Harness) {
	for _, c := range suite {
		t.Run(c.name, func(t *testing.T) { c.run(t, start) })
	}
}

type startFunc = func(t *testing.T, spec Spec) Harness
