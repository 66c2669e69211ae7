package unittests_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/identity"
)

// observed is dropped for this version. A word may also be a sign, or describe the run in one of the ways below.
func observed(words string) baseline.Entry {
	e := dropped("")
	e.Version, e.Since, e.Observed = service.Version, 1, nil
	for _, word := range strings.Fields(words) {
		switch word {
		case "commit", "send":
			e.At[0].Role = word
		case "later":
			e.Since, e.Situations = service.Version+1, []string{"a new scenario"}
		case "odd":
			e.Harm = identity.OddLoss.Name()
		case "short", "long":
			e.Window = &service.Window{WindowKind: service.WindowKind{Service: "app"}, Length: map[string]clock.Duration{"long": clock.Minute}[word]}
			e.Situations = []string{e.Window.Name(false)}
		default:
			if slices.Contains(identity.Signs, identity.Sign(word)) {
				e.Observed = append(e.Observed, identity.Sign(word))
			} else {
				changes[word](&e)
			}
		}
	}
	return e
}

var matches = []struct{ entry, green, red string }{
	{"failed", "failed, failed unlisted, failed unwatched, failed unwatched later, failed unwatched unlisted random refusal, failed unwatched short",
		"consumed, pending, failed odd, failed function, failed function later, failed unwatched unlisted, failed guessed unlisted"},
	// One commit serves all deferred work, so a new buffer behind it must fail.
	{"commit consumed", "commit consumed, commit consumed later refusal, commit consumed unlisted random, commit consumed long",
		"commit consumed unlisted, commit consumed unlisted dense, commit consumed unlisted random refusal, failed, send failed later, commit unread"},
	{"commit consumed short", "commit consumed short", "commit consumed long"},
	{"commit failed", "commit failed", "commit failed unlisted"},
	{"unwatched consumed refusal", "unwatched consumed refusal", "unwatched consumed short"},
	// auto.offset.reset=latest, and a commit that is off by one
	{"unwatched reset", "unwatched reset, default reset later", "unwatched unread, unwatched unread later, unwatched reset unlisted"},
	{"unwatched unread", "unwatched unread", "unwatched reset, default reset, default reset later"},
	{"unwatched too-high", "unwatched too-high", "unwatched too-low, unwatched too-high too-low, unwatched too-low later"},
	{"consumer unwatched pending", "consumer unwatched pending unlisted", "unwatched pending unlisted, producer unwatched pending unlisted"},
}

// eachMatch calls check for each entry of matches with each of its runs.
func eachMatch(check func(name string, e, seen baseline.Entry, want bool)) {
	for _, c := range matches {
		for i, runs := range []string{c.red, c.green} {
			for run := range strings.SplitSeq(runs, ",") {
				check(fmt.Sprintf("the entry %q and the run %q", c.entry, run), observed(c.entry), observed(run), i == 1)
			}
		}
	}
}

func TestAnEntryMatchesFacts(t *testing.T) {
	eachMatch(func(name string, e, seen baseline.Entry, want bool) {
		if got := len(baseline.List{e}.Accepting(seen)) > 0; got != want {
			t.Errorf("%s: accepted is %t", name, got)
		}
	})
}

func TestAnAcceptedStallCoversTheLoopThatNowEndsItsRun(t *testing.T) {
	for _, row := range []struct {
		kind  identity.Symptom
		harm  identity.Harm
		words string
		want  bool
	}{
		{identity.Lost, identity.Standstill, "", true},
		{identity.Rebalancing, identity.Restarts, "", true},
		{identity.Lost, identity.Standstill, "unlisted", false},
		{identity.Lost, identity.SilentLoss, "", false},
		{identity.Repeated, identity.WrongEffect, "", false},
	} {
		e, seen := observed("unwatched pending"), observed("unwatched "+row.words)
		e.Kind, e.Harm, seen.Kind, seen.Promise = row.kind, row.harm.Name(), identity.Looping, "no-endless-redelivery"
		if got := len(baseline.List{e}.Accepting(seen)) > 0; got != row.want {
			t.Errorf("%+v: accepted is %t", row, got)
		}
	}
}

func TestReplacingEveryExplanationChangesNoMatch(t *testing.T) {
	causes := append([]identity.Cause{""}, storedCauses...)
	eachMatch(func(name string, e, seen baseline.Entry, want bool) {
		for i, stored := range causes {
			for k := i; k < i+3; k++ {
				cause := causes[k%len(causes)]
				e.Cause, e.Step, e.Unproven = stored, identity.LossSteps[i%len(identity.LossSteps)], k%2 == 0
				seen.Cause, seen.Step = cause, identity.LossSteps[k%len(identity.LossSteps)]
				if seen.Harm != identity.OddLoss.Name() {
					seen.Harm = []identity.Harm{identity.SilentLoss, identity.Standstill}[k%2].Name()
				}
				if got := len(baseline.List{e}.Accepting(seen)) > 0; got != want {
					t.Fatalf("%s: accepted is %t with the causes %q and %q", name, got, stored, cause)
				}
			}
		}
	})
}

func TestARegressionCaseFailsInALaterScenario(t *testing.T) {
	accepted, seen := observed("unwatched consumed"), observed("unwatched consumed later")
	kept := seen
	kept.Accepted = ""
	if len(baseline.List{accepted}.Accepting(seen)) != 1 || len(baseline.List{accepted, kept}.Accepting(seen)) != 0 {
		t.Error("only the regression case may overrule the entry")
	}
}

func TestAcceptingAgainAddsSignsAndKeepsTheVersion(t *testing.T) {
	for version, want := range map[int]string{0: "[]", service.Version - 1: "[consumed failed]"} {
		file, first := filepath.Join(t.TempDir(), baseline.FileName), observed("")
		if version > 0 {
			first = observed("failed")
		}
		first.Version = version
		for _, e := range []baseline.Entry{first, observed("consumed unlisted")} {
			if err := baseline.Add(file, e); err != nil {
				t.Fatal(err)
			}
		}
		if l := asStored(t, file); len(l) != 1 || l[0].Version != version || fmt.Sprint(l[0].Observed) != want || l[0].Under != nil {
			t.Errorf("%+v", l)
		}
	}
}

func TestOnlyAnExemptionAsksForARefresh(t *testing.T) {
	for run, want := range map[string]bool{"failed": false, "failed later": false, "failed unwatched later": true} {
		if observed("failed").CoversOnlyByAge(observed(run)) != want {
			t.Error(run)
		}
	}
}
