package internal_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/service/compare"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/checker"
	"trial/try/internal/ruling"
)

// observed returns a run in its first round, which began at 10s. Its spec has one promise, as a file writes it.
func observed(t *testing.T, text string) (checker.Run, *spec.Promise) {
	t.Helper()
	self, _ := os.Executable()
	file := t.TempDir() + "/trial.yaml"
	err := os.WriteFile(file, fmt.Appendf(nil, "services: {app: {command: [%q]}}\nload: {topic: in}\npromises: [%s]", self, text), 0o666)
	s, unread := spec.ReadFile(file)
	err = cmp.Or(err, unread)
	if err == nil {
		err = s.Complete()
	}
	if err != nil {
		t.Fatal(err)
	}
	return checker.Run{Spec: s, Now: time.Minute, Begins: []time.Duration{0, 10 * time.Second}, Witness: idleWitness(t, s), Name: spec.Name,
		Surroundings: promise.Check{Sent: func() promise.Records { return nil }}, Activity: func(*spec.Promise) string { return "" }}, s.Promises[0]
}

// records returns a record for each key=value in text. The first record is sent before the faults.
func records(text string) (list promise.Records) {
	for i, word := range strings.Fields(text) {
		key, value, _ := strings.Cut(word, "=")
		at := time.Duration(10*i) * time.Second
		list = append(list, promise.Request{Number: i + 1, Key: key, Body: value, Sent: at, Answered: at}.Record())
	}
	return list
}

// outcome has the kind of a ruling's failure, or else its account.
func outcome(v ruling.Ruling) string {
	if v.Err != nil {
		return "error"
	} else if v.Failure != nil {
		return string(v.Failure.Kind)
	}
	return strings.Join(xslices.Map(v.Account, func(x coverage.Round) string { return fmt.Sprint(x.Status, " ", x.Records) }), ", ")
}

func TestEffects(t *testing.T) {
	for name, c := range map[string]struct{ kind, sent, done, want string }{
		"all is done":                 {"once", "a b c", "a b c", "checked {2 0 0}"},
		"a loss":                      {"at-least-once", "a b c", "a c", "lost"},
		"an allowed loss":             {"at-most-once", "a b c", "a c", "checked {2 0 0}"},
		"a repeat":                    {"once", "a b", "a b b", "repeated"},
		"an exempt record":            {"once", "a b exempt", "a b exempt exempt", "checked {1 1 0}"},
		"no record under faults":      {"once", "a", "a", "empty {0 0 0}"},
		"ids that repeat":             {"at-least-once", "a a a", "a", "empty {0 0 2}"},
		"duplicates that are removed": {"once", "a a a", "a", "checked {2 0 0}"},
		"records without ids":         {"at-least-once", "=1 =2", "=1", "unreadable {0 0 1}"},
		"keys without an order":       {"in-order-by-key", "a b c", "c b a", "empty {0 0 2}"},
		"no effect at all":            {"once", "a b", "", "not-working"},
		"effects of no record":        {"once", "a b", "x", "unmatched"},
	} {
		r, p := observed(t, c.kind+": {topic: out}")
		f := r.Flow(p, "", records(c.sent).By(promise.Key), xslices.Map(records(c.done), func(x promise.Record) promise.Effect { return promise.Effect{ID: x.Key, At: x.At} }))
		f.Acked, f.Known, f.Exempt = 1, map[string]bool{"a": true, "": true}, map[string]bool{"exempt": true}
		v := f.Works()
		if !v.Failed() {
			v, _ = f.Judge()
		}
		if got := outcome(v); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestAnExceptionLastsUntilTheEndOfItsRound(t *testing.T) {
	r, p := observed(t, "once: {topic: out, unless: crashes}")
	r.Begins, r.LastRoundWith = append(r.Begins, 20*time.Second), map[string]int{"network": 2}
	for crash, want := range map[time.Duration]time.Duration{time.Second: 0, 15 * time.Second: 20 * time.Second, 25 * time.Second: r.Now + 1} {
		r.Surroundings.Crashes = []promise.Crash{{At: crash}}
		if got := r.SuspendedUntil(p); got != want {
			t.Errorf("a crash at %v suspends until %v, want %v", crash, got, want)
		}
	}
}

func TestOnlyCrashesAfterTheFaultsAreALoop(t *testing.T) {
	r, p := observed(t, "no-crash-loop")
	r.Surroundings.Crashes = slices.Repeat([]promise.Crash{{At: 20 * time.Second, Machine: "app-2"}}, 6)
	loop, rest := checker.Rest(r, p.Kind, 15*time.Second), checker.Rest(r, p.Kind, 25*time.Second)
	if outcome(loop) != "crashing" || loop.Failure.Replica != "app-2" || outcome(rest) != "checked {0 0 0}" {
		t.Errorf("%+v and %+v", loop, rest)
	}
}

func TestALoadCommandMustPassWithoutFaults(t *testing.T) {
	r, _ := observed(t, "same-result")
	green, red := checker.Execution{Worked: true}, checker.Execution{Worked: true, Failed: true}
	for name, c := range map[string]struct {
		checker.Command
		fails, incomplete bool
	}{
		"it passes":                  {Command: checker.Command{Executions: []checker.Execution{green}}},
		"it fails under faults":      {Command: checker.Command{Executions: []checker.Execution{green, {Failed: true, Round: 1}}}},
		"it always fails":            {Command: checker.Command{Executions: []checker.Execution{red, red}}, incomplete: true},
		"it fails later":             {Command: checker.Command{Executions: []checker.Execution{green, red}}, incomplete: true},
		"it has failed in its study": {Command: checker.Command{FailedAlone: true}, incomplete: true},
		"it sends nothing":           {Command: checker.Command{Executions: []checker.Execution{{Silent: true}}}, fails: true},
	} {
		v := checker.CommandWorks(r, c.Command)
		v.Add(checker.CommandPasses(c.Command))
		if v.Failed() != c.fails || (len(v.Gaps) > 0) != c.incomplete {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestStatements(t *testing.T) {
	const sum = "sum: {of: value, in: out}"
	for name, c := range map[string]struct{ promise, out, want string }{
		"a right sum":                 {sum, "a=1 a=3 b=4", "checked {2 0 0}"},
		"a sum with a doubtful input": {sum, "a=3 b=14", "checked {2 0 0}"},
		"a wrong sum":                 {sum, "a=5 b=4", "wrong-result"},
		"a true condition":            {"always: {in: out, that: value < 5}", "a=3", "checked {2 0 0}"},
		"a false row":                 {"always: {in: rows, that: value < 5}", "a=7", "wrong-result"},
		"no such table":               {"always: {in: typo, that: value < 5}", "a=7", "empty {0 0 0}"},
		"a condition on nothing":      {`always: len(items("typo")) < 5`, "a=7", "empty {0 0 0}"},
		"a wrong expression":          {"always: {in: out, that: value.x.y < 5}", "a=3", "error"},
	} {
		r, p := observed(t, c.promise)
		in, out := records("a=1 a=2 b=4"), map[string]promise.Records{"out": records(c.out), "db.rows": records(c.out)}
		v, found := checker.Statement(r, p, checker.Result{Inputs: in, Acked: map[string]promise.Records{"in": in}, Topics: []string{"out"}, Records: out,
			Tables: func() map[string]promise.Records { return out }, HasExpired: func(promise.Record) bool { return false },
			Unacknowledged: func(string) promise.Records { return records("b=10") }})
		if found != nil {
			v.Failure = found.Failure(r, p, in)
		}
		if got := outcome(v); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestAnExpressionThatFailsAfterAVariedRecordChecksOnlyAPart(t *testing.T) {
	r, p := observed(t, "always: {in: out, that: value < 5}")
	v, _ := checker.Statement(r, p, checker.Result{Inputs: records("a=1 a=2 b=4"), HasVaried: true, Topics: []string{"out"},
		Records: map[string]promise.Records{"out": records("a=3 b=text")}})
	if got := outcome(v); got != "partly {2 0 0}" {
		t.Error(got)
	}
}

func TestSameResult(t *testing.T) {
	rows := func(units []int) compare.Result {
		return compare.Result{{Kind: compare.Table, Name: "db.rows"}: xslices.Map(units, func(n int) compare.Row { return new(compare.Mask).Row("", fmt.Sprint("rec-", n)) })}
	}
	r, p := observed(t, "same-result")
	for name, c := range map[string]struct {
		got             []int
		doubtful, loose checker.Units
		err             error
		want            string
	}{
		"the same rows":              {got: []int{3, 2, 1}, want: "checked {1 0 0}"},
		"a loss":                     {got: []int{1, 3}, want: "wrong-result"},
		"no doubtful input is there": {got: []int{1}, doubtful: checker.Units{2: true, 3: true}, want: "checked {1 0 0}"},
		"some are":                   {got: []int{1, 3}, doubtful: checker.Units{2: true, 3: true}, want: "partly {1 0 0}"},
		"a loss beside them":         {got: []int{3}, doubtful: checker.Units{2: true, 3: true}, want: "wrong-result"},
		"a varied input":             {got: []int{1, 3}, loose: checker.Units{2: true}, want: "partly {1 0 0}"},
		"no reference":               {err: errors.New("it crashes"), want: "unreadable {0 0 1}"},
	} {
		without := func(left ...checker.Units) checker.Reference {
			sent := slices.DeleteFunc([]int{1, 2, 3}, func(n int) bool { return slices.ContainsFunc(left, func(u checker.Units) bool { return u[n] }) })
			return checker.Reference{Result: rows(sent), Sent: len(sent), Doubtful: func() checker.Units { return c.doubtful }, Err: c.err}
		}
		compared := checker.SameResult(checker.Results{Model: compare.Learn(p.Rules, nil), Got: rows(c.got), Without: without, Loose: c.loose})
		if got := outcome(compared.Ruling(r, p, records("rec-1 rec-2"), nil)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
	if v := (checker.Compared{Status: coverage.Checked, Doubts: []string{"db.rows.version"}}).Ruling(r, p, nil, nil); len(v.Gaps) != 1 {
		t.Errorf("a field that differs leaves a plain pass: %+v", v)
	}
}

// idleWitness returns that of a simulated cluster in which nothing has happened.
func idleWitness(t *testing.T, s *spec.Spec) *promise.Witness {
	plan, err := s.Plan(1)
	if err != nil {
		t.Fatal(err)
	}
	live, err := run.OpenLive(plan, run.RunOptions{}, spec.DefaultDate.UnixMilli())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(live.Stage().Abandon)
	return promise.Watch(live.Stage())
}
