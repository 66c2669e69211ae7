package service

import (
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
)

func parse(t *testing.T, text string) Schedule {
	t.Helper()
	s, err := ParseSchedule(text, func(string, faults.Fault) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	return s
}

const killApp, killDB, stopApp = "1s kill app-1 for 1s", "2s kill db for 1s", "3s stop app-2 for 1s"

func TestShrinkingRemovesFaultsOfEveryRound(t *testing.T) {
	got := withoutOneFault(parse(t, killApp+"; "+killDB+" / "+stopApp))
	want := []string{killDB + " / " + stopApp, killApp + " / " + stopApp, killApp + "; " + killDB + " / calm"}
	if !slices.EqualFunc(got, want, func(s Schedule, text string) bool { return s.String() == text }) {
		t.Errorf("%v, want %q", got, want)
	}
}

// shrinkTo shrinks a failure whose runs fail if they have all of some faults. It makes at most so many runs, and counts them.
func shrinkTo(f Failure, most int, needed ...string) (small Schedule, runs int) {
	small = Shrink(f, func(c Schedule) (int, bool) {
		if runs == most {
			return 0, false
		}
		runs++
		return len(c), !slices.ContainsFunc(needed, func(f string) bool { return !strings.Contains(c.String(), f) })
	})
	return small, runs
}

func TestShrinkingBeginsWithTheSuspects(t *testing.T) {
	f := Failure{Schedule: parse(t, stopApp+" / "+killApp+"; "+killDB+" / "+stopApp), Round: 2, Suspects: []Place{{2, 0}}}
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
	f := Failure{Schedule: parse(t, a+" / "+b+"; "+c+"; "+d), Round: 2, Suspects: []Place{{1, 0}, {2, 1}}}
	got := xslices.Map(f.likely()[:3], Schedule.String)
	if want := []string{c, b + "; " + c + "; " + d, a}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestShrinkingFindsTheOneLineWhoseDelayMatters(t *testing.T) {
	s, m := shop(AllFaults)
	m.Services[0].Lines = strings.Fields("a.py:1 a.py:2 a.py:3 a.py:4 a.py:5 a.py:6 a.py:7 a.py:8 a.py:9 a.py:10 a.py:11 a.py:12")
	each := xslices.Find(s.Situations(m, 1, false), func(x *Situation) bool { return len(x.Round) == 12 })
	for _, line := range []string{"a.py:4 ", "a.py:9 "} {
		got, runs := shrinkTo(Failure{Schedule: Schedule{each.Round}, Round: 1}, 20, line)
		if got.Count() != 1 || !strings.Contains(got.String(), line) {
			t.Errorf("%s: %v after %d runs", line, got, runs)
		}
	}
}
