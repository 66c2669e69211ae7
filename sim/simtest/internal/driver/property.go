package driver

import (
	"cmp"
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"trial/internal/machine/lessgc"
	"trial/internal/text/escape"
	"trial/sim/internal/gotest"
	"trial/sim/service/coverage"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/property"
	"trial/sim/simtest/internal/testrun"
)

// properties has the totals of each test that uses rapid. All its cases share them.
var properties sync.Map

// runnerOfCase returns the runner of a case. The test concludes after its last one.
func runnerOfCase(x *testrun.Test) *Runner {
	r, c := NewRunner(x), x.Case
	c.Test.Helper()
	earlier, known := properties.LoadOrStore(c.Test, r.totals)
	if known {
		r.totals = earlier.(*totals)
	} else if child.RunDir == "" {
		begun := time.Now()
		c.Test.Cleanup(lessgc.Borrow())
		c.Test.Cleanup(func() {
			c.Test.Helper()
			properties.Delete(c.Test)
			if t, ok := c.Test.(*testing.T); ok && t.Skipped() {
				return
			}
			if r.emptyCases == r.Passes && r.Passes > 1 { // rapid has failed the test, without the reason
				for _, complaint := range r.Complaints(c.Test) {
					c.Test.Log(escape.Text(complaint.Text))
				}
			}
			r.checkCases(c.Test, time.Since(begun))
			for _, call := range r.calls {
				call.noteGaps()
			}
			r.NewExecutor(c.Test).Conclude()
		})
	}
	return r
}

// checkCases requires some cases, because rapid ends with a pass when the -timeout has no room for five more.
func (r *Runner) checkCases(t testing.TB, took time.Duration) {
	asked, _ := strconv.Atoi(gotest.Flag("rapid.checks")) // rapid has checked its flag
	if testing.Short() {
		asked /= 5
	}
	end, least := gotest.Deadline(t), min(asked, coverage.EnoughRounds)
	if r.Passes < least && !end.IsZero() && time.Until(end) < 6*took/time.Duration(max(r.Passes, 1)) {
		r.facts.Undone = append(r.facts.Undone, "a pass needs "+count(least, "rapid case"))
	}
}

// mostEmptyCases without any other one show that a property has no records. rapid would try a thousand.
const mostEmptyCases = 100

// caseCall is what a call of gen.Run keeps from one case to the next.
type caseCall struct {
	*Executor
	key       [2]int
	hasBegun  bool                         // the regression cases have run
	discarded int                          // the latest cases in a row
	hasDraws  bool                         // in some case
	latest    testrun.Attempt              // the run that rapid repeats if the case fails
	known     map[string][]testrun.Outcome // by property.Case.Before; rapid's shrinker often draws the same values again
}

func (r *Runner) callOf(c *property.Case) *caseCall {
	i := slices.IndexFunc(r.calls, func(k *caseCall) bool { return k.key == c.Call })
	if i < 0 {
		i, r.calls = len(r.calls), append(r.calls, &caseCall{Executor: r.NewExecutor(c.Test), key: c.Call, known: map[string][]testrun.Outcome{}})
	}
	call := r.calls[i]
	if c.Repeats {
		c.Replay = call.Case.Replay
	}
	call.Runner, r.Call = r, i+1
	return call
}

// Case runs a case of rapid.
func Case(x *testrun.Test) (property.Outcome, error) {
	c := x.Case
	c.Test.Helper()
	r := runnerOfCase(x)
	t, isTest := c.Test.(*testing.T)
	defer r.ReportTo(c.Test)()
	if err := cmp.Or(r.Config.CheckGuided("rapid", "-rapid.checks"), r.Config.Check()); err != nil {
		return property.Outcome{}, err
	} else if r.Config.Live && (!isTest || c.Draws == nil || gotest.IsFuzzWorker()) {
		return property.Outcome{}, errors.New("a function that takes a *LiveCluster needs rapid.Check with a *testing.T, and the rapid version in Trial's go.mod; to fuzz it, use simtest.Fuzz")
	}
	if !c.Wanted && child.RunDir == "" {
		r.prepare(c.Test)
	}
	call := r.callOf(c)
	in := call.chosen(c.Seed, c.Faults, c.IsStored)[0]
	if c.Exact != nil {
		in = r.exactly(c.Exact.Seed, c.Exact.Faults)
	}
	switch {
	case in.err != nil:
		return property.Outcome{}, in.err
	case c.Wanted:
		child.Serve(t, x)
	case child.RunDir != "":
		return property.Outcome{}, nil
	case r.emptyCases == r.Passes && r.Passes >= mostEmptyCases:
		return property.Outcome{Empty: true}, nil
	}
	var o testrun.Outcome
	switch {
	case c.Repeats || call.failure != nil:
		o = call.again()
	case c.Begin == nil || gotest.IsFuzzWorker():
		return call.onlyOnce(in.Attempt), nil
	default:
		o = call.try(t, in)
	}
	if o.Skipped && !o.Drawn.Skipped && !r.Config.Live { // by the testing.T, which means the whole test
		t.Skip(strings.Join(o.Output, "\n"))
	}
	out := property.Outcome{Ran: true, Draws: o.Drawn.Draws, Output: escape.Text(strings.TrimSpace(o.Drawn.Output + strings.Join(o.Output, "\n")))}
	out.Exact = property.Exact{Seed: call.latest.Plan.Seed, Faults: call.latest.Shrunk()}
	if f := call.failure; f != nil && o.Key() == f.was.Key() {
		out.Failed = true
		out.Text, _, _ = strings.Cut(escape.Text(o.Printed(0).String()), "\n") // the report follows rapid's
	} else if call.discards() {
		out.Empty = true
	} else if out.Empty = o.Skipped || o.Key() == "" && o.LacksRecords(); o.Key() == "" {
		o.Output = nil
		out.Text = o.PassText()
	}
	return out, nil
}

// Code after gen.Run may assert on variables that the test function has set, which several runs would corrupt. So a case with
// several runs is skipped once they pass. After mostDiscarded such cases in a row, the next one runs only once.
const mostDiscarded = 2

func (call *caseCall) discards() bool {
	if call.discarded++; call.Case.Runs <= 1 || call.isSingle {
		call.discarded = 0
	}
	return call.discarded > 0
}

// try runs a new rapid case with its repeats. It returns the shrunk failure, or else the last run.
func (call *caseCall) try(t *testing.T, in Input) testrun.Outcome {
	t.Helper()
	x, hadFailed, isStored := call.Executor, t.Failed(), call.Case.IsStored || call.Case.Exact != nil
	x.Seeds, x.told, x.inline, in.hasDraws = selectSeeds(t, x.Config), &Ran{}, true, x.Case.HasDraws
	if given, replays := x.replayed(t); replays && !isStored {
		in, isStored = given, true
	}
	call.latest, x.isSingle = in.Attempt, isStored || call.discarded == mostDiscarded
	if !isStored && !call.hasBegun {
		call.hasBegun = true
		x.tryKept()
	}
	x.tryChosen([]Input{in})
	if x.choices == 1 && in.final && x.failure == nil {
		x.warnIfMissed(x.told)
	}
	call.hasDraws = call.hasDraws || x.Case.HasDraws || len(x.told.Drawn.Words) > 0
	switch f := x.failure; {
	case f != nil:
		t.ArtifactDir() // its own cleanup must come later
		t.Cleanup(x.reportFailure)
		if call.latest = f.in.Attempt; x.Config.Live {
			shrinkLonger()
		}
		return *f.small
	case t.Failed() && !hadFailed: // no run can show this again
		t.FailNow()
	case x.Search.HasEnded():
		x.facts.Undone = []string{testrun.TooLong}
	case x.told.Key() == "" && !x.told.Skipped && x.told.LacksRecords():
		x.emptyCases++
	}
	return x.told.Outcome
}

// noteGaps passes on the coverage gaps of the search.
func (call *caseCall) noteGaps() {
	call.t.Helper()
	for _, gap := range call.Search.Facts().Shortfalls {
		needsOtherDraws := gap.Code == search.UntestedCase && call.hasDraws
		if !needsOtherDraws && !call.t.Failed() {
			call.leaveOut(call.t, gap.Subject, gap.Text)
		}
	}
}

// again repeats the latest run with the draws of the present case.
func (call *caseCall) again() testrun.Outcome {
	c, f := call.Case, call.failure
	if f == nil { // the property has failed outside this call
		return call.once(c.Test, call.latest)
	} else if f.was.EndsTest() || c.Ahead == nil && !c.Test.Failed() || !c.HasDraws && len(f.was.Drawn.Words) == 0 {
		return *f.small
	} else if c.Test.Failed() && call.repeats() { // rapid shows its smallest case
		f.small = call.rerunForReport(c.Test, f.in, new(call.runForReport(c.Test, f.in)), f.small)
		return *f.small
	}
	mayRecall := call.repeats()
	for _, o := range call.known[c.Before] {
		if mayRecall && len(c.Ahead()) >= len(o.Drawn.Words) && slices.Equal(c.Ahead()[:len(o.Drawn.Words)], o.Drawn.Words) {
			return o
		}
	}
	var o testrun.Outcome
	if a := call.latest; call.repeats() {
		a.Screened = call.showsScreened(f.was)
		o = call.Repeat(a, f.was.Key())
	} else {
		o = call.once(c.Test, a)
	}
	if mayRecall && o.Drawn.Draws != nil && !o.Skipped {
		call.known[c.Before] = append(call.known[c.Before], o)
	}
	call.progress.tell(call.Name, "rapid is shrinking the draws")
	return o
}

// onlyOnce is for a case without time or means for a second run.
func (r *Runner) onlyOnce(a testrun.Attempt) property.Outcome {
	o := r.once(r.Case.Test, a)
	out := property.Outcome{Ran: r.Case.Begin != nil, Draws: o.Drawn.Draws, Panic: o.Panicked, Failed: o.Key() != ""}
	if out.Empty = o.Skipped || !out.Failed && o.LacksRecords(); out.Failed {
		out.Text = gotest.Text(r.Describe(a, &o, &o, Shrinking{}))
	} else if !o.Skipped {
		r.Passed(r.Case.Test, a, &o)
	}
	return out
}

// shrinkLonger gives rapid more than its 30 seconds, because one drawn number needs about a hundred runs.
var shrinkLonger = sync.OnceFunc(func() { gotest.SetDefault("rapid.shrinktime", cmp.Or(os.Getenv("RAPID_SHRINKTIME"), "2m")) })
