package promise

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"trial/clock"
	"trial/sim/service"
)

// windowsOf examines a service that gets a record in each second, calls for it after 100 ms, and commits it after a given time.
func windowsOf(kind Kind, records int, commits func(i int) time.Duration, lines ...Printed) service.Windows {
	b := &Check{Kind: kind}
	var holds []*hold
	for i := range records {
		r, got := Record{Topic: "orders", Offset: int64(i), Value: fmt.Sprint("rec-", i)}, time.Duration(i)*time.Second
		b.Records, b.Effects = append(b.Records, r), append(b.Effects, Effect{ID: r.ID(), At: got + 100*time.Millisecond, Machine: "app-1", Keyed: true})
		step := &commitStep{release: release{"app-1", got + commits(i), got + commits(i) + time.Millisecond}}
		holds = append(holds, &hold{carrier: &carrier{r, []string{r.ID()}}, machine: "app-1", got: got, freed: step})
	}
	f := newWindowFinder(b, Exposure{NewLines: map[string][]Printed{"app-1": lines}, At: func(string, time.Duration) (time.Duration, bool) { return 0, true }})
	f.readEffects(nil, f.ids.has)
	return f.examine(holds)
}

func afterTheCall(int) time.Duration { return time.Second / 2 }

func TestOnlyTheEarlyCommitIsAWindow(t *testing.T) {
	found := windowsOf(AtLeastOnce, 9, func(i int) time.Duration {
		if i == 7 {
			return 10 * time.Millisecond
		}
		return afterTheCall(i)
	})
	if c := found.Count; c.Commits != 9 || c.Seen != 1 || service.WithTime(found.Longest[0].Kill) != "7.001s sudden-kill app-1 after commit for 1s" {
		t.Errorf("%+v", found)
	}
}

func TestARareLineGivesTheWindowOfItsRecordAKind(t *testing.T) {
	found := windowsOf(Once, 9, afterTheCall, Printed{At: 4050 * time.Millisecond, Text: "app.py:9"}).Longest
	if len(found) != 2 || !found[0].Guarded || found[1].Line != "app.py:9" || found[1].At != clock.Ms(4100)+1 {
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
	b := Check{Kind: AtLeastOnce, Records: s.w.Sent()[:3].By(Key), Effects: s.out.Effects, Sent: s.w.Sent, Output: "out",
		IDs: func(r Record) []string { return []string{r.Key} }}
	found := b.Windows(s.w, Exposure{At: func(string, time.Duration) (time.Duration, bool) { return 0, true }}).Longest
	if len(found) != 3 || found[0].Edge != service.AfterRebalance || found[2].Edge != service.BeforeRebalance {
		t.Errorf("%+v", found)
	}
}

func TestACopyIsFoundByTheIDOfEachJoinedList(t *testing.T) {
	s := newScene(t, "a")
	refunds := Records{{Topic: "refunds", Key: "a"}}.By(func(r Record) string { return "refund of " + r.Key })
	f := newWindowFinder(&Check{Records: append(Records{{Topic: "sales", Value: "x"}}, refunds...)}, Exposure{})
	f.readForwarded(s.w.Sent())
	if len(f.copies["refund of a"]) != 1 {
		t.Errorf("the copies are %v", f.copies)
	}
}

func TestIDsAreFoundAsWords(t *testing.T) {
	s := newIDSet(newIDIndex(Records{{Value: "rec-1"}, {Value: "rec-12"}, {Value: "rec-2"}, {Value: "7"}, {}}, nil))
	if got := s.in(`('of-rec-12', 'xrec-2', 7)`, "7"); !slices.Equal(got, []string{"rec-12", "7"}) {
		t.Error(got)
	}
}

func BenchmarkWindows(b *testing.B) {
	for _, records := range []int{1000, 100_000} {
		b.Run(fmt.Sprint(records), func(b *testing.B) {
			for b.Loop() {
				windowsOf(Once, records, afterTheCall)
			}
		})
	}
}
