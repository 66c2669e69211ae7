package internal_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	simreport "trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/blame"
	"trial/sim/service/known"
	"trial/sim/service/promise"
	"trial/sim/testkit/trytest"
	"trial/sim/verdict"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// warned returns a pass with a warning for each harm.
func warned(t *testing.T, harms ...promise.Harm) draft {
	r := sketch(t, "all")
	r.Promises, r.Map = []string{"once"}, &service.Map{}
	r.Situations = service.Coverage{{Name: "a", Result: service.Occurred}, {Name: "b", Result: service.Unchecked}, {Name: "c", Result: service.NotTried}}
	for i, harm := range harms {
		name := fmt.Sprint("w", i)
		r.warn(name, harm, ruling.Failure{})
		r.Situations = append(r.Situations, service.Result{Name: name, Result: service.Failed, Why: "headline", Story: "  story", Replay: "long command"})
	}
	r.End(41300 * time.Millisecond)
	return r
}

// warn sets the harm and the cause of a scenario's warning.
func (r draft) warn(name string, harm promise.Harm, f ruling.Failure) {
	run := failedAt(f)
	run.Situation = &service.Situation{Name: name}
	r.Warn(&run)
	r.Harms[name] = harm
}

func TestAShortWarningSaysWhoseBugItIsAndWhereToLook(t *testing.T) {
	r := warned(t, promise.Standstill)
	r.Situations[3].Why = "headline [a known bug of librdkafka]"
	r.warn("w0", promise.Standstill, ruling.Failure{Failure: promise.Failure{Reason: "it never fetches"}, Known: &known.Problem{Name: "a known bug of librdkafka"}})
	r.InCode = []report.Finding{{Situation: "other", Places: []report.Place{{File: "b.py", Line: 2}}}, {Situation: "w0", Places: []report.Place{{File: "a.py", Line: 7, Source: "poll()"}}}}
	match(t, r.Text(), `\nwarning:  a known bug of librdkafka: w0: headline\n  cause: it never fetches\n  at: a.py:7: poll\(\)\n  replay: long command\n`)
}

func TestAPassKeepsItsExitsForVerboseAndJSON(t *testing.T) {
	r := warned(t)
	run := ended(world.Outcome{Exits: []exits.Exit{keyError, keyError}, Ruling: ruling.Ruling{Account: allChecked(r.spec, 0)}})
	r.Add(&run)
	trytest.Must(0, r.Conclude(&run))
	r.Promises, r.Compared = []string{"same-result"}, []string{"table db.stock"}
	match(t, r.Text(), `^PASS: same-result: [^\n]*table db.stock is the same with and without faults\nresult: [^\n]*\n$`)
	match(t, r.VerboseText(), "note: .*KeyError")
	match(t, fmt.Sprint(r.Published().Remarks), "KeyError")
}

func TestTheMostHarmfulWarningComesFirst(t *testing.T) {
	r := warned(t, promise.Restarts, promise.WrongEffect, promise.OddLoss)
	want := `PASS: once
warning:  w1: headline
  replay: long command
warning:  w2: headline
  replay: long command
warning:  w0: headline
  replay: long command
result:   PASS; 1 of 5 fault scenarios passed (3 gave a warning, 1 could check no guarantee), 3 warnings, 0 records checked, took 41s
`
	if r.Text() != want {
		t.Errorf("got\n%swant\n%s", r.Text(), want)
	}
	match(t, r.VerboseText(), `(?s)w1: headline\n  story\n[^\n]*long command.*w2.*w0.*assumed:.*\nresult: [^\n]*\n$`)
	match(t, fmt.Sprint(pageOf(t, r.Report, "").Stories[1]), `w1.*headline.*story.*long command`)
}

func TestEachFindingHasItsOwnLine(t *testing.T) {
	const many = 9
	r := warned(t, make([]promise.Harm, many)...)
	for i := range many {
		r.Notes = append(r.Notes, verdict.Notef("a", "advice %d", i), verdict.Detailf("b", "detail %d", i))
		r.LeftOut, r.Shortfalls = append(r.LeftOut, fmt.Sprint("column ", i)), append(r.Shortfalls, fmt.Sprint("hole ", i))
	}
	for i := range many {
		match(t, r.Text(), fmt.Sprintf(`(?s)\nwarning: [^\n]*w%d: headline\n.*gap: +hole %[1]d\n.*: column %[1]d\n.*note: +advice %[1]d\n`, i))
		match(t, r.VerboseText(), fmt.Sprintf(`\nnote: +detail %d\n`, i))
	}
	if strings.Contains(r.Text(), "detail") {
		t.Errorf("a short report has a note that the user cannot act on:\n%s", r.Text())
	}
}

func TestWarningsWithOneCauseShareALine(t *testing.T) {
	r := warned(t, promise.Restarts, promise.Restarts, promise.Restarts, promise.Restarts)
	for i, line := range []int{12, 12, 13} {
		r.warn(fmt.Sprint("w", i), promise.Restarts, ruling.Failure{Failure: promise.Failure{Service: "app"}, InCode: foundAt(blame.Exception, "a.py", line)})
	}
	for _, w := range []exits.Warning{{Kind: exits.Crash, Service: "app", Line: "a.py:13"}, {Kind: exits.NeedlessExit, Service: "app", Subject: "timeout"},
		{Kind: exits.NeedlessExit, Service: "app", Subject: "no leader"}, {Kind: exits.NeedlessExit, Service: "other"}} {
		w.Headline = "headline"
		r.WarnOfRepair(&report.Run{}, w)
	}
	groups := xslices.Map(r.Published().Remarks, func(x report.Remark) int { return x.Group })
	if want := []int{1, 1, 2, 2, 3, 4, 4, 5}; !slices.Equal(groups, want) {
		t.Errorf("groups %v, want %v", groups, want)
	}
	if short, full := strings.Count(r.Text(), "\nwarning:"), strings.Count(r.VerboseText(), "\nwarning:"); short != 5 || full != 8 {
		t.Errorf("%d lines, and %d with -v:\n%s", short, full, r.Text())
	}
}

func TestEachTrialEndsWithItsVerdict(t *testing.T) {
	for want, r := range map[string]*report.Report{
		`PASS \(INCOMPLETE\); 2 of 2 fault rounds passed`: {Verdict: report.Pass, Shortfalls: []string{"a gap"}, Rounds: 2, RoundsPassed: 2},
		`FAIL with 2 failures; `:                          {Verdict: report.Fail, Others: []*report.Report{{Verdict: report.Fail}}},
		`FAIL \[a doubt\]; `:                              {Verdict: report.Fail, Broken: &report.Breach{Caveats: []string{"a doubt"}}},
		`FAIL without faults; `:                           {Verdict: report.Broken},
		`STUCK; `:                                         {Verdict: report.Stuck},
		`INTERRUPTED; `:                                   report.NotStarted(),
	} {
		r.End(1230 * time.Millisecond)
		match(t, r.Text(), `\nresult:   `+want+`[^\n]*, took 1.2s\n$`)
	}
}

func TestAnUninstrumentedServiceHasANoteThatFitsItsRuntime(t *testing.T) {
	for file, advice := range map[string]string{"/srv/billing": "go run", "/usr/bin/python3": "--code"} {
		r := sketch(t, "none")
		concluded(t, r, ended(world.Outcome{Code: linux.Coverage{"app": nil}, Files: []string{file}}))
		match(t, r.Text(), "is not instrumented.*"+advice)
	}
}

func TestUninstrumentedCodeHasOneNoteInPassesAndFailures(t *testing.T) {
	const large = "it is larger than 1 MB"
	for want, leftOut := range map[string][]linux.Uninstrumented{
		"app is not instrumented: it loaded no code":        nil,
		"app: a.js is not instrumented: " + large:           {{Service: "app", Code: "a.js", Reason: large}},
		"app: a.js and b.js are not instrumented: " + large: {{Service: "app", Code: "a.js", Reason: large}, {Service: "app", Code: "b.js", Reason: large}},
	} {
		for _, failure := range []*ruling.Failure{nil, {}} {
			r, o := sketch(t, "none"), world.Outcome{Code: linux.Coverage{"app": nil}, Files: []string{"/usr/bin/node"}, Uninstrumented: leftOut}
			first := ended(o)
			o.Failure = failure
			concluded(t, r, first, ended(o))
			if text := r.Text(); strings.Count(text, "not instrumented") != 1 || !strings.Contains(text, want) {
				t.Errorf("want one note %q:\n%s", want, text)
			}
		}
	}
}

func TestAPassClaimsOnlyWhatWasTried(t *testing.T) {
	r := warned(t)
	r.BudgetEnded, r.Untried, r.Accepted = true, 56, []simreport.Accepted{{Passed: true}}
	match(t, r.Text(), `accepted: .*did not occur, even in the scenario`)
	match(t, r.Text(), `result: .*, 56 scenarios skipped for lack of time, 0 records`)
}

func TestEachAcceptedMistakeHasALineWithItsPlace(t *testing.T) {
	r := warned(t)
	for range 8 {
		r.Accepted = append(r.Accepted, simreport.Accepted{Sentence: "a loss", Place: "charge in pay.py", Reason: "later", Runs: 1})
	}
	match(t, r.Text(), `(accepted: a loss at charge in pay.py .seen in 1 run.; reason: later\n){8}`)
}
