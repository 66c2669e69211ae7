package unittests_test

import (
	"testing"
	"time"

	"trial/sim/service"
	"trial/sim/service/promise"
)

func TestAMissingKeyIsOneMistake(t *testing.T) {
	repeat := func(machine string, redelivered bool, keys [2]string, under service.Family) promise.Mistake {
		s := newScene(t, "a")
		var calls []promise.Call
		for i, key := range keys {
			if i == 0 || redelivered {
				s.fetch(machine, 0)
			}
			s.now += time.Second
			s.out.Add(promise.Effect{ID: "a", At: s.now, Machine: machine})
			calls = append(calls, promise.Call{At: s.now, Machine: machine, Status: 200, Key: key, Effect: true})
		}
		s.check.Calls = func(string) []promise.Call { return calls }
		return s.broken(promise.Once).Mistake([]service.Family{under})
	}
	retry, restart := repeat("app-1", false, [2]string{}, service.Refusals), repeat("app-2", true, [2]string{}, service.Ends)
	if !retry.Explains(restart) || retry.String() != restart.String() {
		t.Errorf("%v and %v differ", retry, restart)
	}
	for _, other := range []promise.Mistake{repeat("app-1", false, [2]string{"x", "y"}, service.Refusals), repeat("mail-1", false, [2]string{}, service.Refusals)} {
		if retry.Explains(other) {
			t.Errorf("%v explains %v", retry, other)
		}
	}
}

func TestAFailureWithoutACauseDoesNotHideTwoCauses(t *testing.T) {
	m, first, second := promise.Mistake{Kind: promise.Repeated}, promise.Mistake{Kind: promise.Repeated, Cause: "no-transaction"}, promise.Mistake{Kind: promise.Repeated, Cause: "producer-not-idempotent"}
	m.Learn(first)
	if !m.Explains(first) || m.Explains(second) {
		t.Errorf("%+v", m)
	}
}

func TestKeysHaveTheSpellingOfRecordedRuns(t *testing.T) {
	for want, f := range map[string]promise.Failure{
		"AtLeastOnce: are not in out p":     *started(t).broken(promise.AtLeastOnce),
		"Once: have more than one effect p": *found(checkOf(promise.Once, "a", "aa")),
		"InOrderByKey p":                    {Kind: promise.Reordered},
		"NoCrashLoop":                       {Kind: promise.Crashing},
		"p app":                             {Kind: promise.Stopped, Subject: "app"},
		"V7":                                {Kind: promise.BrokenRule, Subject: "V7"},
	} {
		f.Promise = "p"
		if got := f.Key(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAMissingSyncIsOneMistakeWhetherOrNotTheEffectWasSeen(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	s.fault("power app-1 for 1s", time.Second)
	s.check.Stores = []string{"app-1"}
	unseen := s.broken(promise.AtLeastOnce).Mistake(nil)
	s.check.LastSeen = map[string]time.Duration{"b": s.now - time.Second}
	seen := s.broken(promise.AtLeastOnce).Mistake(nil)
	if seen.Cause != "not-durable" || !seen.Explains(unseen) || !unseen.Explains(seen) {
		t.Errorf("%v and %v", seen, unseen)
	}
}
