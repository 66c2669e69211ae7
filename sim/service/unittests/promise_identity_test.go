package unittests_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"trial/sim/service/causes"
	"trial/sim/service/promise"
)

// identityOf returns all that baselines derive from a failure, in one line.
func identityOf(f *promise.Failure) string {
	t, m := f.Trail(), f.Mistake(nil)
	text := fmt.Sprint(f.Kind, " ", m.Service, f.Observed, f.Harm().Name(), " ", m.Step, " ", t.Record.Place(), " ", t.Work, t.Kept, t.Marked, t.Release, t.Setting)
	for _, a := range t.Acts {
		text += fmt.Sprint(" ", a.Via, a.Machine, a.At, a.Refused)
	}
	return text
}

// eachRandomFailure calls a function for the losses and duplicates of some random scenes.
func eachRandomFailure(t *testing.T, check func(seed uint64, f *promise.Failure)) {
	for seed := range uint64(120) {
		s := randomScene(t, seed)
		for _, kind := range []promise.Kind{promise.AtLeastOnce, promise.AtMostOnce} {
			if b := s.checkOf(kind); b.Broken() {
				check(seed, s.explain(b))
			}
		}
	}
}

// A difference here means that stored baselines stop matching. See package identity before you update the file.
func TestIdentitiesStayTheSame(t *testing.T) {
	var all strings.Builder
	eachRandomFailure(t, func(seed uint64, f *promise.Failure) { fmt.Fprintln(&all, seed, identityOf(f)) })
	const file = "testdata/identities.txt"
	if os.Getenv("UPDATE_GOLDEN") != "" {
		if err := os.WriteFile(file, []byte(all.String()), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if d := gocmp.Diff(string(want), all.String()); err != nil || d != "" {
		t.Errorf("%v\n%s", err, d)
	}
}

func TestNoCauseAndNoSentenceChangesAnIdentity(t *testing.T) {
	eachRandomFailure(t, func(seed uint64, f *promise.Failure) {
		want := identityOf(f)
		for _, change := range []func(*causes.Explanation){
			func(x *causes.Explanation) { x.MetError(true) },
			(*causes.Explanation).Withdraw,
			func(x *causes.Explanation) {
				*x = causes.Explanation{Cause: causes.Claim{Code: causes.ShareOrder}, Loss: causes.NotStored, Blamed: "other-1"}
			},
		} {
			f.Refine(change)
			f.Reason, f.Story = "another sentence", promise.Story{}
			if got := identityOf(f); got != want {
				t.Fatalf("seed %d: with the cause %q the identity is\n%s, want\n%s", seed, f.Code, got, want)
			}
		}
	})
}

func TestEachCauseHasItsSentenceAndShowsItsProof(t *testing.T) {
	eachRandomFailure(t, func(seed uint64, f *promise.Failure) {
		for _, e := range f.Events {
			if e.Text == "" {
				t.Errorf("seed %d: an event of the kind %s has no sentence", seed, e.Kind)
			}
		}
		if blamed := promise.ServiceOf(f.Explanation().Blamed); blamed != "" && blamed != f.Service {
			t.Errorf("seed %d: the cause blames %s, and the entry %q:\n%s", seed, blamed, f.Service, f.Text())
		}
		shows := func(words string) bool { return strings.Contains(strings.Join(f.Brief(), "\n"), words) }
		if strings.Contains(f.Reason, "was killed") && !shows("is killed") || strings.Contains(f.Reason, " exited") && !shows("exited") {
			t.Errorf("seed %d: the cause names an end that the report does not show:\n%s", seed, f.Text())
		}
	})
}
