package runner

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
	"trial/try/internal/load"
	"trial/try/internal/report"
	"trial/try/internal/world"
)

func TestARunJudgesTheEffectsOfEachRound(t *testing.T) {
	for name, c := range map[string]struct {
		stand
		verdict report.Verdict
		passed  int
		text    string
	}{
		"all is done":             {stand{kind: promise.Once}, report.Pass, 2, ""},
		"an effect is slow":       {stand{work: except("rec-30", 35*time.Second, "rec-30")}, report.Pass, 2, ""},
		"it is too slow":          {stand{work: except("rec-30", 35*time.Second, "rec-30"), kind: promise.Within, within: 5 * time.Second}, report.Fail, 0, "not in invoices 5s after"},
		"a loss in round 2":       {stand{work: except("rec-130", 0)}, report.Fail, 1, `"rec-130".* is not in invoices`},
		"a loss that is allowed":  {stand{work: except("rec-130", 0), kind: promise.AtMostOnce}, report.Pass, 2, ""},
		"a repetition":            {stand{work: except("rec-30", 0, "rec-30", "rec-30"), kind: promise.Once}, report.Fail, 0, `"rec-30".* more than once`},
		"an allowed repetition":   {stand{work: except("rec-30", 0, "rec-30", "rec-30")}, report.Pass, 2, ""},
		"no record has an effect": {stand{work: func(string) ([]string, time.Duration) { return nil, 0 }}, report.Broken, 0, "none of 20 records from orders has reached invoices"},
		"no effect has an id":     {stand{work: func(string) ([]string, time.Duration) { return []string{"x"}, 0 }}, report.Broken, 0, "no effect has the id of a record"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.faults = "calm / calm"
			o := c.run(t).ended
			if o.Verdict() != c.verdict || o.Passed != c.passed {
				t.Fatalf("%s after %d rounds, want %s after %d: %+v", o.Verdict(), o.Passed, c.verdict, c.passed, o.Failure)
			}
			if o.Failure != nil {
				match(t, o.Failure.Text(), c.text)
			}
		})
	}
}

func TestAServiceMustWorkAgainAlthoughItsGuaranteeNeedsNoOutput(t *testing.T) {
	for name, c := range map[string]struct {
		stand
		resumes int // the number of the first record that has an effect again
		verdict report.Verdict
	}{
		"at-most-once":          {stand{kind: promise.AtMostOnce}, 1000, report.Fail},
		"a suspended guarantee": {stand{unless: []string{"crashes"}}, 1000, report.Fail},
		"it resumes late":       {stand{kind: promise.AtMostOnce}, 125, report.Pass},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.faults, c.work = "1s kill app-1 for 1s", func(key string) ([]string, time.Duration) {
				if n, _ := strconv.Atoi(strings.TrimPrefix(key, "rec-")); n > 30 && n < c.resumes {
					return nil, 0
				}
				return []string{key}, 0
			}
			if o := c.run(t).ended; o.Verdict() != c.verdict || o.Failure != nil && o.Failure.Promise != rounds.ReplicasWork {
				t.Errorf("%s: %+v", o.Verdict(), o.Failure)
			}
		})
	}
}

func TestAFurtherEffectIsCountedAndBreaksNoPromise(t *testing.T) {
	t.Parallel()
	o := stand{kind: promise.Once, work: except("rec-30", 0, "rec-30", "ghost")}.run(t).ended
	if o.Failed() || o.Effects.Strays != 1 {
		t.Fatalf("%+v, %d strays", o.Failure, o.Effects.Strays)
	}
	match(t, o.Effects.StrayNotes[0], `^1 output in invoices .*key "ghost"`)
}

func TestEachLineOfAFileIsSentOnce(t *testing.T) {
	for _, c := range []struct {
		stand
		inRounds int
	}{
		{stand{lines: 1, faults: "none"}, 1},
		{stand{lines: 8, faults: "none"}, 1},
		{stand{lines: 333, faults: "calm", load: spec.Load{Rate: 7}}, 14 + 54},
		{stand{lines: 60, faults: "calm / calm"}, 60},
	} {
		t.Run(fmt.Sprint(c.lines), func(t *testing.T) {
			t.Parallel()
			c.kind = promise.Once
			r := c.run(t)
			if want := []load.LoadCount{{Sent: c.lines, InRounds: c.inRounds}}; r.ended.Failed() || !slices.Equal(r.ended.Load.Loads, want) || len(r.effects.Logs()[0].Effects) != c.lines {
				t.Errorf("%+v: %v, want %v; %d effects", r.ended.Failure, r.ended.Load.Loads, want, len(r.effects.Logs()[0].Effects))
			}
		})
	}
}

func TestALossInTheRestOfAFileIsFound(t *testing.T) {
	t.Parallel()
	o := stand{lines: 200, faults: "none", work: except("rec-200", 0)}.run(t).ended
	if o.Verdict() != report.Fail || !o.Load.InRemainder || o.FaultsText() != spec.NoFaults {
		t.Errorf("%s: %+v", o.Verdict(), o.Failure)
	}
}

func TestEachFaultHappensOrHasAReason(t *testing.T) {
	t.Parallel()
	r := stand{load: spec.Load{Rate: 1}, faults: "1s kill app-1 for 3s; 2s kill app-1, app-2 for 1s; 5s pause app-2 for 3s; 6s pause app-2 for 1s; 25s kill n1 for 1s / " +
		"1s kill app-1 after commit for 1s; 1s stall app-2 for 1s; after 2 acks of orders-0: cut n1 | n2 for 1s; 1s late end-txn from clients for 1s"}.run(t)
	happened := xslices.Map(r.w.Faults(), promise.Fault.String)
	if want := []string{"kill app-1 for 3s", "kill app-1, app-2 for 1s", "pause app-2 for 3s", "kill n1 for 1s", "cut n1 | n2 for 1s", "kill app-1 for 1s"}; !slices.Equal(happened, want) {
		t.Errorf("%q, want %q", happened, want)
	}
	want := []string{
		"round 1 was injected differently: app-1: its process is down already",
		"round 1 was not injected: app-2: it is paused already",
		`round 2 was injected differently: app-1 did not reach the injection point "after commit" within 6s`,
		"round 2 was not injected: app-2: its program was idle",
		"round 2 was not injected",
	}
	if !slices.EqualFunc(r.ended.Skipped, want, func(f world.SkippedFault, text string) bool { return f.Given && strings.Contains(f.String(), text) }) {
		t.Errorf("%q", xslices.Map(r.ended.Skipped, world.SkippedFault.String))
	}
	if causes := r.w.Injector.Causes(r.w.Faults()[3:5]); len(causes) != 2 || causes[0].Index != 4 || causes[1].Round != 2 || causes[1].Index != 2 {
		t.Errorf("%+v", causes)
	}
}

func match(t *testing.T, text string, patterns ...string) {
	t.Helper()
	if !regexp.MustCompile("(?s)" + strings.Join(patterns, ".*")).MatchString(text) {
		t.Errorf("want %q in:\n%s", patterns, text)
	}
}
