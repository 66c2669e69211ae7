// Package linsearch runs porcupine's linearizability search with a limit on steps instead of time, so that its result is the same
// on every machine. It cuts a long history into pieces, so that the cost is linear in its length.
//
// # Invariants
//
//   - a search that exceeds its budget returns porcupine.Unknown, never Ok or Illegal
//   - cutting never changes the verdict
//
// Not here: models and histories (checks/internal/blackbox/linear, checks/znodes, sim/linear).
package linsearch

import (
	"io"

	"github.com/anishathalye/porcupine"
)

// Budget counts the steps of one or more searches.
type Budget struct{ Limit, Used int64 }

// Spend counts n steps, and reports whether they were within the limit. A model calls it for work beyond its one step.
func (b *Budget) Spend(n int64) bool {
	if !b.Exhausted() {
		b.Used += n
	}
	return !b.Exhausted()
}

// Exhausted reports whether a step was over the limit.
func (b *Budget) Exhausted() bool { return b.Used > b.Limit }

// DefaultLimit returns the steps for a history of n operations. Ten million take a few seconds and less than a gigabyte.
func DefaultLimit(n int) int64 { return max(10_000_000, 50*int64(n)) }

// Check searches for a linearization. The model must have no Partition function, because porcupine searches partitions concurrently.
func (b *Budget) Check(m porcupine.Model, ops []porcupine.Operation) porcupine.CheckResult {
	return newSearch(b, m, ops, pieceOps).result()
}

// Visualize writes porcupine's HTML page. Of a long history, it shows the piece where the search got stuck and the one before.
func (b *Budget) Visualize(m porcupine.Model, ops []porcupine.Operation, w io.Writer) error {
	s := newSearch(b, m, ops, pieceOps)
	s.result()
	m.Init = func() any { return s.shown.state }
	_, info := porcupine.CheckOperationsVerbose(m, s.ops[s.shown.done:s.reached], 0)
	return porcupine.Visualize(m, info, w)
}
