package unittests_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

// windowed returns a service whose runs have windows of some kinds. Their times depend on all other faults, and on spares. A kill at
// exactly the time of an unguarded one loses a record.
func windowed(kinds func(search.Attempt) []service.WindowKind) *script {
	return &script{habit: only(works), after: func(o *search.Outcome) {
		plain := o.Attempt
		plain.Schedule = xslices.Map(o.Schedule, service.Round.Announced)
		if len(o.Schedule) == 0 {
			return
		}
		for i, kind := range kinds(plain) {
			at := clock.Duration(100*len(fmt.Sprint(plain.Schedule[0], o.Spares))+i) * clock.Second
			w := service.Window{WindowKind: kind, Round: 1, At: at}
			w.Kill, _ = service.ParseEntry(fmt.Sprint(at, " sudden-kill app-1 after commit for 1s"))
			w.Service = "app"
			o.Windows.Add(w)
			o.Windows.Count.Join(service.WindowCount{Commits: 2, Seen: 1})
			if kill := o.Schedule.Sudden(); kill != nil && kill.At == w.Kill.At {
				o.Windows.KilledAt = at
				if !kind.Guarded {
					o.Result, o.Failure = search.Fail, search.Failure{Key: "lost", Mistake: scriptedLoss}
				}
			}
		}
	}}
}

func always(kinds ...service.WindowKind) func(search.Attempt) []service.WindowKind {
	return func(search.Attempt) []service.WindowKind { return kinds }
}

var quickKills = search.Plan{Selection: []string{"quick"}, MayKill: true, ShrinkRuns: 20}

func TestOnlyTheKillDecidesAboutAWindow(t *testing.T) {
	const mostWindows = 12
	var outboxes []service.WindowKind
	for i := range 3 * mostWindows {
		outboxes = append(outboxes, service.WindowKind{Guarded: true, Way: fmt.Sprint(i)})
	}
	s := windowed(always(outboxes...)).search(t.Context(), quickKills)
	if c := s.Windows(); verdictOf(s) != verdict.Pass || c.Tried != mostWindows || c.UntriedKinds < 2*mostWindows || c.Seen != len(outboxes)*len(listOf("quick")) {
		t.Errorf("guarded windows: %v, %+v", c, s.Facts())
	}
	s = windowed(always(append(outboxes, service.WindowKind{})...)).search(t.Context(), quickKills)
	if verdictOf(s) != verdict.Fail || s.Last.Spares || s.Last.Situation.Name != "app: kill in a window" {
		t.Errorf("an unguarded window behind them: %+v", s.Last)
	}
}

func TestAPlanWithoutKillsTriesNoWindow(t *testing.T) {
	for _, p := range []search.Plan{{Selection: []string{"quick"}}, {Selection: []string{"peer-refuses"}, MayKill: true}, {Given: "text", MayKill: true, Seeds: search.Seeds{Count: 1}}} {
		s := windowed(always(service.WindowKind{})).search(t.Context(), p)
		if verdictOf(s) != verdict.Pass || s.Windows().Tried > 0 {
			t.Errorf("%+v: %+v", p, s.Facts())
		}
	}
}

func TestShrinkingDerivesTheKillAgain(t *testing.T) {
	s := windowed(func(a search.Attempt) []service.WindowKind {
		return make([]service.WindowKind, xslices.Count(a.Schedule[0], func(f faults.Fault) bool { return f.Action == faults.Cut }))
	}).search(t.Context(), search.Plan{MayKill: true, ShrinkRuns: 20, Seeds: search.Seeds{Count: 1, Least: 1}})
	if small := s.Shrink(t.Context(), s.Last); small.Result != search.Fail || s.Last.Schedule.Count() != 3 || small.Schedule.Count() != 2 || small.Schedule.Sudden() == nil {
		t.Errorf("%v is shrunk to %v", s.Last.Schedule, small.Schedule)
	}
}

func TestAKeptFailureFindsItsMovedWindow(t *testing.T) {
	p := search.Plan{Kept: []search.Kept{{Entry: baseline.Entry{Situation: "app: kill in a window", Faults: "1s stop app-2 for 1s; 2s sudden-kill app-1 after commit for 1s"}}}}
	for guarded, want := range map[bool]verdict.Verdict{false: verdict.Fail, true: verdict.Pass} {
		s := windowed(always(service.WindowKind{Guarded: guarded})).search(t.Context(), p)
		if verdictOf(s) != want {
			t.Errorf("guarded %t: %+v", guarded, s.Facts())
		}
	}
}

func TestNoBudgetHidesAWindowOfTheQuickList(t *testing.T) {
	var got []verdict.Verdict
	for runs := range 20 {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeoutCause(t.Context(), time.Duration(runs)*time.Second+1, search.ErrBudget)
			defer cancel()
			x := windowed(always(service.WindowKind{}))
			x.takes = func(string) time.Duration { return time.Second }
			got = append(got, verdictOf(x.search(ctx, search.Plan{Selection: []string{"likely"}, MayKill: true})))
		})
	}
	if !slices.Equal(slices.Compact(slices.Clone(got)), []verdict.Verdict{verdict.None, verdict.Fail}) {
		t.Errorf("the verdicts of growing budgets are %v", got)
	}
}

func TestAKillBesideItsWindowLeavesThePassIncomplete(t *testing.T) {
	x := windowed(always(service.WindowKind{}))
	exact := x.after
	x.after = func(o *search.Outcome) {
		if o.Window == nil {
			exact(o)
		}
	}
	s := x.search(t.Context(), quickKills)
	if verdictOf(s) != verdict.Incomplete || s.Windows().Tried > 0 {
		t.Errorf("%v: %+v", s.Windows(), s.Facts())
	}
}

func TestAKillWithAnAcceptedLossMeetsItsWindow(t *testing.T) {
	for late, meets := range map[clock.Duration]bool{clock.Millisecond / 5: true, clock.Second: false} {
		x := windowed(always(service.WindowKind{Guarded: true}))
		exact := x.after
		x.after = func(o *search.Outcome) {
			if exact(o); o.Window != nil {
				o.Windows.KilledAt, o.Met.Accepted = o.Window.At+late, make([]search.Acceptance, 1)
			}
		}
		if c := x.search(t.Context(), quickKills).Windows(); (c.UntriedKinds == 0) != meets {
			t.Errorf("%v late: %+v", late, c)
		}
	}
}
