// Package property connects package gen with the runs of package simtest. So simtest does not import rapid, and has no exported
// name that only gen needs.
//
// Not here: what rapid draws (sim/simtest/gen), and the run (sim/simtest).
package property

import (
	"reflect"
	"testing"

	"trial/faults"
	"trial/internal/service"
)

// Case is one run of a property.
type Case struct {
	Config   any // a simtest.Config
	Function any // a simtest.Function or LiveFunction
	Seed     uint64
	Faults   func(service.Choices) faults.Schedule
	Test     testing.TB
	Rapid    any // the *rapid.T

	// Draws and Flags let another process reach this case. Draws is nil if none can.
	Draws []byte
	Flags []string
	// Replay is the flag of go test that draws this case first. It is "" if the case is stored or shrunk.
	Replay string
	// Before stands for the draws before the call, and Ahead has the words for those of the function. Both are for shrinking.
	Before string
	Ahead  func() []uint64

	// In that process, Wanted marks this call, and Precedes the earlier calls of its case.
	Wanted, Precedes bool
	// Begin and End enclose the run there. End gets the panic of the function, or nil.
	Begin func()
	End   func(panicked any) Ending
	// Mark, unless it is nil, returns a function that lets the following draws come again.
	Mark func() (rewind func())
}

// Ending is what a function has done with its rapid.T.
type Ending struct {
	Draws   []byte
	Words   []uint64 // of these
	Failure string
	Skipped bool
}

// Outcome is the result of a Case.
type Outcome struct {
	Failed bool
	Text   string // the report of the failure, or the line of a pass
	Faults string // the part of that report which lists the faults
	Output string // of a failed run. It is no part of Text, which rapid requires to repeat exactly
	Empty  bool   // the run has no records, or was skipped
	Panic  any    // of the function or of a service; rapid ends a run with one
	Remote bool   // the function has run in another process
	Draws  []byte // of its Ending; nil if that process has crashed
}

// Package simtest sets these.
var (
	// Run runs a case.
	Run func(Case) (Outcome, error)
	// Wanted returns the test and the Case.Draws for which this process was started, if any.
	Wanted func() (test string, draws []byte)
)

// Private returns an unexported field of the struct to which p points. It is not valid if there is none.
func Private(p any, name string) reflect.Value {
	f := reflect.ValueOf(p).Elem().FieldByName(name)
	if !f.IsValid() {
		return f
	}
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}

// Field returns the address of such a field, or nil if there is none of this type.
func Field[T any](p any, name string) *T {
	f := Private(p, name)
	if !f.IsValid() {
		return nil
	}
	field, _ := f.Addr().Interface().(*T)
	return field
}
