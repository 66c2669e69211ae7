package driver

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"trial/internal/text/escape"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testrun"
)

// warningOfFailure returns the warning for a failed run of a scenario that a correct service need not survive.
func (x *Executor) warningOfFailure(judged *search.Outcome) report.Warning {
	run, e := RanOf(judged), judged.Mistake
	cause := report.Cause{Code: string(e.Kind), Service: e.Service, Subject: e.Subject, Proven: string(e.Cause), Known: e.Known}
	if run.Broken == "" { // a panic or a failed check, which its key locates
		cause.Raised = run.Key()
	}
	var harm promise.Harm
	_ = harm.UnmarshalText([]byte(e.Harm)) // it accepts any name
	w := x.warningOf(run.In, &run.Outcome, cause, harm)
	if s := judged.Situation; s != nil {
		w.Hint = fmt.Sprintf("Config.Situations = %q makes this a failure", s.Family)
	}
	return w
}

// warningOf returns the first failure of a run as a warning.
func (r *Runner) warningOf(in Input, o *testrun.Outcome, cause report.Cause, harm promise.Harm) report.Warning {
	w := report.Warning{Cause: cause, Harm: int(harm), Scenario: in.name, Pointers: o.Fails[0].Pointers, Replay: r.replayLine(in)}
	w.Headline, w.Details = promise.Lines(strings.TrimPrefix(service.Title(in.name)+": "+o.Printed(0).Text, ": "))
	if isAboutKafka(w) {
		w.Headline = "a finding about Kafka, not about your service: " + w.Headline
	} else if w.Known != "" {
		w.Headline = "a known problem outside your service: " + w.Headline
	}
	return w
}

// warnOfPassed adds a warning about a run that passed. With -v it prints the details next to that run.
func (r *Runner) warnOfPassed(t testing.TB, in Input, x exits.Warning) {
	t.Helper()
	x.Scenario, x.Replay = in.name, r.replayLine(in)
	w := search.WarningOf(x)
	r.Warnings, r.shown.Stories = append(r.Warnings, w), append(r.shown.Stories, overview.StoryOfWarning(w))
	if testing.Verbose() {
		t.Log(escape.Text(w.Lines("").String()))
	}
}

// PrintWarnings prints one warning for each cause.
func (r *Runner) PrintWarnings(t testing.TB) {
	t.Helper()
	for _, group := range report.GroupsOf(r.Warnings) {
		if w := group.Summary(); testing.Verbose() { // the details are beside its run
			r.printWarning(t, w.Headline)
		} else {
			r.printWarning(t, w.Lines("").String())
		}
	}
}

// printWarning prints a line once. Without -v, go test drops the log of a test that passes.
func (r *Runner) printWarning(t testing.TB, text string) {
	t.Helper()
	if slices.Contains(r.WarningLines, text) {
		return
	}
	r.WarningLines = append(r.WarningLines, text)
	if testing.Verbose() {
		t.Log("warning: " + escape.Text(text))
	} else {
		fmt.Fprintf(os.Stderr, "warning: %s: %s\n", r.Name, escape.Text(text))
	}
}
