package simtest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/faults"
	"trial/internal/atomicfile"
	"trial/internal/report/overview"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/coverage"
	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/internal/gotest"
)

// measureStandstill notes how long the records of a promise have stood still under faults. The process of a live run does not know
// whether go test keeps artifacts.
func (c *Cluster) measureStandstill(b *promise.Check) {
	if c.live == nil && !gotest.KeepsArtifacts() {
		return
	}
	c.mu.Lock()
	struck := c.script.story
	c.mu.Unlock()
	if len(struck) == 0 {
		return
	}
	stood := c.saw.LongestStandstill(time.Duration(struck[0].At), b.Records, b.Effects)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Stood = max(c.seen.Stood, stood)
}

// showAccepted adds the accepted mistakes of a run to the page of the test.
func (r *runner) showAccepted(in input, met search.Met) {
	if !gotest.KeepsArtifacts() {
		return
	}
	for _, a := range met.Accepted {
		r.shown.AddAccepted(cmp.Or(in.name, coverage.WithoutFaults), a.Occurrence)
	}
}

// showRun adds a run to the page of the test.
func (r *runner) showRun(in input, o *outcome, state overview.State) {
	if !gotest.KeepsArtifacts() {
		return
	}
	x := overview.Run{Name: cmp.Or(in.name, coverage.WithoutFaults), State: state, Faults: overview.StepsOf(o.struck()), Exits: xslices.Count(o.Repaired.Exits, exits.Exit.Counts), Standstill: o.Stood}
	x.Command = r.replayLine(in)
	for _, c := range o.Claims {
		x.Checked = max(x.Checked, c.Records.Checked)
	}
	switch {
	case o.skipped:
		x.Why = "its run was skipped"
	case o.key() != "":
		x.Why, _ = promise.Lines(o.fails[0].text)
	case o.unchecked() != "":
		x.State, x.Why = overview.Unchecked, o.unchecked()
	}
	r.shown.AddRun(x)
}

// showFailure adds a failed run and its story to the page. timeline is the file with its timeline, which need not exist.
func (r *runner) showFailure(in input, o *outcome, state overview.State, timeline string) {
	if !gotest.KeepsArtifacts() {
		return
	}
	r.showRun(in, o, state)
	s := overview.StoryOfText(o.fails[0].text + "\n" + o.story)
	if told := cmp.Or(o.Briefs[o.fails[0].text].Told, o.Told); told != nil && strings.Contains(s.Headline, told.Headline) { // the function may have failed before its promise did
		headline := s.Headline // it begins with the line of the test
		s = *told
		s.Headline = headline
	} else {
		if l := o.leading; len(l.Steps) > 0 && exists(timeline) { // the page shows the steps of the timeline
			s = overview.StoryOfText(o.fails[0].text)
			s.Cause, s.Should = l.Why, l.Should
		}
		s.Kind, s.Subject = string(promise.NotWorking), o.key()
	}
	s.Warning, s.Rows, s.Promise = state == overview.Warned, []string{cmp.Or(in.name, coverage.WithoutFaults)}, o.BrokenClaim
	s.AddText("Further failures", xslices.Map(o.fails[1:], failure.String)...)
	s.AddText("Faults", o.faults(0, 0))
	s.AddText("Stacks", o.stack...)
	s.AddText("Output", slices.Concat(o.ends, o.lines, o.output[max(0, len(o.output)-fewLines):])...)
	s.AddCommand("Replay", r.replayLine(in))
	html, _ := os.ReadFile(timeline)
	s.SetTimeline(html)
	r.shown.Stories = append(r.shown.Stories, s)
}

// showWarning is showFailure for a run that does not fail the test. It repeats that run for its timeline.
func (r *runner) showWarning(t testing.TB, in input, o *outcome) {
	if !gotest.KeepsArtifacts() {
		return
	}
	files := r.files(t, in.plan.Seed, in.variables())
	if r.repeats() && r.shown.HasRoom(true) {
		_, _ = r.traced(in.attempt, files) // the page says so if a story has no timeline
	}
	r.showFailure(in, o, overview.Warned, cmp.Or(o.files.Page, files.Page))
}

// showFinding adds a failure or a warning that has no events.
func (r *runner) showFinding(text, kind, subject string, isWarning bool) {
	s := overview.StoryOfText(text)
	s.Kind, s.Subject, s.Warning = kind, subject, isWarning
	r.shown.Stories = append(r.shown.Stories, s)
}

// writePage writes the page of a test that has its verdict, if go test keeps artifacts.
func (x *executor) writePage(t testing.TB) {
	t.Helper()
	if !gotest.KeepsArtifacts() {
		return
	}
	page := x.overview(t.Failed())
	for _, n := range slices.Concat(x.notes(), x.ignored.list()) {
		page.Notes = append(page.Notes, overview.Labelled{Label: "Notes", Text: n.Text, Code: n.Code})
	}
	if x.search.Situations != nil {
		x.addSituations(&page)
	}
	file := filepath.Join(t.ArtifactDir(), overview.FileName)
	if x.call > 1 {
		file = fmt.Sprintf("%s-%d.html", strings.TrimSuffix(file, ".html"), x.call)
	}
	html, err := page.HTML()
	if err == nil {
		err = atomicfile.Save(file, html)
	}
	if err != nil {
		t.Errorf("cannot write the HTML report: %v", err)
		return
	}
	t.Log("report: " + file)
}

func (r *runner) overview(failed bool) overview.Trial {
	page := overview.Trial{Head: overview.Head{Title: r.name, Facts: []string{"go test"}, Verdict: "pass", Words: "PASS"}, Evidence: r.shown}
	for _, e := range cmp.Or(r.file, new(baseline.List)).Accepted() {
		a := overview.Accepted{ID: e.ID(), Mistake: e.Sentence(), Place: e.Place(), Reason: e.Accepted}
		if slices.Contains(r.accepted, a.ID) {
			a.Runs = 1 // at least; the evidence has the runs with broken promises
		}
		page.Accepted = append(page.Accepted, a)
	}
	for _, x := range xslices.Filter(r.claims, func(x claim) bool { return x.Kind == ofPromise }) {
		page.Account = append(page.Account, *r.account.Of(x.Name))
	}
	for _, s := range page.Stories {
		if s.Promise != "" { // the account has only the runs that have passed
			xslices.FindOrAdd(&page.Account, coverage.PromiseAccount{Promise: s.Promise}, func(a *coverage.PromiseAccount) bool { return a.Promise == s.Promise })
		}
	}
	switch first := xslices.Find(page.Stories, func(s *overview.Story) bool { return !s.Warning }); {
	case failed:
		page.Verdict, page.Words = "fail", "FAIL"
		page.Headline = cmp.Or(first, &overview.Story{Headline: "The test failed; see go test's output"}).Headline
	case r.found:
		field, value := r.cfg.expectation()
		page.Headline = "The test found the failure that Config." + field + " expects: " + value
	case len(r.facts.Shortfalls) > 0:
		page.Words, page.Shortfalls = "PASS (INCOMPLETE)", r.shortfalls()
	}
	page.Note("Assumed", "a pass does not prove that there are no bugs")
	if r.passes > 0 {
		page.Note("Assumed", r.assumedSettings())
	}
	return page
}

// addSituations adds them to a page. Those without a run get their commands, too.
func (x *executor) addSituations(page *overview.Trial) {
	s := x.search.Situations
	page.Map, page.Situations = s.Map, s.Coverage
	page.Planned = xslices.Map(s.Selected(), func(listed service.Situation) string { return listed.Name })
	for _, listed := range s.Coverage.With(service.NotTried) {
		rounds, err := service.ParseSchedule(listed.Faults, func(string, faults.Fault) error { return nil })
		if err == nil && len(rounds) == 1 {
			page.AddRun(overview.Run{Name: listed.Name, Command: x.replayLine(x.inputFor(search.Attempt{Schedule: rounds}))})
		}
	}
}
