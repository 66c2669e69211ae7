// Package must stops a run on a broken invariant.
//
// An operating error (such as a full disk or a refused connection) is a value. A broken invariant
// (such as a high watermark above the log end) is a bug: if the program continued, the failure
// would appear far from its cause. The simulator reports a Violation as a failed run with the rule
// ASSERT; the real host stops only the node.
//
// # Invariants
//
//   - a Violation is a panic that an engine never recovers
//
// Not here: errors that can occur in a correct engine.
package must

import "fmt"

// Violation is the panic value of Hold and Fail.
type Violation struct {
	Reason string
	Format string // of Reason; it is equal for all violations of one invariant
}

func (v Violation) Error() string { return "broken invariant: " + v.Reason }

// Hold panics with a Violation if ok is false. It formats the arguments only in that case.
func Hold(ok bool, format string, args ...any) {
	if !ok {
		panic(Violation{fmt.Sprintf(format, args...), format})
	}
}

// Fail panics with a Violation.
func Fail(format string, args ...any) { panic(Violation{fmt.Sprintf(format, args...), format}) }
