package unittests_test

import (
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func parse(t *testing.T, text string) service.Schedule {
	t.Helper()
	s, err := service.ParseSchedule(text, func(string, faults.Fault) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	return s
}

const killApp, killDB, stopApp = "1s kill app-1 for 1s", "2s kill db for 1s", "3s stop app-2 for 1s"

// candidatesFor returns what shrinking tries if no smaller schedule fails.
func candidatesFor(f service.Failure) (tried []string) {
	service.Shrink(f, func(c service.Schedule) (int, bool) {
		tried = append(tried, c.String())
		return len(c), false
	})
	return tried
}

func TestShrinkingRemovesFaultsOfEveryRound(t *testing.T) {
	got := candidatesFor(service.Failure{Schedule: parse(t, killApp+"; "+killDB+" / "+stopApp)})
	want := []string{killDB + " / " + stopApp, killApp + " / " + stopApp, killApp + "; " + killDB + " / calm"}
	if !slices.Equal(got[len(got)-len(want):], want) {
		t.Errorf("%v, want %q", got, want)
	}
}

// shrinkTo shrinks a failure whose runs fail if they have all of some faults. It makes at most so many runs, and counts them.
func shrinkTo(f service.Failure, most int, needed ...string) (small service.Schedule, runs int) {
	small = service.Shrink(f, func(c service.Schedule) (int, bool) {
		if runs == most {
			return 0, false
		}
		runs++
		return len(c), !slices.ContainsFunc(needed, func(f string) bool { return !strings.Contains(c.String(), f) })
	})
	return small, runs
}

func TestShrinkingBeginsWithTheSuspects(t *testing.T) {
	f := service.Failure{Schedule: parse(t, stopApp+" / "+killApp+"; "+killDB+" / "+stopApp), Round: 2, Suspects: []service.Place{{Round: 2, Index: 0}}}
	for _, c := range []struct {
		needed     []string
		most, runs int
		want       string
	}{
		{[]string{killApp}, 20, 2, killApp},
		{[]string{killApp, killDB}, 20, 3, killApp + "; " + killDB},
		{[]string{killDB, stopApp}, 20, 15, killDB + " / " + stopApp},
		{[]string{killDB, stopApp}, 2, 2, f.Schedule.String()},
	} {
		got, runs := shrinkTo(f, c.most, c.needed...)
		if got.String() != c.want || runs > c.runs {
			t.Errorf("%q: %v after %d runs, want %s after at most %d", c.needed, got, runs, c.want, c.runs)
		}
	}
}

// A record may be lost by a fault of an earlier round than the one in which it was sent.
func TestTheRoundOfASuspectIsTried(t *testing.T) {
	const a, b, c, d = "1s stop db for 9s", "2s kill n1 for 1s", "3s kill app-1 after commit for 1s", "4s kill app-1 for 2s"
	f := service.Failure{Schedule: parse(t, a+" / "+b+"; "+c+"; "+d), Round: 2, Suspects: []service.Place{{Round: 1, Index: 0}, {Round: 2, Index: 1}}}
	got := candidatesFor(f)[:3]
	if want := []string{c, b + "; " + c + "; " + d, a}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestShrinkingFindsTheOneLineWhoseDelayMatters(t *testing.T) {
	s, m := shop(service.AllFaults)
	m.Services[0].Lines = strings.Fields("a.py:1 a.py:2 a.py:3 a.py:4 a.py:5 a.py:6 a.py:7 a.py:8 a.py:9 a.py:10 a.py:11 a.py:12")
	each := xslices.Find(s.Situations(m, 1, false), func(x *service.Situation) bool { return len(x.Round) == 12 })
	for _, line := range []string{"a.py:4 ", "a.py:9 "} {
		got, runs := shrinkTo(service.Failure{Schedule: service.Schedule{each.Round}, Round: 1}, 20, line)
		if got.Count() != 1 || !strings.Contains(got.String(), line) {
			t.Errorf("%s: %v after %d runs", line, got, runs)
		}
	}
}
