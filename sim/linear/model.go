package linear

import (
	"fmt"
	"slices"
)

// Model is a single-threaded implementation of your system, with the state S, the input I and the output O. This is a counter:
//
//	linear.Model[int, int, int]{Step: func(sum, add int) (int, int) { return sum + add, sum + add }}
//
// All three types are compared with ==, so encode a list as a string. Reports print them with %+v. Keep request ids out of I, because
// the search is much faster if unknown operations have equal inputs.
type Model[S, I, O comparable] struct {
	Init S
	// Step returns the state after an operation, and the output that its client must get. It must be a pure function that accepts
	// any input in any state.
	Step func(state S, input I) (S, O)
	// Key is optional. It splits the history into independent parts, each of which starts with Init.
	Key func(input I) string
	// Observed is optional. It reports whether an operation with an unknown outcome may have affected any of the outputs on its
	// key. If not, the search skips it. A queue needs this, to skip the elements that nobody has dequeued. A wrong answer can cause
	// a false alarm, but no false pass.
	Observed func(input I, outputs []O) bool
}

// History records the operations of a [Model].
type History[I, O comparable] struct{ history[I, O] }

// New returns an empty history for a model.
func New[S, I, O comparable](m Model[S, I, O]) *History[I, O] {
	h := &History[I, O]{}
	h.key = m.Key
	h.isRead = func(in I) bool {
		next, _ := m.Step(m.Init, in)
		return next == m.Init
	}
	h.describe = func(o *operation[I, O]) string {
		return withResult(o, fmt.Sprintf("%+v", o.in), fmt.Sprintf("%+v", o.out))
	}
	h.prepare = func(ops []operation[I, O]) problem {
		if m.Observed != nil {
			var outputs []O
			for i := range ops {
				if ops[i].isKnown() {
					outputs = append(outputs, ops[i].out)
				}
			}
			ops = slices.DeleteFunc(ops, func(o operation[I, O]) bool { return !o.isKnown() && !m.Observed(o.in, outputs) })
		}
		return newProblem(m.Init, m.Step, ops, h.describe)
	}
	return h
}

// Call records that a client starts an operation.
func (h *History[I, O]) Call(client Client, input I) *Op[O] {
	return begin(&h.history, client, input, func(out O) (O, []operation[I, O]) { return out, nil })
}

// withResult describes an operation. result is "" if it has none.
func withResult[I, O comparable](o *operation[I, O], call, result string) string {
	switch {
	case !o.isKnown():
		return call + " (unknown outcome)"
	case result == "":
		return call
	}
	return call + " -> " + result
}

// quoted shortens a long value in the middle, because values often differ only at one end.
func quoted(value string) string {
	const end = 20
	if len(value) > 3*end {
		return fmt.Sprintf("%q...%q", value[:end], value[len(value)-end:])
	}
	return fmt.Sprintf("%q", value)
}
