package internal_test

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/text/escape"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/effect"
	"trial/try/internal/load"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

const keptPromise = "at-least-once from orders to invoices"

// draft is the report of a trial that runs nothing. Tests give it the outcomes of its runs.
type draft struct {
	*report.Report
	spec *spec.Spec
}

func sketch(t *testing.T, faults string) draft {
	return sketchWith(t, faults, report.Options{Line: report.Line{Command: "simrun try"}})
}

func sketchWith(t *testing.T, faults string, o report.Options) draft {
	self, _ := os.Executable()
	s := &spec.Spec{Dir: t.TempDir(), Faults: faults, Rounds: 4, Loads: []*spec.Load{{Topic: "orders"}},
		Services: []*spec.Service{{Name: "db", Command: []string{self}}, {Name: "app", Command: []string{self}, DependsOn: []spec.Dependency{{Name: "db"}}}},
		Promises: []*spec.Promise{{Kind: promise.AtLeastOnce, Topic: "invoices"}, {Kind: promise.NoCrashLoop}}}
	err := s.Complete()
	if err != nil {
		t.Fatal(err)
	}
	return draft{report.New(s, o), s}
}

// ended returns a run that has only an outcome.
func ended(o world.Outcome) report.Run { return report.Run{Outcome: o} }

// failedAt returns a run without faults that has a failure.
func failedAt(f ruling.Failure) report.Run {
	return ended(world.Outcome{Ruling: ruling.Ruling{Failure: &f}})
}

func noteTexts(notes []verdict.Note) []string {
	return xslices.Map(notes, func(n verdict.Note) string { return n.Text })
}

type junit struct {
	Suite struct {
		Tests    int    `xml:"tests,attr"`
		Failures int    `xml:"failures,attr"`
		Errors   int    `xml:"errors,attr"`
		Skipped  int    `xml:"skipped,attr"`
		Out      string `xml:"system-out"`
		Cases    []struct {
			Problems []struct {
				XMLName xml.Name
				Message string `xml:"message,attr"`
			} `xml:",any"`
		} `xml:"testcase"`
	} `xml:"testsuite"`
}

// concluded returns the report of some runs as it is read from JSON, and the problems in its JUnit file.
func concluded(t *testing.T, made draft, runs ...report.Run) (rep *report.Report, problems string) {
	t.Helper()
	for i := range runs {
		if runs[i].Account == nil {
			runs[i].Account = allChecked(made.spec, runs[i].Passed)
		}
		made.Add(&runs[i])
	}
	var file strings.Builder
	var j junit
	err := errors.Join(made.Conclude(&runs[len(runs)-1]), made.WriteJUnit(&file, time.Second), xml.Unmarshal([]byte(file.String()), &j))
	data, _ := json.Marshal(made.Published())
	if err := errors.Join(err, json.Unmarshal(data, &rep)); err != nil {
		t.Fatal(err)
	}
	rep.Notes = xslices.Map(xslices.Filter(rep.Remarks, func(x report.Remark) bool { return x.Level == report.NoteLevel }), func(x report.Remark) verdict.Note { return x.Note })
	counts := map[string]int{}
	for _, c := range j.Suite.Cases {
		for _, p := range c.Problems {
			counts[p.XMLName.Local]++
			problems += p.XMLName.Local + ": " + p.Message + "\n"
		}
	}
	if s := j.Suite; s.Tests != len(s.Cases) || s.Failures != counts["failure"] || s.Errors != counts["error"] || s.Skipped != counts["skipped"] || s.Out != escape.Text(made.VerboseText()) {
		t.Errorf("the JUnit file contradicts itself or the report:\n%s%s", &file, cmp.Diff(s.Out, made.VerboseText()))
	}
	diff := cmp.Diff(shortened.ReplaceAllString(made.VerboseText(), ""), shortened.ReplaceAllString(rep.VerboseText(), ""))
	if diff != "" && len(rep.Warnings) == 0 { // only the JSON of a shard has the values of warnings
		t.Errorf("the JSON gives another text:\n%s", diff)
	}
	return rep, problems
}

// shortened matches the commands that the text shortens with a saved run. JSON has them in full.
var shortened = regexp.MustCompile(`(?m)^(look|debug|confirm): .*$`)

// allChecked returns the account of a run that has checked each promise in each round.
func allChecked(s *spec.Spec, rounds int) (list []coverage.Round) {
	for n := range rounds + 1 {
		for _, p := range s.Promises {
			list = append(list, coverage.Round{Promise: p, Number: n, Status: coverage.Checked})
		}
	}
	return list
}

func match(t *testing.T, text string, patterns ...string) {
	t.Helper()
	if !regexp.MustCompile("(?s)" + strings.Join(patterns, ".*")).MatchString(text) {
		t.Errorf("want %q in:\n%s", patterns, text)
	}
}

// wantGap checks that a pass is incomplete, and has a coverage gap. An empty subject matches any.
func wantGap(t *testing.T, r *report.Report, code, subject string) {
	t.Helper()
	match(t, r.Text(), "PASS: [^\n]*INCOMPLETE")
	if !slices.ContainsFunc(r.Remarks, func(x report.Remark) bool {
		return x.Level == report.GapLevel && x.Code == code && (subject == "" || x.Subject == subject)
	}) {
		t.Errorf("want the gap %s (%s) in %+v", code, subject, r.Remarks)
	}
}

func TestEachEndOfARunHasItsVerdict(t *testing.T) {
	refusals := []supervisor.Refusal{{Machine: "db", Program: "mysqld", What: "the system call io_setup"}}
	output := []linux.Line{{Machine: "db", Stream: 2, Text: "no AIO"}, {Machine: "app-1", Stream: 1, Text: "starting"}}
	for _, c := range []struct {
		o           world.Outcome
		verdict     report.Verdict
		text, junit string
	}{
		{world.Outcome{Rounds: 1, Passed: 1}, report.Pass, "^seed 0: 1 round.*\nPASS: " + keptPromise + "; no-crash-loop\n", "^$"},
		{world.Outcome{Rounds: 1, Ruling: ruling.Ruling{Failure: &ruling.Failure{Failure: promise.Failure{Promise: keptPromise, Headline: "lost", Story: promise.Story{Facts: []promise.Remark{{Text: "story"}}}, Advice: promise.Advice{Text: "wait"}}}}}, report.Fail, "^FAIL: lost\nfix: +wait\n  story\n", "^failure: lost\nskipped"},
		{world.Outcome{Ruling: ruling.Ruling{Failure: &ruling.Failure{Failure: promise.Failure{Headline: "it ends"}, Suspect: []string{"db"}}}}, report.Broken, "does not work even without faults: it ends.*no AIO", "failure: it ends"},
		{world.Outcome{Ruling: ruling.Ruling{Failure: &ruling.Failure{Failure: promise.Failure{Kind: promise.Lost, Promise: keptPromise, Headline: "lost"}}}}, report.Fail, "^FAIL: lost\nreplay: [^\n]*--faults none", "^failure: lost"},
		{world.Outcome{Ruling: ruling.Ruling{Failure: &ruling.Failure{Failure: promise.Failure{Promise: keptPromise, Headline: "lost"}, Excerpt: ruling.Excerpt{Machine: "app-1", To: time.Second}}}}, report.Fail,
			"last output:\n[^\n]*starting\n[^ ]", "^failure: lost"},
		{world.Outcome{Rounds: 1, Ruling: ruling.Ruling{Failure: &ruling.Failure{Failure: promise.Failure{Headline: "no rows"}}}}, report.Fail, "^FAIL: no rows", "failure: no rows"},
		{world.Outcome{Ruling: ruling.Ruling{Failure: &ruling.Failure{Failure: promise.Failure{Headline: "app-1 ends"}, Refusals: refusals}}}, report.Stuck,
			"^STUCK: [^\n]*no verdict[^\n]*mysqld has asked for the system call io_setup.*after that: app-1 ends.*no AIO", "error: [^\n]*io_setup"},
		{world.Outcome{Ruling: ruling.Ruling{Err: errors.New("it spins")}}, report.Stuck, "^STUCK: it spins.*starting", "error: it spins"},
		{world.Outcome{Ruling: ruling.Ruling{Err: &linux.OutputError{Machine: "db", Limit: "1 line"}}}, report.Stuck, "^STUCK: db [^\n]* 1 line.*no AIO", "error: db [^\n]* 1 line"},
		{world.Outcome{Rounds: 1, Passed: 1, Interrupted: true, Where: "round 2", Busy: "db"}, report.Interrupted,
			"^INTERRUPTED: 1 of 4 rounds.*round 2.*starting.*no AIO", "error: interrupted: 1 of 4 rounds"},
	} {
		made, run := sketch(t, "all"), ended(c.o)
		run.Output, run.Schedule = output, made.spec.Setting(false).Draw(1, 2)
		rep, problems := concluded(t, made, run)
		match(t, rep.VerboseText(), c.text)
		match(t, problems, c.junit)
		blames := rep.Promise != "" || strings.Contains(rep.Text(), "FAIL") || strings.Contains(problems, "failure:")
		if rep.Verdict != c.verdict || blames != (c.verdict == report.Fail || c.verdict == report.Broken) || (rep.Replay != "") != c.o.Failed() {
			t.Errorf("verdict %s, want %s:\n%s%s", rep.Verdict, c.verdict, rep.Text(), problems)
		}
		if kind, _, _ := strings.Cut(run.Kind(), " "); c.o.Failed() && c.o.Rounds == 0 && kind != string(c.verdict) {
			t.Errorf("a hunt calls it %q, want %s", kind, c.verdict)
		}
	}
}

func TestWrongInputDuringARunIsNoVerdict(t *testing.T) {
	run := ended(world.Outcome{Ruling: ruling.Ruling{Err: spec.Place("--faults").Errorf("wrong")}})
	err := sketch(t, "all").Conclude(&run)
	if !errors.As(err, new(input.Error)) {
		t.Errorf("%v", err)
	}
}

func TestAPassNamesTheGivenFaultsThatHaveNotHappened(t *testing.T) {
	tr := sketch(t, "1s kill app-1 for 5s; 2s kill app-1 for 1s / 1s kill db after commit for 1s")
	down := world.SkippedFault{Round: 1, Fault: "2s kill app-1 for 1s", Why: "it is down", Given: true}
	skipped := []world.SkippedFault{down, {Round: 2, Fault: "1s kill db after commit for 1s", Why: "no moment", Happened: true, Given: true}}
	rep, problems := concluded(t, tr, report.Run{Schedule: tr.spec.Schedule, Outcome: world.Outcome{Rounds: 2, Passed: 2, Skipped: skipped}})
	match(t, rep.Text(), `PASS: [^\n]*INCOMPLETE`, "gap: +of 3 given faults, 1 could not be injected and 1 had to be injected differently",
		"skipped: [^\n]*'2s kill app-1 for 1s' in round 1 was not injected: it is down", "'1s kill db after commit for 1s' in round 2 was injected differently: no moment")
	match(t, problems, "^skipped: of 3 given faults.*it is down.*no moment")
	if !slices.Equal(rep.SkippedFaults, skipped) {
		t.Errorf("%+v", rep.SkippedFaults)
	}
}

func TestGeneratedFaultsAreCounted(t *testing.T) {
	first := report.Run{Schedule: sketch(t, "1s kill db for 1s; 2s kill db for 1s").spec.Schedule, Outcome: world.Outcome{Rounds: 1, Passed: 1}}
	second := first
	first.Skipped = []world.SkippedFault{{Seed: 1, Why: "down"}}
	rep, problems := concluded(t, sketch(t, "all"), first, second)
	match(t, rep.VerboseText(), "no-crash-loop\nnote: +of 4 generated faults, 1 .*seed 1.*down")
	match(t, problems, "^$")
	first.Skipped = slices.Repeat(first.Skipped, 2)
	rep, _ = concluded(t, sketch(t, "all"), first)
	wantGap(t, rep, "no-faults", "generated faults, of which none happens")
	second.Schedule = service.Schedule{nil}
	rep, _ = concluded(t, sketch(t, "all"), second)
	wantGap(t, rep, "no-faults", "generated faults")
}

func TestAPassSaysHowMuchOfALoadWasSent(t *testing.T) {
	withFile := func() draft {
		r := sketch(t, "1s kill db for 1s")
		r.spec.Loads = []*spec.Load{{File: "a.jsonl", Templates: make([]spec.Template, 500)}, {Templates: make([]spec.Template, 1)}}
		return r
	}
	sent := func(all, inRounds int) report.Run {
		return report.Run{Load: load.Totals{Loads: []load.LoadCount{{Sent: all, InRounds: inRounds}, {}}}}
	}
	rep, problems := concluded(t, withFile(), sent(300, 120), sent(280, 20))
	wantGap(t, rep, "input-unsent", "lines of a.jsonl")
	if want := []report.LoadFile{{File: "a.jsonl", Lines: 500, Sent: 300, InRounds: 120}}; !slices.Equal(rep.LoadFiles, want) {
		t.Errorf("%v, want %v", rep.LoadFiles, want)
	}
	match(t, rep.VerboseText(), "first 120 ")
	match(t, problems, "skipped: only the first 300 of the 500")

	rep, problems = concluded(t, withFile(), sent(700, 700))
	if !slices.Equal(rep.LoadFiles, []report.LoadFile{{File: "a.jsonl", Lines: 500, Sent: 500, InRounds: 500}}) || problems != "" || strings.Contains(rep.Text(), "a.jsonl") {
		t.Errorf("%v\n%s", rep.LoadFiles, rep.Text())
	}

	refused := sent(500, 500)
	refused.Load.Records, refused.Load.Refused, refused.Load.Refusal = 500, 2, "status 400"
	refused.Load.RefusedBy = []string{"api"}
	rep, _ = concluded(t, withFile(), refused)
	match(t, rep.VerboseText(), `500 records \(2 not accepted\)`, "gap: +2 of 500 .*status 400")
	wantGap(t, rep, "input-rejected", "load of api, refused without faults")
}

func TestEachNoteBelongsToItsRun(t *testing.T) {
	first := report.Run{Outcome: world.Outcome{Limits: []linux.Note{{Text: "not simulated", Items: []string{"a", "b"}}, {Text: "port 9092 is taken"}}, Ruling: ruling.Ruling{Notes: verdict.Note{}.Each("once", "killed")}}, Effects: effect.Totals{StrayNotes: []string{"3 strays"}}}
	last := report.Run{Outcome: world.Outcome{Limits: []linux.Note{{Text: "not simulated", Items: []string{"b", "c"}}, {Text: "refused", Items: []string{"d"}}, {Text: "port 9092 is taken"}}, Ruling: ruling.Ruling{Notes: verdict.Note{}.Each("once", "last")}}, Effects: effect.Totals{StrayNotes: []string{"4 strays"}}}
	first.Situation = &service.Situation{Name: "stop"}
	failed, interrupted := last, last
	failed.Failure, interrupted.Interrupted = &ruling.Failure{Failure: promise.Failure{Promise: keptPromise}}, true
	for _, o := range []report.Run{last, failed, interrupted} {
		rep, _ := concluded(t, sketch(t, "none"), first, o)
		want := []string{"4 strays", "once", "last", "3 strays (in another run: stop)", "killed (in another run: stop)", "not simulated: b; c", "refused: d", "port 9092 is taken"}
		if rep.Verdict == report.Pass {
			want = []string{"3 strays (1 run: stop)", "once", "killed (1 run: stop)", "last (1 run: without faults)", "not simulated: a; b; c", "port 9092 is taken", "refused: d"}
		}
		if got := noteTexts(rep.Notes); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", rep.Verdict, got, want)
		}
	}
}

// failedWithOutput returns the report of a failure for which the output of app-1 matters.
func failedWithOutput(t *testing.T, output []linux.Line) *report.Report {
	run := failedAt(ruling.Failure{Failure: promise.Failure{Promise: keptPromise}, Suspect: []string{"app-1"}})
	run.Output = output
	rep, _ := concluded(t, sketch(t, "none"), run)
	return rep
}

func TestTheEndOfTheOutputKeepsTheMessageOfAnException(t *testing.T) {
	output := []linux.Line{{Machine: "app-1", Text: "old"}, {Machine: "app-1", Text: "Exception: " + strings.Repeat("x", 2000)}}
	for range 30 {
		output = append(output, linux.Line{Machine: "app-1", Text: "\tat Main.run"}, linux.Line{Machine: "db", Text: "other"})
	}
	if got := failedWithOutput(t, output).Output; len(got) != 3 || !strings.Contains(got[1], "Exception") || len(got[1]) > 1030 {
		t.Errorf("%q", got)
	}
}

func TestTheEndOfTheOutputKeepsTheLastWarning(t *testing.T) {
	output := []linux.Line{{Machine: "app-1", Stream: 2, Text: "WARN: too many unacknowledged records"}}
	for part := range 30 {
		output = append(output, linux.Line{Machine: "app-1", Stream: 2, Text: "INFO: closing part " + strings.Repeat("x", part)})
	}
	match(t, failedWithOutput(t, output).Text(), `last output:\n[^\n]*WARN[^\n]*\n([^\n]*INFO[^\n]*\n){4}[a-z]`)
}

func TestWhichRunsLeaveTheirOutput(t *testing.T) {
	for _, c := range []struct {
		o           world.Outcome
		keep, saved bool
	}{{world.Outcome{}, false, false}, {world.Outcome{}, true, true}, {world.Outcome{Interrupted: true}, false, true}, {world.Outcome{Ruling: ruling.Ruling{Failure: &ruling.Failure{}}}, false, true}} {
		tr := sketchWith(t, "none", report.Options{Artifacts: t.TempDir(), KeepOutput: c.keep})
		c.o.Output = []linux.Line{{Machine: "app-1", Stream: 1, Text: "\x1b[31mready"}}
		rep, _ := concluded(t, tr, ended(c.o))
		text, _ := os.ReadFile(rep.Artifacts["output"])
		if saved := strings.HasSuffix(string(text), "app-1 | \\u001b[31mready\n"); saved != c.saved || (rep.Artifacts["run"] != "") != c.o.Failed() {
			t.Errorf("%s with keep=%v: %v has %q", rep.Verdict, c.keep, rep.Artifacts, text)
		}
	}
}

func TestAReportSaysWhichSituationsOccurred(t *testing.T) {
	rep := &report.Report{Verdict: report.Pass, Map: &service.Map{Services: []service.Service{{Name: "app", Reads: []string{"orders"}}}}, Situations: service.Coverage{
		{Family: service.Ends, Name: "first", Result: service.Occurred},
		{Family: service.Pairs, Name: "second", Result: service.NotReached, Why: "no moment"},
		{Family: service.OddInput, Name: "tombstone", Result: service.Failed, Replay: "simrun try"},
		{Family: service.Load, Name: "last", Result: service.NotTried},
	}}
	match(t, rep.VerboseText(), `(?s)service: +app reads orders\ncovered: +1 of 3 .*\(replica-ends 1 of 1, pairs 0 of 1, odd-input 0 of 1\); 1 gave a warning; 1 did not happen as planned\n`+
		`never reached: second, because no moment\nnot tried: 1 more`)
	match(t, rep.VerboseText(), "warning: +after one tombstone")
	var file strings.Builder
	if err := rep.WriteJUnit(&file, 0); err != nil {
		t.Fatal(err)
	}
	match(t, file.String(), `(?s)tests="3" failures="0" errors="0" skipped="2".*scenarios: replica-ends.*scenarios: pairs.*second: not reached: no moment`)
}

func TestOnlyRoundsWhoseChecksHaveEndedCount(t *testing.T) {
	run := report.Run{Schedule: make(service.Schedule, 3), Outcome: world.Outcome{Rounds: 3, Passed: 3, Interrupted: true}}
	rep, _ := concluded(t, sketch(t, "all"), run)
	match(t, rep.Text(), "INTERRUPTED: 2 of 4 rounds")
	compared := sketch(t, "all")
	compared.spec.Promises[0].Kind = spec.SameResult
	rep, _ = concluded(t, compared, run)
	match(t, rep.Text(), "INTERRUPTED: 0 of 4 rounds")
}

func TestAPassWithoutASituationThatOccurredIsIncomplete(t *testing.T) {
	made := sketch(t, "all")
	made.Map, made.Situations = &service.Map{}, service.Coverage{{Family: service.Ends, Name: "kill", Result: service.NotReached}}
	rep, _ := concluded(t, made, report.Run{})
	wantGap(t, rep, "no-scenarios", "")
}

func TestAPassNamesWhatTheDescriptionLacks(t *testing.T) {
	rep, _ := concluded(t, sketch(t, "none"), report.Run{})
	match(t, rep.VerboseText(), `\nnot configured: an earlier release \(previous:\), probes [^\n]*mem_limit:[^\n]*keys:[^\n]*schema:\)\n`)
	made := sketch(t, "none")
	made.spec.Service("app").MemoryLimit, made.spec.Loads[0].Keys = 1<<30, 3
	rep, _ = concluded(t, made, report.Run{})
	if text := strings.Join(rep.Undescribed, ", "); strings.Contains(text, "mem_limit") || strings.Contains(text, "keys:") {
		t.Error(text)
	}
}

func TestAReplayThatPassesIsIncomplete(t *testing.T) {
	rep, _ := concluded(t, sketchWith(t, "none", report.Options{Replays: true}), report.Run{})
	wantGap(t, rep, "replay", "replay")
}

func TestTheEndingOfAnInterruptedRunCountsTheRoundsOfAllRuns(t *testing.T) {
	rep := sketch(t, "all")
	rep.Add(&report.Run{Schedule: make(service.Schedule, 3), Outcome: world.Outcome{Rounds: 3, Passed: 3}})
	match(t, rep.EndingOf(new(ended(world.Outcome{Interrupted: true}))).Headline, "^3 of 4 rounds ")
}

func TestTheCommandsOfAReportOpenTheBlamedReplica(t *testing.T) {
	run := ended(world.Outcome{Files: []string{"/usr/bin/node"}})
	run.Failure = &ruling.Failure{Failure: promise.Failure{Promise: keptPromise, Replica: "app-2"}, Suspect: []string{"app-1"}, Excerpt: ruling.Excerpt{Machine: "app-1"}}
	rep, _ := concluded(t, sketch(t, "none"), run)
	match(t, rep.Look, "--on app-2 ")
	match(t, rep.Debug, "--on app-2 ")
}
