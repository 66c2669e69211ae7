package unittests_test

import (
	"fmt"
	"testing"
	"time"

	"trial/clock"
	"trial/sim/service"
	"trial/sim/service/promise"
)

func alwaysExposed(string, time.Duration) (time.Duration, bool) { return 0, true }

// windowsOf examines a service that gets a record in each second, calls for it after 100 ms, and commits it after a given time.
func windowsOf(kind promise.Kind, records int, commits func(i int) time.Duration, lines ...promise.Printed) func() service.Windows {
	keys := make([]string, records)
	for i := range keys {
		keys[i] = fmt.Sprint("rec-", i)
	}
	s := newScene(nil, keys...)
	for i, key := range keys {
		got := time.Duration(records+1+i) * time.Second
		s.now = got - time.Second - time.Millisecond // each step of a scene takes a second, and its response a millisecond
		s.fetch("app-1", int64(i))
		s.out.Add(promise.Effect{ID: key, At: got + 100*time.Millisecond, Machine: "app-1", Keyed: true})
		s.now = got + commits(i) - time.Second
		s.commit("app-1", int64(i+1), 0)
	}
	return func() service.Windows {
		return s.checkOf(kind).Windows(s.w, promise.Exposure{NewLines: map[string][]promise.Printed{"app-1": lines}, At: alwaysExposed})
	}
}

func afterTheCall(int) time.Duration { return time.Second / 2 }

func TestOnlyTheEarlyCommitIsAWindow(t *testing.T) {
	found := windowsOf(promise.AtLeastOnce, 9, func(i int) time.Duration {
		if i == 7 {
			return 10 * time.Millisecond
		}
		return afterTheCall(i)
	})()
	if c := found.Count; c.Commits != 9 || c.Seen != 1 || service.WithTime(found.Longest[0].Kill) != "17.001s sudden-kill app-1 after commit for 1s" {
		t.Errorf("%+v", found)
	}
}

func TestARareLineGivesTheWindowOfItsRecordAKind(t *testing.T) {
	found := windowsOf(promise.Once, 9, afterTheCall, promise.Printed{At: 14_050 * time.Millisecond, Text: "app.py:9"})().Longest
	if len(found) != 2 || !found[0].Guarded || found[1].Line != "app.py:9" || found[1].At != clock.Ms(14_100)+1 {
		t.Errorf("%+v", found)
	}
}

// Other code may commit at a revoke, so a kill in the window of a usual commit says nothing about it.
func TestCommitsAroundARebalanceHaveTheirOwnWindows(t *testing.T) {
	s := newScene(t, "a", "b", "c")
	s.assign("app-1", false)
	for offset := range int64(3) {
		s.fetch("app-1", offset)
		s.commit("app-1", offset+1, 0)
		s.write("app-1", offset)
	}
	s.leave("app-1")
	b := promise.Check{Kind: promise.AtLeastOnce, Records: s.w.Sent()[:3].By(promise.Key), Effects: s.out.Effects, Sent: s.w.Sent, Output: "out",
		IDs: func(r promise.Record) []string { return []string{r.Key} }}
	found := b.Windows(s.w, promise.Exposure{At: alwaysExposed}).Longest
	if len(found) != 3 || found[0].Edge != service.AfterRebalance || found[2].Edge != service.BeforeRebalance {
		t.Errorf("%+v", found)
	}
}

// isGuarded reports whether a copy with some key guards the early commit of a record. Its id is a prefix and its own key.
func isGuarded(t *testing.T, prefix, key, copyKey string) bool {
	s := newScene(t, key)
	s.fetch("app-1", 0)
	s.produce("app-1", "retries", copyKey)
	s.commit("app-1", 1, 0)
	own := s.w.Sent()[:1].By(func(r promise.Record) string { return prefix + r.Key })
	b := promise.Check{Kind: promise.AtLeastOnce, Records: append(promise.Records{{Topic: "sales", Value: "x"}, {Topic: "sales", Offset: 1}}, own...), Sent: s.w.Sent,
		Effects: []promise.Effect{{ID: prefix + key, At: s.now + time.Second, Machine: "app-1"}}}
	return b.Windows(s.w, promise.Exposure{At: alwaysExposed}).Longest[0].Guarded
}

func TestACopyIsFoundByTheIDOfEachJoinedList(t *testing.T) {
	if !isGuarded(t, "refund of ", "a", "a") {
		t.Error("the copy is not found")
	}
}

func TestIDsAreFoundAsWords(t *testing.T) {
	for id, want := range map[string]bool{"rec-1": false, "rec-12": true, "rec-2": false, "7": false} {
		if isGuarded(t, "", id, `('of-rec-12', 'xrec-2', 7)`) != want {
			t.Errorf("%s is found: %t", id, !want)
		}
	}
	if !isGuarded(t, "", "7", "7") {
		t.Error("a number is not found as the whole text")
	}
}

func BenchmarkWindows(b *testing.B) {
	for _, records := range []int{1000, 100_000} {
		b.Run(fmt.Sprint(records), func(b *testing.B) {
			find := windowsOf(promise.Once, records, afterTheCall)
			for b.Loop() {
				find()
			}
		})
	}
}
