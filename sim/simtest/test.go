package simtest

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"trial/sim/cluster/run"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/property"
)

// test is what all runs of one call of Run, Live or Fuzz share, or of one rapid case.
type test struct {
	userCode
	Name     string
	Call     int // which call in its test this is, counted from 1
	Config   config
	Function function
	Case     *property.Case // nil unless rapid has chosen the run
	TB       testing.TB     // whose methods the function may call; see reportTo. It may be nil
}

// function is the user's test function. Package simtest has one implementation for Run, and one for Live.
type function interface {
	// Play runs an attempt in this process. Only Live needs t, which must be a *testing.T.
	Play(t testing.TB, of *test, a attempt, h hooks)
	// TakeMessages makes the errors that the function reports to t fail only their own runs.
	TakeMessages(t testing.TB) (undo func())
}

// hooks receive what a run does. Only Done is required.
type hooks struct {
	Options run.RunOptions
	Note    func(note)
	Clock   *atomic.Int64 // gets the virtual time
	Done    func(outcome) // may be called before the goroutines of the test and its services have ended
}

// ReportTo names the test whose methods the function may call.
func (r *test) ReportTo(t testing.TB) (undo func()) {
	r.TB = t
	return r.Function.TakeMessages(t)
}

// TrialName is the name of the test in the file of mistakes.
func (r *test) TrialName() string {
	if r.Call > 1 {
		return fmt.Sprint(r.Name, " ", r.Call)
	}
	return r.Name
}

// Line returns the command that runs this test with the given environment variable.
func (r *test) Line(env string) string {
	if r.Case != nil {
		return strings.TrimSpace(gotest.Command(env, r.Name) + " " + r.Case.Replay)
	}
	return gotest.Command(env, r.Name)
}

func (r *test) RegressionCases() gotest.Store { return gotest.StoreOf(r.Name, r.Call) }

// Place adds the position of a goroutine to a failure, and returns its relevant frames.
func (r *test) Place(f *failure, g goroutine) []string {
	at, stack := r.Shorten(g.Frames)
	if slices.ContainsFunc(g.Frames, r.Owns) {
		f.Key += " " + at
		f.Text = at + ": " + f.Text
	}
	return stack
}
