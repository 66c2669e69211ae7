package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// warned returns a pass with a warning for each harm.
func warned(harms ...promise.Harm) *Report {
	r := &Report{Verdict: Pass, Promises: []string{"once"}, Map: &service.Map{}, Harms: map[string]promise.Harm{}, Assumptions: []string{ownBrokers}, quiet: []string{ownBrokers},
		Situations: service.Coverage{{Name: "a", Result: service.Occurred}, {Name: "b", Result: service.Unchecked}, {Name: "c", Result: service.NotTried}}}
	for i, harm := range harms {
		name := fmt.Sprint("w", i)
		r.Harms[name] = harm
		r.Situations = append(r.Situations, service.Result{Name: name, Result: service.Failed, Why: "headline", Story: "  story", Replay: "long command"})
	}
	r.End(41300 * time.Millisecond)
	return r
}

func TestAShortWarningSaysWhoseBugItIsAndWhereToLook(t *testing.T) {
	r := warned(promise.Standstill)
	r.Situations[3].Why = "headline [a known bug of librdkafka]"
	r.causes = map[string]cause{"w0": {Cause: report.Cause{Known: "a known bug of librdkafka"}, Why: "it never fetches"}}
	r.InCode = []Finding{{Situation: "other", Places: []Place{{File: "b.py", Line: 2}}}, {Situation: "w0", Places: []Place{{File: "a.py", Line: 7, Source: "poll()"}}}}
	match(t, r.Text(), `\nwarning:  a known bug of librdkafka: w0: headline\n  cause: it never fetches\n  at: a.py:7: poll\(\)\n  replay: long command\n`)
}

func TestAPassKeepsItsExitsForVerboseAndJSON(t *testing.T) {
	r := warned()
	r.Promises, r.Compared = []string{"same-result"}, []string{"table db.stock"}
	r.noteExits(exits.Tally{{Service: "app", Cause: exits.Cause{Error: "KeyError"}, Times: 2}})
	match(t, r.Text(), `^PASS: same-result: [^\n]*table db.stock is the same with and without faults\nresult: [^\n]*\n$`)
	match(t, r.text(true), "note: .*KeyError")
	match(t, fmt.Sprint(r.Published().Remarks), "KeyError")
}

func TestTheMostHarmfulWarningComesFirst(t *testing.T) {
	r := warned(promise.Restarts, promise.WrongEffect, promise.OddLoss)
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
	match(t, r.text(true), `(?s)w1: headline\n  story\n[^\n]*long command.*w2.*w0.*assumed:.*\nresult: [^\n]*\n$`)
	match(t, fmt.Sprint(r.overview("").Doc().Stories[1]), `w1.*headline.*story.*long command`)
}

func TestEachFindingHasItsOwnLine(t *testing.T) {
	const many = 9
	r := warned(make([]promise.Harm, many)...)
	for i := range many {
		r.Notes = append(r.Notes, verdict.Notef("a", "advice %d", i), verdict.Detailf("b", "detail %d", i))
		r.LeftOut, r.Shortfalls = append(r.LeftOut, fmt.Sprint("column ", i)), append(r.Shortfalls, fmt.Sprint("hole ", i))
	}
	for i := range many {
		match(t, r.Text(), fmt.Sprintf(`(?s)\nwarning: [^\n]*w%d: headline\n.*gap: +hole %[1]d\n.*: column %[1]d\n.*note: +advice %[1]d\n`, i))
		match(t, r.text(true), fmt.Sprintf(`\nnote: +detail %d\n`, i))
	}
	if strings.Contains(r.Text(), "detail") {
		t.Errorf("a short report has a note that the user cannot act on:\n%s", r.Text())
	}
}

func TestWarningsWithOneCauseShareALine(t *testing.T) {
	r := warned(promise.Restarts, promise.Restarts, promise.Restarts, promise.Restarts)
	at := func(line string) cause { return cause{Cause: report.Cause{Service: "app", Raised: line}} }
	r.causes = map[string]cause{"w0": at("a.py:12"), "w1": at("a.py:12"), "w2": at("a.py:13")}
	for _, w := range []exits.Warning{{Kind: exits.Crash, Service: "app", Line: "a.py:13"}, {Kind: exits.NeedlessExit, Service: "app", Subject: "timeout"},
		{Kind: exits.NeedlessExit, Service: "app", Subject: "no leader"}, {Kind: exits.NeedlessExit, Service: "other"}} {
		w.Headline = "headline"
		r.addRepairs([]exits.Warning{w})
	}
	groups := xslices.Map(r.Published().Remarks, func(x Remark) int { return x.Group })
	if want := []int{1, 1, 2, 2, 3, 4, 4, 5}; !slices.Equal(groups, want) {
		t.Errorf("groups %v, want %v", groups, want)
	}
	if short, full := strings.Count(r.Text(), "\nwarning:"), strings.Count(r.text(true), "\nwarning:"); short != 5 || full != 8 {
		t.Errorf("%d lines, and %d with -v:\n%s", short, full, r.Text())
	}
}

func TestEachTrialEndsWithItsVerdict(t *testing.T) {
	for want, r := range map[string]*Report{
		`PASS \(INCOMPLETE\); 2 of 2 fault rounds passed`: {Verdict: Pass, Shortfalls: []string{"a gap"}, Rounds: 2, RoundsPassed: 2},
		`FAIL with 2 failures; `:                          {Verdict: Fail, Others: []*Report{{Verdict: Fail}}},
		`FAIL \[a doubt\]; `:                              {Verdict: Fail, Broken: &Breach{Caveats: []string{"a doubt"}}},
		`FAIL without faults; `:                           {Verdict: Broken},
		`STUCK; `:                                         {Verdict: Stuck},
		`INTERRUPTED; `:                                   NotStarted(),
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
	r := warned()
	r.BudgetEnded, r.Untried, r.Accepted = true, 56, []report.Accepted{{Passed: true}}
	match(t, r.Text(), `accepted: .*did not occur, even in the scenario`)
	match(t, r.Text(), `result: .*, 56 scenarios skipped for lack of time, 0 records`)
}

func TestEachAcceptedMistakeHasALineWithItsPlace(t *testing.T) {
	r := warned()
	for range 8 {
		r.Accepted = append(r.Accepted, report.Accepted{Sentence: "a loss", Place: "charge in pay.py", Reason: "later", Runs: 1})
	}
	match(t, r.Text(), `(accepted: a loss at charge in pay.py .seen in 1 run.; reason: later\n){8}`)
}
