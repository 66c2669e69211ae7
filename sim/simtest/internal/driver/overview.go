package driver

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/sim/internal/gotest"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testrun"
)

// showAccepted adds the accepted mistakes of a run to the page of the test.
func (r *Runner) showAccepted(in Input, met search.Met) {
	if !gotest.KeepsArtifacts() {
		return
	}
	for _, a := range met.Accepted {
		r.shown.AddAccepted(cmp.Or(in.name, coverage.WithoutFaults), a.Occurrence)
	}
}

// showRun adds a run to the page of the test.
func (r *Runner) showRun(in Input, o *testrun.Outcome, state overview.State) {
	if !gotest.KeepsArtifacts() {
		return
	}
	x := overview.Run{Name: cmp.Or(in.name, coverage.WithoutFaults), State: state, Faults: overview.StepsOf(o.Struck()), Exits: xslices.Count(o.Exits, exits.Exit.Counts), Standstill: o.Stood}
	x.Command = r.replayLine(in)
	for _, c := range o.Claims {
		x.Checked = max(x.Checked, c.Records.Checked)
	}
	switch {
	case o.Skipped:
		x.Why = "its run was skipped"
	case o.Key() != "":
		x.Why, _ = promise.Lines(o.Fails[0].Text)
	case o.WhyUnchecked() != "":
		x.State, x.Why = overview.Unchecked, o.WhyUnchecked()
	}
	r.shown.AddRun(x)
}

// showFailure adds a failed run and its story to the page. timeline is the file with its timeline, which need not exist.
func (r *Runner) showFailure(in Input, o *testrun.Outcome, state overview.State, timeline string) {
	if !gotest.KeepsArtifacts() {
		return
	}
	r.showRun(in, o, state)
	s := overview.StoryOfText(o.Fails[0].Text + "\n" + o.Story)
	if told := o.Fails[0].Told; told != nil {
		s = *told
	} else {
		if l := o.Leading; len(l.Steps) > 0 && exists(timeline) { // the page shows the steps of the timeline
			s = overview.StoryOfText(o.Fails[0].Text)
			s.Cause, s.Should = l.Why, l.Should
		}
		s.Kind, s.Subject = string(promise.NotWorking), o.Key()
	}
	s.Warning, s.Rows, s.Promise = state == overview.Warned, []string{cmp.Or(in.name, coverage.WithoutFaults)}, cmp.Or(o.BrokenClaim, testrun.CheckOf(o.Key()))
	s.AddText("Further failures", xslices.Map(o.Fails[1:], testrun.Failure.String)...)
	s.AddText("Faults", o.FaultsExcept(0, 0, nil))
	s.AddText("Stacks", o.Stack...)
	s.AddText("Output", slices.Concat(o.Ends, o.Lines, o.Output[max(0, len(o.Output)-testrun.FewLines):])...)
	s.AddCommand("Replay", r.replayLine(in))
	html, _ := os.ReadFile(timeline)
	s.SetTimeline(html)
	r.shown.Stories = append(r.shown.Stories, s)
}

// warnOfFailed adds the warning of a failed run that does not fail the test, and returns its text. It repeats that run for its timeline.
func (r *Runner) warnOfFailed(t testing.TB, in Input, o *testrun.Outcome, w report.Warning) string {
	r.Warnings = append(r.Warnings, w)
	if gotest.KeepsArtifacts() {
		files := r.files(t, in.Plan.Seed, in.Variables())
		if r.repeats() && r.shown.HasRoom(true) {
			r.Traced(t, in.Attempt, files) // the page says so if a story has no timeline
		}
		r.showFailure(in, o, overview.Warned, cmp.Or(o.Files.Page, files.Page))
	}
	return w.Lines("").String()
}

// showFinding adds a failure or a warning that has no events.
func (r *Runner) showFinding(text, kind, subject string, isWarning bool) {
	s := overview.StoryOfText(text)
	s.Kind, s.Subject, s.Warning = kind, subject, isWarning
	r.shown.Stories = append(r.shown.Stories, s)
}

// writePage writes the page of a test that has its verdict, if go test keeps artifacts.
func (x *Executor) writePage(t testing.TB) {
	t.Helper()
	if !gotest.KeepsArtifacts() {
		return
	}
	page := x.overview()
	if x.Search.Situations != nil {
		x.addSituations(&page)
	}
	file := filepath.Join(t.ArtifactDir(), overview.FileName)
	if x.Call > 1 {
		file = fmt.Sprintf("%s-%d.html", strings.TrimSuffix(file, ".html"), x.Call)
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

func (x *Executor) overview() overview.Trial {
	page := overview.Trial{Title: x.Name, Facts: []string{"go test"}, Result: x.result(true), Evidence: x.shown}
	for _, c := range xslices.Filter(x.claims, func(c testrun.Claim) bool { return c.Kind == testrun.OfPromise }) {
		page.Account = append(page.Account, *x.account.Of(c.Name))
	}
	for _, s := range page.Stories {
		if s.Promise != "" { // the account has only the runs that have passed
			xslices.FindOrAdd(&page.Account, coverage.PromiseAccount{Promise: s.Promise}, func(a *coverage.PromiseAccount) bool { return a.Promise == s.Promise })
		}
	}
	return page
}

// addSituations adds them to a page. Those without a run get their commands, too.
func (x *Executor) addSituations(page *overview.Trial) {
	s := x.Search.Situations
	page.Map, page.Situations = s.Map, s.Coverage
	page.Planned = xslices.Map(s.Selected(), func(listed service.Situation) string { return listed.Name })
	for _, listed := range s.Coverage.With(service.NotTried) {
		rounds, err := service.ParseSchedule(listed.Faults, func(string, faults.Fault) error { return nil })
		if err == nil && len(rounds) == 1 {
			page.AddRun(overview.Run{Name: listed.Name, Command: x.replayLine(x.inputFor(search.Attempt{Schedule: rounds}))})
		}
	}
}
