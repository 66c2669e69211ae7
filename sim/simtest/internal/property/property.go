// Package property connects package gen with the runs of package simtest. So simtest does not import rapid, and has no exported
// name that only gen needs.
//
// Not here: what rapid draws (sim/simtest/gen), and the runs (sim/simtest/internal/driver).
package property

import (
	"testing"

	"trial/faults"
	"trial/sim/service"
)

// Case is one call of gen.Run.
type Case struct {
	Config   any // a simtest.Config
	Function any // a simtest.Function or LiveFunction
	Seed     uint64
	Faults   func(service.Choices) faults.Schedule
	Test     testing.TB
	Rapid    any    // the *rapid.T
	Call     [2]int // which check of the test, and which call in a case of that check

	HasDraws bool   // before this call
	Repeats  bool   // rapid is shrinking a failure
	Exact    *Exact // the run that a fail file names, or nil
	IsStored bool   // without such a name

	// Draws and Flags let another process reach this case. Draws is nil if none can. In that process, Wanted marks this call.
	Draws  []byte
	Flags  []string
	Wanted bool
	// Replay is the flag of go test that draws this case first. It is "" if the case is stored or shrunk.
	Replay string
	// Before stands for the draws before the call, and Ahead has the words for those of the function. Both are for shrinking.
	Before string
	Ahead  func() []uint64

	// Begin precedes each run in this process, and end gets the panic of its function, or nil. If Begin is nil, the function draws
	// from rapid itself, and can run only once.
	Begin func() (end func(panicked any) Ending)
	Runs  int // its calls so far
}

// Exact selects a run as SIM_SEED and SIM_SHRUNK do.
type Exact struct {
	Seed   uint64
	Faults string
}

// Ending is what a function has done with its rapid.T.
type Ending struct {
	Draws   []byte
	Words   []uint64 // of these
	Output  string
	Failure string
	Skipped bool
}

// Outcome is the result of a Case.
type Outcome struct {
	Failed bool
	Text   string // the failure, or the line of a pass
	Output string // it is no part of Text, which rapid requires to repeat exactly
	Empty  bool   // the run has no records, or was skipped
	Panic  any    // of a function without Case.Begin; rapid ends a run with one
	Ran    bool   // with a stream of its own
	Draws  []byte // of its Ending; nil if its process has crashed
	Exact  Exact
}

// Package simtest sets these.
var (
	// Run runs a case.
	Run func(Case) (Outcome, error)
	// Wanted returns the test and the Case.Draws for which this process was started, if any.
	Wanted func() (test string, draws []byte)
)
