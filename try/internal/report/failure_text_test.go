package report

import (
	"strings"
	"testing"
	"time"

	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/try/internal/verdict"
	"trial/try/internal/world"
)

func TestAFailureBeginsWithItsCauseAlsoAfterJSON(t *testing.T) {
	f := promise.Failure{Kind: promise.Lost, Promise: keptPromise, Headline: "a is lost", Loss: promise.Skipped, Reason: "it began at the end"}
	f.Advice.Text = "begin earlier"
	f.Add(promise.Event{At: time.Second, Text: "load sent a"})
	made := sketch(t, "")
	made.ShrinkRuns = 3
	rep, _ := concluded(t, made, ended(world.Outcome{Faults: promise.Faults{{Text: "kill n1"}}, Ruling: verdict.Ruling{Failure: &verdict.Failure{Failure: f}}}))
	rep.InCode = []Finding{{Text: "the setting"}, {Text: "by chance", Aside: true}}
	const want = "FAIL: a is lost\n  why: skipped by a position: it began at the end\n  right: begin earlier\n  code: the setting\n" +
		"  0.000s  fault: kill n1\n  1.000s  load sent a\n1 fault:\n"
	if short, full := rep.outcomeText(true), rep.outcomeText(false); !strings.HasPrefix(short, want) || !strings.Contains(full, "by chance") {
		t.Errorf("%s\n%s", short, full)
	}
}

func TestAStrictFailureHasTheStoryOfItsWorstWarning(t *testing.T) {
	rep := sketch(t, "")
	rep.Situations = service.Coverage{{Result: service.Failed, Advisory: true, Why: "a waits", Story: "  why: too large", Replay: "again"}}
	rep.ApplyStrict()
	match(t, rep.Text(), "a waits\n  why: too large\n  Replay: again\n")
}
