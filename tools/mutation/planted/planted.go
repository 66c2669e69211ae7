// Package planted (internal) is the part of command mutation that runs in the mutated binary: the switches of the mutants, and
// the loop that takes orders.
//
// # Invariants
//
//   - a mutant that is off only counts; the program does what it does without it
//   - a process has one run at a time, so the switches need no lock
//
// Not here: the choice of mutants and of runs.
package planted

import "cmp"

// Max is the largest number of mutants in one binary.
const Max = 5000

var on, changed [Max]bool

// Acts notes whether a mutant makes a difference here, and reports whether it does so and is on.
func Acts(id int, differs bool) bool {
	if differs {
		changed[id] = true
	}
	return differs && on[id]
}

// Guard is a condition that the mutant makes false.
func Guard(id int, cond bool) bool { return !Acts(id, cond) && cond }

// Less is a < b, which the mutant makes a <= b.
func Less[T cmp.Ordered](id int, a, b T) bool { return Acts(id, a == b) || a < b }

// Greater is a > b, which the mutant makes a >= b.
func Greater[T cmp.Ordered](id int, a, b T) bool { return Less(id, b, a) }

// Operand is first || rest() if or is true, and else first && rest(). The mutant drops first.
//
// A mutant that is off may call rest only if that is pure. Otherwise it counts whenever first decides, and the run in
// which it is on shows whether the value changes.
func Operand(id int, or, pure, first bool, rest func() bool) bool {
	switch {
	case first != or:
		return rest()
	case on[id]:
		before := changed[id]
		changed[id] = true // rest may panic
		value := rest()
		changed[id] = before || value != first
		return value
	case !changed[id]:
		changed[id] = !pure || !returns(rest, first)
	}
	return first
}

// returns reports whether f returns want, without a panic.
func returns(f func() bool, want bool) bool {
	defer func() { _ = recover() }()
	return f() == want
}
