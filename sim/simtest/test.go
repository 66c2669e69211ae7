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
	name  string
	call  int // which call in its test this is, counted from 1
	cfg   config
	fn    function
	drawn *property.Case // nil unless rapid has chosen the run
	tb    testing.TB     // whose methods the function may call; see reportTo. It may be nil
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

// reportTo names the test whose methods the function may call.
func (r *test) reportTo(t testing.TB) (undo func()) {
	r.tb = t
	return r.fn.TakeMessages(t)
}

// trialName is the name of the test in the file of mistakes.
func (r *test) trialName() string {
	if r.call > 1 {
		return fmt.Sprint(r.name, " ", r.call)
	}
	return r.name
}

// line returns the command that runs this test with the given environment variable.
func (r *test) line(env string) string {
	if r.drawn != nil {
		return strings.TrimSpace(gotest.Command(env, r.name) + " " + r.drawn.Replay)
	}
	return gotest.Command(env, r.name)
}

func (r *test) regressionCases() gotest.Store { return gotest.StoreOf(r.name, r.call) }

// place adds the position of a goroutine to a failure, and returns its relevant frames.
func (r *test) place(f *failure, g goroutine) []string {
	at, stack := r.shorten(g.frames)
	if slices.ContainsFunc(g.frames, r.owns) {
		f.Key += " " + at
		f.Text = at + ": " + f.Text
	}
	return stack
}
