package simtest

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/internal/file/atomicfile"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
)

// recorder records a run for its timeline.
type recorder struct {
	testrun.Artifacts
	rec   *recording.Recording
	event func(at clock.Instant) // is called for every fact of the brokers, and for frames that the user's clients receive
}

// newRecorder makes a run fill a recording. It returns nil if neither a timeline nor a story is wanted.
func newRecorder(a testrun.Artifacts, o *run.RunOptions) *recorder {
	if a.Page == "" && !a.Story {
		return nil
	}
	r := &recorder{Artifacts: a, rec: &recording.Recording{}, event: func(clock.Instant) {}}
	trace := o.Trace
	*o = r.rec.Options()
	o.Trace = trace
	if a.Crash != nil {
		seen := o.OnFact
		o.OnFact = func(at clock.Instant, node engine.NodeID, inc engine.Incarnation, f engine.Fact) {
			seen(at, node, inc, f)
			r.event(at)
		}
	}
	return r
}

// write writes the timeline of a failed run. An error is part of the output of the run.
func (r *recorder) write(c *Cluster, p plan.Plan, o *testrun.Outcome) {
	if r == nil || o.Key() == "" {
		return
	}
	observed := r.rec.History
	defer func() { r.rec.History = observed }()
	r.rec.History = slices.Clone(observed) // the user's clients are added
	r.rec.Plan, r.rec.Result, r.rec.Checked = p, o.Result, o.Result
	promise.AddNames(r.rec, c.stage)
	if r.Story {
		o.Story = c.runStory(o, r.rec)
	}
	if r.Page == "" {
		return
	}
	if err := atomicfile.SaveFrom(r.Page, func(w io.Writer) error { return r.page(c, o).Write(w, r.rec) }); err != nil {
		o.Lines = append(o.Lines, fmt.Sprintf("cannot write the timeline: %v", err))
	}
}

// The pages that are written before a crash: the first one some time before it, then more and more often.
const (
	firstBeforeCrash = 2 * clock.Second
	mostBeforeCrash  = 24
)

// beforeCrash writes the timeline repeatedly until the process crashes, because afterwards the recording is lost.
func (r *recorder) beforeCrash(c *Cluster, p plan.Plan) {
	if r == nil || r.Crash == nil {
		return
	}
	due, written := r.Crash.At.Add(-firstBeforeCrash), 0
	r.event = func(at clock.Instant) {
		if at < due || written == mostBeforeCrash {
			return
		}
		written++
		due = at.Add(max(r.Crash.At.Sub(at)/4, clock.Microsecond))
		c.mu.Lock()
		o := testrun.Outcome{Journal: testrun.Journal{Fails: []testrun.Failure{*r.Crash}, Script: c.log.Script}}
		c.mu.Unlock()
		o.Result = run.Result{Verdict: run.Failed, Virtual: clock.Duration(max(at, r.Crash.At))}
		r.write(c, p, &o)
	}
	c.saw.Tap.OnResponse = r.event // a client may crash when it has received a frame
}

// sourceLine is the line of the test at the beginning of a failure.
var sourceLine = regexp.MustCompile(`^\S+\.go:\d+: `)

// page collects what only the test knows.
func (r *recorder) page(c *Cluster, o *testrun.Outcome) *promise.Page {
	f := o.Fails[0]
	first, _, _ := strings.Cut(f.Text, "\n")
	p := &promise.Page{Title: r.Title, Replay: r.Replay, Key: f.Key, Sentence: f.String(), Headline: sourceLine.ReplaceAllString(first, ""),
		At: f.At, Faults: o.Struck(), Steps: o.Script.Steps, Sent: c.everySent(), Services: map[string]string{}}
	if p.Story = o.Leading; f.Key == testrun.LosslessKey {
		if !r.Story { // the text of Live has no events for a loss
			loss, _ := c.lossToTell(r.rec, true)
			p.Story = loss.Story
		}
		if len(p.Story.Steps) > 0 {
			p.Story.Tone, p.Story.Headline = explain.Broken, p.Headline
		}
	}
	// The clients of Run have two histories, with different ids of records. The rules read their own, and the promises that of the tap.
	if !c.cfg.Live && c.found == nil {
		p.Sent = sentBy(c.producers)
		return p
	}
	tapped := map[int32]bool{}
	for e := range c.saw.Tap.History.All() {
		tapped[e.Client] = !c.cfg.Live
	}
	r.rec.History = slices.DeleteFunc(r.rec.History, func(e history.Event) bool { return tapped[e.Client] })
	p.Witness, p.Found = c.saw, c.found
	for _, s := range c.services {
		for _, m := range s.Machines() {
			p.Services[m] = s.Name()
		}
	}
	for _, e := range c.effects {
		p.Logs = append(p.Logs, &promise.Log{Name: e.name, Effects: e.all()})
	}
	return p
}
