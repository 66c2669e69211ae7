package unittests_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/service/overview"
)

func sample() overview.Trial {
	return overview.Trial{Result: report.Result{Verdict: "pass", Accepted: []report.Accepted{{Sentence: "an early commit", Runs: 1, Scenarios: []string{"stop"}}}},
		Evidence: overview.Evidence{Planned: []string{"it's late"}, Select: [2]string{"simrun try --situations", "-- app"},
			Runs: []overview.Run{{Name: "kill", State: overview.Passed, Checked: 9, Faults: []overview.Step{{Text: "kill app-1"}}, Standstill: time.Second, Command: "again"}}},
		Situations: service.Coverage{{Name: "kill", Result: service.Occurred}, {Name: "odd", Result: service.Failed, Why: "lost", Story: "  how", Replay: "replay"},
			{Name: "stop", Result: service.Accepted}, {Name: "call", Result: service.NotReached, Why: "it calls nobody"},
			{Name: "rare", Result: service.NotTried}, {Name: "it's late", Result: service.NotTried}}}
}

func TestEachSituationHasOneState(t *testing.T) {
	cut, failed := sample(), sample()
	cut.Untried = 3
	failed.Verdict, failed.Stories, failed.Situations[0].Result = "fail", []overview.Story{{Headline: "lost"}}, service.Failed
	for want, trial := range map[string]overview.Trial{
		"[passed warned accepted unreached unselected unselected] 0": sample(),
		"[passed warned accepted unreached unselected cut] 2":        cut,
		"[failed warned accepted unreached unselected unrun] 0":      failed,
	} {
		d := trial.Doc()
		if got := fmt.Sprint(xslices.Map(d.Rows, func(r overview.Row) overview.State { return r.State }), d.Unnamed); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestEachSituationHasASentenceAndACommand(t *testing.T) {
	d := sample().Doc()
	for i, want := range map[int]string{
		0: "The guarantees held for 9 records after “kill app-1”. again",
		1: "lost replay",
		2: "Only accepted failures occurred: an early commit. simrun try --situations stop -- app",
		3: "The faults did not happen as planned, because it calls nobody. simrun try --situations call -- app",
		5: `This scenario was not selected. simrun try --situations 'it'"'"'s late' -- app`,
	} {
		if got := d.Rows[i].Sentence + " " + d.Rows[i].Command; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if d.Rows[0].Standstill != 1e6 || len(d.Stories) != 1 || d.Stories[0].Texts[0].Text != "how" {
		t.Errorf("%+v", d)
	}
}

func TestAPromiseSaysHowItWasBroken(t *testing.T) {
	trial := sample()
	trial.Situations[0].Result = service.Failed
	promiseOf := func(a coverage.PromiseAccount) overview.Promise {
		trial.Account = []coverage.PromiseAccount{a}
		return trial.Doc().Promises[0]
	}
	for name, want := range map[string]overview.State{"kill": overview.Failed, "odd": overview.Warned, "stop": overview.Known} {
		a := coverage.PromiseAccount{Promise: "once", Rounds: map[coverage.Status]int{coverage.Checked: 2, coverage.Broken: 1}, Entries: []coverage.Entry{{Situation: name, Status: coverage.Broken}}}
		if got := promiseOf(a); got.State != want {
			t.Errorf("%s: %+v", name, got)
		}
	}
	if got := promiseOf(coverage.PromiseAccount{Promise: "once"}); got.State != overview.Unchecked {
		t.Errorf("without a check: %+v", got)
	}
}

func TestAPassOfAnotherShardHidesNoFailure(t *testing.T) {
	failed := &overview.Evidence{Runs: []overview.Run{{Name: "kill", State: overview.Failed}}, Stories: []overview.Story{{Headline: "lost"}}}
	sum := (*overview.Evidence)(nil).With(failed).With(failed).With(nil).With(new(sample().Evidence))
	if len(sum.Runs) != 1 || sum.Runs[0].State != overview.Failed || len(sum.Stories) != 1 || len(sum.Planned) != 1 {
		t.Errorf("%+v", sum)
	}
}

func TestARowDisplaysTheTitleOfItsScenario(t *testing.T) {
	const name = "app: clean stop after fetch"
	trial := sample()
	trial.Situations = service.Coverage{{Name: name, Fault: "clean stop", Result: service.NotTried}}
	got := trial.Doc().Rows[0]
	if got.Name != name || got.Title != "app: graceful shutdown after fetch" || got.Fault != "graceful shutdown" || !strings.Contains(got.Command, got.Title) {
		t.Errorf("%+v", got)
	}
}
