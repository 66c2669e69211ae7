package internal_test

import (
	"strings"
	"testing"
	"time"

	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/causes"
	"trial/sim/service/promise"
	"trial/sim/verdict"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

func TestAFailureBeginsWithItsCauseAlsoAfterJSON(t *testing.T) {
	f := promise.Failure{Kind: promise.Lost, Promise: keptPromise, Headline: "a is lost", Loss: causes.Skipped, Reason: "it began at the end"}
	f.Advice.Text = "begin earlier"
	f.Add(promise.Event{At: time.Second, Text: "load sent a"})
	made := sketch(t, "")
	made.ShrinkRuns = 3
	rep, _ := concluded(t, made, ended(world.Outcome{Faults: promise.Faults{{Spec: faults.Fault{Action: faults.Kill, Left: []faults.Target{{Node: "n1"}}}}}, Ruling: ruling.Ruling{Failure: &ruling.Failure{Failure: f}}}))
	rep.InCode = []report.Finding{{Text: "the setting"}, {Text: "by chance", Aside: true}}
	want := "FAIL: a is lost\ncause:    " + f.Reason + "\nfix:      begin earlier\ncode:     the setting\n"
	if short, full := rep.Text(), rep.VerboseText(); !strings.HasPrefix(short, want) || strings.Contains(short, "by chance") || !strings.Contains(full, "by chance") {
		t.Errorf("%s\n%s", short, full)
	}
	if history, _, _ := strings.Cut(rep.Text(), "replay:"); strings.Count(history, "n1 is killed") != 1 || !strings.Contains(history, "1.000s  load sent a") {
		t.Errorf("want the events, with the fault once:\n%s", history)
	}
}

func TestProseWrapsOnATerminalAndCommandsDoNot(t *testing.T) {
	long := strings.TrimSpace(strings.Repeat("word ", 30))
	rep := &report.Report{Verdict: report.Fail, Headline: long, Replay: "simrun " + long, Notes: []verdict.Note{{Text: long}},
		Broken: &report.Breach{Why: long, Story: []string{"1.000s  " + long}, ShortStory: []string{"1.000s  " + long}},
		InCode: []report.Finding{{Text: long, Places: []report.Place{{File: "a.py", Line: 1, Source: long}}}}, Memory: report.Memory{Offers: []report.Offer{{Accept: "simrun " + long}}}}
	const prose, whole = 5, 3
	if text := rep.Text(); strings.Count(text, long) != prose+whole {
		t.Errorf("a pipe gets each finding in one line:\n%s", text)
	}
	text := rep.ForTerminal(60).Text()
	for line := range strings.Lines(text) {
		if len(line) > 61 && !strings.Contains(line, long) {
			t.Errorf("too long: %s", line)
		}
	}
	if strings.Count(text, long) != whole || strings.Count(text, "word") != 30*(prose+whole) {
		t.Errorf("want the commands and the source whole, and no word lost:\n%s", text)
	}
}

func TestAStrictFailureHasTheStoryOfItsWorstWarning(t *testing.T) {
	rep := sketch(t, "")
	rep.Situations = service.Coverage{{Result: service.Failed, Advisory: true, Why: "a waits", Story: "  why: too large", Replay: "again"}}
	rep.ApplyStrict()
	match(t, rep.Text(), "a waits\n  why: too large\n  replay: again\n")
}
