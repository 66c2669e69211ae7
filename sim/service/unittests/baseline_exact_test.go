package unittests_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/identity"
)

// changes has the words with which the tests describe a run that differs from an accepted handler.
var changes = map[string]func(*baseline.Entry){
	"unlisted":  func(e *baseline.Entry) { e.Situations = []string{"a stop"} },
	"moved":     func(e *baseline.Entry) { e.Situations = []string{"kill at new/b.py:9"} },
	"unwatched": func(e *baseline.Entry) { e.At, e.Located = nil, false },
	"guessed":   func(e *baseline.Entry) { e.Located = false },
	"no-cause":  func(e *baseline.Entry) { e.Cause, e.Observed, e.At[0].Role = "", consumed, "commit" },
	"skips":     func(e *baseline.Entry) { e.Cause, e.Observed, e.At[0].Role = "", consumed, "unusual" },
	"unproven":  func(e *baseline.Entry) { e.Unproven = true },
	"cause":     func(e *baseline.Entry) { e.Cause, e.Observed = "early-release", consumed },
	"harm":      func(e *baseline.Entry) { e.Harm, e.Observed = "standstill", []identity.Sign{identity.Pending} },
	"function":  func(e *baseline.Entry) { e.At[0].Function = "publish" },
	"file":      func(e *baseline.Entry) { e.At[0].File = "other.py" },
	"call":      func(e *baseline.Entry) { e.At[0].Call = "flush()" },
	"arguments": func(e *baseline.Entry) { e.At[0].Call = "post(tax)" },
	"random":    func(e *baseline.Entry) { e.Drawn = baseline.AtRandom },
	"dense":     func(e *baseline.Entry) { e.Drawn = baseline.BySeed },
	"seed":      func(e *baseline.Entry) { e.Seed++ },
	"refusal":   func(e *baseline.Entry) { e.Needs = []service.Family{service.Refusals} },
	"pair":      func(e *baseline.Entry) { e.Needs = []service.Family{service.PeerFails, service.Ends} },
	"default":   func(e *baseline.Entry) { e.At, e.Located = []baseline.Place{{Role: "setting"}}, false },
	"setting": func(e *baseline.Entry) {
		e.At = []baseline.Place{{Role: "setting", File: "a.py", Call: "reset = latest"}}
	},
	"consumer": func(e *baseline.Entry) { e.Known = "librdkafka-5586" },
	"frozen":   func(e *baseline.Entry) { e.Known = "kafka-go-frozen-broker" },
	"producer": func(e *baseline.Entry) { e.Known = "librdkafka-5456" },
}

var consumed = []identity.Sign{identity.Consumed}

// loaded returns an entry as Read does, if a release before version 3 has stored it.
func loaded(e baseline.Entry) baseline.Entry {
	e.Version, e.Observed = 0, nil
	return e.Converted()
}

func dropped(words string) baseline.Entry {
	e := loss
	e.Accepted, e.Harm, e.Cause, e.Located, e.Faults = "later", "silent-loss", baseline.Dropped, true, "1s kill app-1"
	e.At, e.Situations = []baseline.Place{{Role: "handler", Function: "charge", File: "pay.py", Call: "post(order)"}}, []string{"kill at a.py:3"}
	e.Observed = []identity.Sign{identity.Failed}
	for _, word := range strings.Fields(words) {
		changes[word](&e)
	}
	return e
}

func TestAnExactEntryAcceptsOnlyItsMistake(t *testing.T) {
	const source = "def charge():\n  post(\n    order,\n  )"
	for _, c := range []struct{ entry, source, green, red string }{
		{"", source, ", unlisted, unwatched, unwatched moved, unlisted unwatched random, unlisted unwatched dense seed",
			"unlisted unwatched, unlisted guessed, unlisted unwatched dense, no-cause, cause, harm, function, file, call, arguments, function random"},
		{"unproven", source, "no-cause, no-cause unlisted random", "no-cause unlisted, skips, no-cause unlisted random refusal"},
		{"", "", "file, file unlisted", "file function, file call"},
		{"", "def charge():\n  post(tax)", "arguments", "call, function"},
		{"", "def publish():\n  post(order)", "function", "function arguments"},
		{"default", "", "default, setting", "default unlisted, setting unlisted"},
		{"consumer unwatched", "", "consumer unwatched unlisted", "producer unwatched, unwatched"},
	} {
		list := baseline.List{loaded(dropped(c.entry))}.InSource(func(string) []string { return strings.Split(c.source, "\n") })
		for want, runs := range []string{c.red, c.green} {
			for _, run := range strings.Split(runs, ",") {
				if got := len(list.Accepting(dropped(run))); got != want {
					t.Errorf("the entry %q with the source %q accepts %q %d times", c.entry, c.source, run, got)
				}
			}
		}
	}
}

func TestAStoredEntryKeepsItsMeaning(t *testing.T) {
	old := loaded(changed(func(e *baseline.Entry) { e.Accepted, e.Code = "later", map[string][]string{"handler": {"pay.py"}} }))
	if len(baseline.List{old}.Notes()) != 1 || !old.Covers(dropped("unlisted")) || !old.CoversFurther(dropped("refusal")) || old.CoversFurther(dropped("file")) {
		t.Error("it must accept each situation, but only its files")
	}
	named := loaded(changed(func(e *baseline.Entry) { e.Accepted, e.Known = "later", "a known bug of librdkafka" }))
	if !named.Covers(dropped("consumer")) || named.Covers(dropped("")) || named.Covers(dropped("frozen")) {
		t.Error("it must accept the problems with its name, and nothing else")
	}
	if !old.Covers(dropped("frozen")) || old.Covers(dropped("consumer")) {
		t.Error("it must accept only the problems that had no name then")
	}
}

func TestShrinkingMayProveMoreButNothingElse(t *testing.T) {
	for _, small := range []string{"no-cause", "cause", "function", "harm"} {
		if dropped("").Survives(dropped(small)) {
			t.Error(small)
		}
	}
	found, small := dropped("no-cause"), dropped("")
	if e := found.Shrunk(small); !found.Survives(small) || !e.Covers(found) || e.Cause != baseline.Dropped {
		t.Errorf("%+v", e)
	}
}

func TestTheGroupsOfRunsAcceptAllOfThem(t *testing.T) {
	seen := xslices.Map([]string{"no-cause", "unwatched", "", "function", "skips", "no-cause unlisted refusal"}, dropped)
	groups := baseline.Grouped(seen)
	if got := fmt.Sprint(xslices.Map(groups, func(g baseline.Group) []int { return g.Members })); got != "[[2 1 0] [3] [4] [5]]" {
		t.Error(got)
	}
	for _, g := range groups {
		for _, i := range g.Members {
			if !g.Covers(seen[i]) {
				t.Errorf("%+v does not cover run %d", g, i)
			}
		}
	}
}

func TestOneSendThatLosesRecordsHasOneEntry(t *testing.T) {
	for role, want := range map[string]int{"send": 1, "commit": 2} {
		a, b := dropped("no-cause"), dropped("no-cause unlisted refusal")
		a.At = []baseline.Place{{Role: role, Function: "work", File: "app.py", Call: "client.do()"}}
		b.At = a.At
		groups := baseline.Grouped(baseline.List{a, b})
		if len(groups) != want || !groups[0].Covers(a) || !groups[want-1].Covers(b) {
			t.Errorf("%s: %+v", role, groups)
		}
	}
}

// early returns the mistake of a run with an early commit.
func early(words string) baseline.Entry {
	e := dropped("cause " + words)
	e.At[0].Role, e.Under = "commit", baseline.Of(identity.Mistake{Cause: e.Cause, Needs: e.Needs}).Under
	return e
}

func TestAnEarlyCommitIsAcceptedOnlyWhereItHasLostRecords(t *testing.T) {
	e := baseline.Grouped(baseline.List{early("pair"), early("refusal")})[0].Entry
	old := e
	old.Under = nil
	e, old = loaded(e), loaded(old)
	for run, want := range map[string]bool{
		"pair": true, "pair moved": true, "unlisted pair random": true, "unlisted refusal random": true, "unlisted pair dense seed": true,
		"unlisted": false, "unlisted pair": false, "unlisted pair dense": false, "unlisted random": false, "unlisted dense seed": false,
	} {
		if seen := early(run); e.Covers(seen) != want || e.IsProvedBy(seen) || !old.Covers(seen) {
			t.Errorf("%q: the entry accepts it: %t; that of an earlier release: %t", run, e.Covers(seen), old.Covers(seen))
		}
	}
	if shrunk := dropped("no-cause pair").Shrunk(early("")); fmt.Sprint(shrunk.Under) != "[[replica-ends]]" {
		t.Errorf("after shrinking: %v", shrunk.Under)
	}
}

func TestAcceptingAnEarlyCommitAgain(t *testing.T) {
	for _, c := range []struct {
		before func(*baseline.Entry)
		under  string
		notes  int
	}{
		{func(*baseline.Entry) {}, "[[replica-ends]]", 0},
		{func(e *baseline.Entry) { e.Under = nil }, "[]", 1},
		{func(e *baseline.Entry) { e.Under, e.Accepted = nil, "" }, "[[replica-ends]]", 0},
	} {
		file, first := filepath.Join(t.TempDir(), baseline.FileName), early("pair")
		c.before(&first)
		err := baseline.Add(file, first, early("unlisted"))
		if err != nil {
			t.Fatal(err)
		}
		l, err := baseline.Read(file)
		if err != nil || len(l) != 1 || len(l[0].Situations) != 2 || fmt.Sprint(l[0].Under) != c.under || len(l.Notes()) != c.notes {
			t.Errorf("want %s: %v %v\n%+v", c.under, err, l.Notes(), l)
		}
	}
}

func TestAnEarlyCommitListsWhatOnlyChanceHasSpared(t *testing.T) {
	parse := func(text string) service.Schedule {
		s, err := service.ParseSchedule(text, func(string, faults.Fault) error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	const aimed, plain = "0s kill app-1 after commit for 1s", "0s burst for 1s; 1s kill app-2 for 3s"
	for _, c := range []struct {
		member, failed, spared string
		want                   bool
	}{
		{"", aimed, plain, true},
		{"unproven", aimed, plain, false},
		{"guessed", aimed, plain, false},
		{"", aimed, "0s kill app-1 before commit for 1s", false},
		{"", aimed, "0s stop app-1 for 1s", false},
		{"", aimed, "0s kill db-1 for 1s", false},
		{"", "0s hold produce from app-1 for 7s; 6s kill app-1 for 1s", plain, false},
	} {
		g := baseline.Group{Entry: early(c.member)}
		g.ListIfChance(g.Entry, parse(c.failed), "spared", parse(c.spared)[0])
		if g.Lists("spared") != c.want {
			t.Errorf("%+v", c)
		}
	}
}
