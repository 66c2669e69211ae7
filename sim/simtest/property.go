package simtest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"trial/internal/escape"
	"trial/internal/lessgc"
	"trial/internal/report/overview"
	"trial/internal/service/coverage"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/property"
)

func init() {
	property.Run = runCase
	property.Wanted = func() (test string, draws []byte) { return childOrder().Test, childOrder().Draws }
}

// properties has the totals of each test that uses rapid. All its cases share them.
var properties sync.Map

// runnerOf returns the runner of a case. The test concludes after its last one.
func runnerOf(c *property.Case) *runner {
	r := newRunner(c.Test.Name(), c.Config.(Config).guided(), c.Function)
	r.drawn, r.cases = c, map[string][]outcome{}
	earlier, known := properties.LoadOrStore(c.Test, r.totals)
	if known {
		r.totals = earlier.(*totals)
	} else if runDir == "" {
		begun := time.Now()
		c.Test.Cleanup(lessgc.Borrow())
		c.Test.Cleanup(func() {
			properties.Delete(c.Test)
			if t, ok := c.Test.(*testing.T); ok && t.Skipped() {
				return
			}
			if r.emptyCases == r.passes && r.passes > 1 { // rapid has failed the test, without the reason
				for _, complaint := range r.complaints(c.Test) {
					c.Test.Log(escape.Text(complaint.Text))
				}
			}
			r.checkCases(c.Test, time.Since(begun))
			r.newExecutor(c.Test).conclude()
		})
	}
	return r
}

// checkCases requires some cases, because rapid ends with a pass when the -timeout has no room for five more.
func (r *runner) checkCases(t testing.TB, took time.Duration) {
	asked, _ := strconv.Atoi(gotest.Flag("rapid.checks")) // rapid has checked its flag
	if testing.Short() {
		asked /= 5
	}
	end, least := gotest.Deadline(t), min(asked, coverage.EnoughRounds)
	if r.passes < least && !end.IsZero() && time.Until(end) < 6*took/time.Duration(max(r.passes, 1)) {
		r.facts.Undone = append(r.facts.Undone, "a pass needs "+count(least, "rapid case"))
	}
}

// mostEmptyCases without any other one show that a property has no records. rapid would try a thousand.
const mostEmptyCases = 100

// runCase runs a case of rapid.
func runCase(c property.Case) (property.Outcome, error) {
	r := runnerOf(&c)
	p, err := r.cfg.guidedPlan(c.Seed, c.Faults)
	err = cmp.Or(r.cfg.checkGuided("rapid", "-rapid.checks"), err)
	t, isTest := c.Test.(*testing.T)
	defer r.reportTo(c.Test)()
	switch {
	case err != nil:
		return property.Outcome{}, err
	case r.live && (!isTest || c.Draws == nil || gotest.IsFuzzWorker()):
		return property.Outcome{}, errors.New("a function that takes a *LiveCluster needs rapid.Check with a *testing.T, and the rapid version in Trial's go.mod; to fuzz it, use simtest.Fuzz")
	case c.Wanted:
		c.Begin()
		r.asChild(t)
	case runDir != "" && (r.live || !c.Precedes):
		return property.Outcome{}, nil
	case r.emptyCases == r.passes && r.passes >= mostEmptyCases:
		return property.Outcome{Empty: true}, nil
	}
	r.prepare(c.Test)
	a := r.attemptOf(p)
	o := r.runOrRecall(a)
	if o.skipped && !r.live && isTest { // by the testing.T, which means the whole test; rapid's own Skip is a panic
		t.Skip(strings.Join(o.output, "\n"))
	}
	r.progress.afterCase(r.name, &o)
	return r.judgeCase(a, &o), nil
}

// runOrRecall returns the outcome of a case. While rapid shrinks, many of its attempts give the same values, and its time is limited.
func (r *runner) runOrRecall(a attempt) outcome {
	c := r.drawn
	key, repeats := c.Before+a.text(""), c.Ahead != nil && r.live && r.repeats()
	for _, o := range r.cases[key] {
		if ahead := c.Ahead(); len(ahead) >= len(o.Words) && slices.Equal(ahead[:len(o.Words)], o.Words) {
			return o
		}
	}
	rewind := func() {} // a function in another process leaves the draws of this one as they are
	if a.aims = r.live || c.Mark != nil; a.aims && !r.live {
		rewind = c.Mark()
	}
	o := r.onceAimed(c.Test, &a, a.aims, rewind)
	isRewound := false
	o.finding = (r.live || c.Mark != nil) && r.isFinding(a, &o, func(control attempt) outcome {
		rewind()
		isRewound = !r.live
		return r.once(c.Test, control)
	})
	if isRewound && !o.finding { // rapid must record the draws of the failure
		rewind()
		r.once(c.Test, a)
	}
	if o.key() == losslessKey && c.Mark != nil && !r.live { // only a recorded run has a story
		rewind()
		o.story = r.runWith(a, nil, artifacts{Story: true}, "").story
	}
	r.nameUnsimulated(c.Test, a, &o)
	if repeats && o.Draws != nil && !o.skipped {
		r.cases[key] = append(r.cases[key], o)
	}
	return o
}

func (r *runner) judgeCase(a attempt, o *outcome) property.Outcome {
	out := property.Outcome{Panic: o.panicked, Remote: r.procs != nil, Draws: o.Draws, Faults: escape.Text(o.faults(0, 0))}
	switch {
	case o.key() == timedOut:
		r.facts.Undone = []string{tooLong}
	case o.key() == clientLock:
		r.incomplete = append(r.incomplete, o.fails[0].String())
	case o.skipped:
		out.Empty = true
	case o.finding: // rapid draws another case in its place
		w := warningOfFinding("a rapid case", o, strings.TrimSpace(r.line("")+" "+r.drawn.Replay))
		r.addWarning(w)
		r.showFinding(w.text(), w.cause.Code, "", true)
		out.Text, out.Empty = escape.Text(w.text()), true
	case o.key() == "":
		r.passed(r.drawn.Test, a, o)
		r.showRun(input{name: fmt.Sprint("case ", r.passes)}, o, overview.Passed)
		r.repairs.add("a rapid case", o.Repaired)
		out.Text, out.Empty = o.passText(), o.lacksRecords()
		if out.Empty {
			r.emptyCases++
		}
	default:
		if r.live {
			shrinkLonger()
		}
		// rapid ends with its smallest case, which replaces the earlier ones.
		r.shown.Stories = slices.DeleteFunc(r.shown.Stories, func(s overview.Story) bool { return !s.Warning })
		r.showFailure(input{name: "the smallest failing case"}, o, overview.Failed, "")
		out.Output, o.output = escape.Text(strings.Join(o.output, "\n")), nil
		out.Failed, out.Text = true, escape.Text(r.describe(a, o, o, shrinking{}))
	}
	return out
}

// shrinkLonger gives rapid more than its 30 seconds, because one drawn number needs about a hundred runs.
var shrinkLonger = sync.OnceFunc(func() { gotest.SetDefault("rapid.shrinktime", cmp.Or(os.Getenv("RAPID_SHRINKTIME"), "2m")) })

// endCase takes over what a function of Live has told rapid. In a process of its own, rapid cannot report that.
func (r *runner) endCase(c *Cluster, o *outcome) {
	if r.drawn == nil || !r.drawn.Wanted {
		o.panicked = c.exit.panicked
		return
	}
	end := r.drawn.End(c.exit.panicked)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Draws, c.seen.Words, o.skipped = end.Draws, end.Words, o.skipped || end.Skipped
	if end.Failure != "" {
		c.fails = []failure{{"rapid", c.now(), end.Failure}}
	}
}
