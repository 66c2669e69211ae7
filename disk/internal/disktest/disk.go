// Package disktest is the acceptance suite for a disk that executes engine.DiskOp. The
// simulated and the real disk pass the same tests, so the simulated one behaves as a file system
// does.
//
// # Invariants
//
//   - a test relies only on what the comments of engine.DiskOp guarantee
//
// Not here: tests of other injected faults (package simdisk has its own).
package disktest

import (
	"testing"

	"trial/engine"
)

// Disk is an empty volume with number 0, which the suite tests.
type Disk interface {
	// Do starts the operations in this order, all before the first completes if the disk can, and
	// returns when all have completed. It sets Done itself and returns the operations in the order
	// of completion.
	Do(ops ...*engine.DiskOp) (completed []*engine.DiskOp)
	// Crash ends the process in the given way and starts another one on the same volume. File
	// handles are lost. If the disk does not support this kind of crash, it returns false and does
	// nothing.
	Crash(kind Crash) bool
}

// Crash is the way in which a process ends.
type Crash int

// The kinds of a crash.
const (
	// Kill loses no completed operation.
	Kill Crash = iota + 1
	// PowerFailure may lose everything that was not synced.
	PowerFailure
)

// Limiter is a Disk that can be made full. Tests that need it are skipped on other disks.
type Limiter interface {
	// Limit makes operations fail with engine.ErrNoSpace after bytes more bytes, or a few more. It
	// returns the maximum number. A negative value removes the limit.
	Limit(bytes int64) (most int64)
}

// Breaker is a Disk whose reads can be made to fail.
type Breaker interface {
	// BreakReads makes every read fail, or ends that.
	BreakReads(broken bool)
}

// Run runs the whole suite; every test opens its own empty disk.
func Run(t *testing.T, open func(t *testing.T) Disk) {
	for _, c := range suite {
		t.Run(c.name, func(t *testing.T) { c.run(t, &disk{t: t, Disk: open(t)}) })
	}
}
