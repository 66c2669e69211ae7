// Package linsearch runs porcupine's linearizability search with a limit on steps instead of time, so that its result is the same
// on every machine.
//
// # Invariants
//
//   - a search that exceeds its budget returns porcupine.Unknown, never Ok or Illegal
//
// Not here: models and histories (checks/internal/blackbox/linear, checks/znodes, sim/linear).
package linsearch

import "github.com/anishathalye/porcupine"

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

// Check searches for a linearization. The model must have no Partition function, because porcupine searches partitions concurrently.
func (b *Budget) Check(m porcupine.Model, ops []porcupine.Operation) porcupine.CheckResult {
	ok := porcupine.CheckOperations(b.limited(m), ops)
	switch {
	case b.Exhausted():
		return porcupine.Unknown
	case ok:
		return porcupine.Ok
	}
	return porcupine.Illegal
}

// Trace is Check for porcupine.Visualize.
func (b *Budget) Trace(m porcupine.Model, ops []porcupine.Operation) porcupine.LinearizationInfo {
	_, info := porcupine.CheckOperationsVerbose(b.limited(m), ops, 0)
	return info
}

// limited rejects every step over the limit, so that the search backtracks to its start.
func (b *Budget) limited(m porcupine.Model) porcupine.Model {
	step := m.Step
	m.Step = func(state, input, output any) (bool, any) {
		if !b.Spend(1) {
			return false, state
		}
		return step(state, input, output)
	}
	return m
}
