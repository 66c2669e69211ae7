package unittests_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

const afterCommit = "app: kill after commit"

func TestVerdicts(t *testing.T) {
	of := func(words ...string) search.Plan { return search.Plan{Selection: words} }
	seeds, withSeed := search.Plan{Seeds: search.Seeds{Count: 2, Least: 2}}, of("quick")
	withSeed.Seeds.Count = 1
	always := func(string) habit { return missesMoments }
	accepted := scriptedLoss
	accepted.Accepted, accepted.Situations = "known", []string{afterCommit, "tombstone"}
	baseline := search.Plan{Selection: []string{"quick"}, Mistakes: baseline.List{accepted}}
	// A service repeats outputs if a backlog has odd records, and has another habit if it has none.
	withoutOdd := func(h habit) func(string) habit {
		return func(name string) habit {
			return map[string]habit{oddInBatch: repeats, oddInBatch + ", but without these": h}[name]
		}
	}
	for name, c := range map[string]struct {
		search.Plan
		habit func(string) habit
		want  verdict.Verdict
	}{
		"a known problem":                 {of("likely"), only(hasKnownBug, afterCommit), verdict.Pass},
		"a known problem in a seed":       {withSeed, only(hasKnownBug, "seed 0"), verdict.Pass},
		"a known problem in its family":   {of("replica-ends"), only(hasKnownBug, afterCommit), verdict.Fail},
		"a known problem without a list":  {seeds, only(hasKnownBug, "seed 1"), verdict.Fail},
		"seeds follow the quick list":     {withSeed, only(loses, "seed 0"), verdict.Fail},
		"an advisory situation":           {of("likely"), only(repeats, "tombstone"), verdict.Pass},
		"a loss in an advisory one":       {of("likely"), only(loses, "tombstone"), verdict.Fail},
		"a loss behind a warning":         {of("likely"), only(repeatsAndLoses, "tombstone"), verdict.Fail},
		"only odd records do harm":        {of("likely"), withoutOdd(works), verdict.Pass},
		"odd records hide a failure":      {of("likely"), withoutOdd(repeats), verdict.Fail},
		"a record after the limited wait": {of("likely"), only(isLate, "tombstone"), verdict.Pass},
		"an accepted advisory loss":       {search.Plan{Selection: []string{"likely"}, Mistakes: baseline.Mistakes}, only(loses, "tombstone"), verdict.Pass},
		"longer waits refute a failure":   {of("quick"), only(isSlow, afterCommit), verdict.Pass},
		"a cold restart misses by chance": {of("quick"), only(losesByTiming, afterCommit), verdict.Fail},
		"no kill meets a step":            {of("quick"), always, verdict.Incomplete},
		"a family without kills":          {of("load"), always, verdict.Pass},
		"a named situation is missed":     {of(afterCommit), always, verdict.Incomplete},
		"a wrong name":                    {of("app: no such thing"), only(works), verdict.None},
		"an accepted mistake":             {baseline, only(loses, afterCommit), verdict.Pass},
		"in another situation":            {baseline, only(loses, "app: kill before commit"), verdict.Fail},
		"beside another one":              {baseline, only(losesAndRepeats, afterCommit), verdict.Fail},
	} {
		s := (&script{habit: c.habit}).search(t.Context(), c.Plan)
		if got := verdictOf(s); got != c.want {
			t.Errorf("%s: %v, want %v: %+v", name, got, c.want, s.Facts())
		}
	}
}

func TestAFailureCountsOnlyWithColdRestarts(t *testing.T) {
	for h, want := range map[habit]search.Result{failsBySpares: search.Pass, loses: search.Fail} {
		s := (&script{habit: only(h, afterCommit)}).search(t.Context(), search.Plan{})
		a := search.At(s.Situations.Named(afterCommit, false)[0], 1, search.Judging)
		a.Spares = true
		o := s.Confirmed(t.Context(), a)
		if o.Result != want || o.Spares || (len(o.Notes) == 1) != (want == search.Pass) {
			t.Errorf("habit %d: %+v", h, o)
		}
	}
}

func TestAnotherMistakeUnderTheFaultsOfTheLastFailureCounts(t *testing.T) {
	x := &script{habit: only(loses, "last time"), last: &baseline.Entry{Kind: promise.Repeated, Situation: "last time", Faults: "1s kill app-1 for 1s"}}
	s := x.search(t.Context(), search.Plan{Selection: []string{"quick"}})
	if verdictOf(s) != verdict.Fail || s.FailedAgain {
		t.Errorf("%v: %+v", x.order, s.Facts())
	}
}

func TestTheLastLossDoesNotMakeItsAdvisoryScenarioRequired(t *testing.T) {
	last := scriptedLoss
	last.Situation, last.Faults = "tombstone", "0s tombstone"
	for h, want := range map[habit]verdict.Verdict{loses: verdict.Fail, repeats: verdict.Pass} {
		s := (&script{habit: only(h, "tombstone"), last: &last}).search(t.Context(), search.Plan{Selection: []string{"likely"}})
		if verdictOf(s) != want || s.FailedAgain != (h == loses) {
			t.Errorf("habit %d: %+v", h, s.Facts())
		}
	}
}

func TestKeepGoingFailsOnlyOnTheLossOfAnAdvisoryRun(t *testing.T) {
	s := (&script{habit: only(losesAndRepeats, "tombstone")}).search(t.Context(), search.Plan{Selection: []string{"likely"}, KeepGoing: true})
	found := s.Findings(func(o *search.Outcome) *search.Outcome { return o })
	if len(found) != 1 || !found[0].IsSilentLoss() || len(s.Offers) != 1 || s.Situations.Coverage.With(service.Failed)[0].Apart() {
		t.Errorf("findings %v, warnings %v", found, s.Offers)
	}
}

func TestAnInterruptAmongTheAdvisoryScenariosIsNoPass(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	x := &script{habit: only(works), after: func(o *search.Outcome) {
		if o.WarnsOnly() {
			cancel()
		}
	}}
	if s := x.search(ctx, search.Plan{Selection: []string{"likely"}}); verdictOf(s) != verdict.None {
		t.Errorf("%+v", s.Facts())
	}
}

func TestASelectedRunGetsItsMap(t *testing.T) {
	x := &script{habit: only(works), selected: func(name string) bool { return name == afterCommit }}
	s := x.search(t.Context(), search.Plan{Selection: []string{"quick"}})
	if verdictOf(s) != verdict.Pass || !slices.Equal(x.order, []string{"calm", afterCommit}) {
		t.Errorf("%v: %+v", x.order, s.Facts())
	}
}

func TestTheFirstFailureCountsWhicheverRunEndsFirst(t *testing.T) {
	for limit, want := range map[time.Duration]uint64{time.Hour: 1, time.Second: 2} { // an interrupt keeps the failure of a later run
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			x := &script{habit: only(loses, "seed 1", "seed 2"), takes: func(name string) time.Duration { return map[string]time.Duration{"seed 1": time.Minute}[name] }}
			s := x.search(ctx, search.Plan{Seeds: search.Seeds{Count: 100}, Jobs: 4})
			if s.Last.Result != search.Fail || s.Last.Seed != want || len(x.order) != int(want)+2 {
				t.Errorf("%v: %v", limit, x.order)
			}
		})
	}
}

// Candidates that run ahead on other cores, and are not needed in the end, do not use up the limits.
func TestShrinkingDoesNotDependOnTheJobs(t *testing.T) {
	for _, limit := range []search.Cost{{Runs: 100, Virtual: time.Hour}, {Runs: 3, Virtual: time.Hour}, {Runs: 100, Virtual: 3 * time.Minute}} {
		var results []string
		for jobs := range 5 {
			s := (&script{habit: only(loses, "seed 0"), needs: faults.Kill}).search(t.Context(), search.Plan{Seeds: search.Seeds{Count: 1}, Jobs: jobs})
			k := s.Reduce(t.Context(), s.Last, limit, func(k *search.Shrinker) { k.Rounds(s.Last.Attempt) })
			results = xslices.AppendNew(results, fmt.Sprint(k.Best.Schedule, k.Used, k.Reached))
			if isAmple := limit == (search.Cost{Runs: 100, Virtual: time.Hour}); isAmple && k.Best.Schedule.Count() != 1 || k.Reached == isAmple || !isAmple && k.Used.Runs != 3 {
				t.Errorf("%v: %q", limit, results)
			}
		}
		if len(results) != 1 {
			t.Errorf("%v: %q", limit, results)
		}
	}
}
