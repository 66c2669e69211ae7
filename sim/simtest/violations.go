package simtest

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/internal/gotest"
	"trial/sim/report"
	"trial/sim/service/baseline"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/usercode"
)

// violate fails the run with a violated guarantee. place precedes the headline, and code has the lines that explain the program's part.
func (c *Cluster) violate(key, place string, f *promise.Failure, code report.Lines) {
	key = testrun.KeyWith(f.Weakness, key)
	c.mu.Lock()
	if planned := c.log.Script.Story.Planned(); len(planned) <= promise.MostNeeded { // the report lists more of them below the timeline
		f.TellNeeded(planned)
	}
	if c.log.PlaceOf(key) == 0 {
		c.seen.FirstLoss = f.FirstLoss()
	}
	c.mu.Unlock()
	told, why, stalled := overview.StoryOf(f), report.Failure{Cause: f.Reason}, c.stalledGoroutines(f)
	if told.Headline = place + told.Headline; f.Weakness != nil {
		why.Should = told.Should
	}
	head, brief := told.Headline+append(told.Lines()[1:], code...).Below(), f.Story.Brief(f.Code, f.Loss)
	places := xslices.Filter(slices.Concat(code, stalled), func(l report.Line) bool { return l.Style == report.Indented })
	c.failed(testrun.Failure{Key: key, At: c.now(), Text: head + f.Story.Details(), Brief: head + brief.Details() + stalled.Below(),
		Pointers: append(why.Lines(), places...).Strings(), Faults: f.Faults(), Told: &told, Codes: f.Codes(), Weakness: f.Weakness})
}

// stalledGoroutines returns where a stalled service waits in the user's code. Other failures get no lines.
func (c *live) stalledGoroutines(f *promise.Failure) (l report.Lines) {
	why := f.Explanation()
	if f.Weakness != nil || !why.Waits && (f.Kind != promise.Stopped || f.Replica == "") {
		return nil
	}
	machine := cmp.Or(why.Owes, f.Replica)
	stacks := c.test.StacksBelow(c.mainGoroutine(machine))
	if len(stacks) > 0 && c.stage.Up(machine) {
		l.Add("", "the goroutines of "+machine+":")
		l.AddIndented(stacks...)
	}
	return l
}

// tolerates reports whether the run goes on after a wrong record.
func (c *Cluster) tolerates(f *promise.Failure) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	needs := c.log.Script.Tally.Families()
	return len(needs) > 0 && !search.EndsRun(f) &&
		c.seen.Met.Tolerates(c.attempt.Tolerance.Mistakes, f, c.attempt.Tolerance.Entry(search.MistakeOf(f, needs, nil)), 1, c.attempt.Tolerance.Surveys)
}

// noteMistake adds the mistake of a failure with a key. The caller holds c.mu.
func (c *Cluster) noteMistake(key string, e baseline.Entry) {
	if c.seen.Mistakes == nil {
		c.seen.Mistakes = map[string][]baseline.Entry{}
	}
	list := c.seen.Mistakes[key]
	xslices.FindOrAdd(&list, e, func(old *baseline.Entry) bool { return old.ID() == e.ID() }).Join(e)
	c.seen.Mistakes[key] = list
}

// noteAssertion adds the mistake of a failed check. Its place has all callers in the test, because checks may share a helper.
func (c *Cluster) noteAssertion(key string) {
	places := xslices.Union([]string{key}, xslices.Map(xslices.Filter(usercode.Callers(), c.test.IsInTest), usercode.Frame.At))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.noteMistake(key, testrun.OwnMistake(strings.Join(places, ", called from "), c.log.Script.Tally))
}

// measureStandstill notes how long the records of a promise have stood still under faults. A child process does not know
// whether go test keeps artifacts.
func (c *Cluster) measureStandstill(b *promise.Check) {
	if child.RunDir == "" && !gotest.KeepsArtifacts() {
		return
	}
	c.mu.Lock()
	struck := c.log.Script.Story
	c.mu.Unlock()
	if len(struck) == 0 {
		return
	}
	stood := c.saw.LongestStandstill(time.Duration(struck[0].At), b.Records, b.Effects)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Stood = max(c.seen.Stood, stood)
}
