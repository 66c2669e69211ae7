package testrun

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"trial/sim/cluster/run"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/property"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/usercode"
)

// Test is what all runs of one call of Run, Live or Fuzz share, or of one rapid case.
type Test struct {
	usercode.Code
	Name     string
	Call     int // which call in its test this is, counted from 1
	Config   testconfig.Config
	Function Function
	Case     *property.Case // nil unless rapid has chosen the run
	TB       testing.TB     // whose methods the function may call; see ReportTo. It may be nil
}

// Function is the user's test function. Package simtest has one implementation for Run, and one for Live.
type Function interface {
	// Play runs an attempt in this process. Only Live needs t, which must be a *testing.T.
	Play(t testing.TB, of *Test, a Attempt, h Hooks)
	// TakeMessages makes the errors that the function reports to t fail only their own runs.
	TakeMessages(t testing.TB) (undo func())
}

// Hooks receive what a run does. Only Done is required.
type Hooks struct {
	Options run.RunOptions
	Note    func(Note)
	Clock   *atomic.Int64 // gets the virtual time
	Done    func(Outcome) // may be called before the goroutines of the test and its services have ended
}

// ReportTo names the test whose methods the function may call.
func (r *Test) ReportTo(t testing.TB) (undo func()) {
	r.TB = t
	return r.Function.TakeMessages(t)
}

// TrialName is the name of the test in the file of mistakes.
func (r *Test) TrialName() string {
	if r.Call > 1 {
		return fmt.Sprint(r.Name, " ", r.Call)
	}
	return r.Name
}

// Line returns the command that runs this test with the given environment variable.
func (r *Test) Line(env string) string {
	if r.Case != nil {
		return strings.TrimSpace(gotest.Command(env, r.Name) + " " + r.Case.Replay)
	}
	return gotest.Command(env, r.Name)
}

// RegressionCases returns the test's folder in testdata.
func (r *Test) RegressionCases() gotest.Store { return gotest.StoreOf(r.Name, r.Call) }

// Place adds the position of a goroutine to a failure, and returns its relevant frames.
func (r *Test) Place(f *Failure, g usercode.Goroutine) []string {
	at, stack := r.Shorten(g.Frames)
	if slices.ContainsFunc(g.Frames, r.Owns) {
		f.Key += " " + at
		f.Text = at + ": " + f.Text
	}
	return stack
}
