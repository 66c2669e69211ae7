package unittests_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
	"trial/sim/testkit/sweep"
	"trial/sim/verdict"
)

func listOf(words ...string) []string {
	setting, m := plainShop()
	return xslices.Map((&service.Search{Setting: setting, Map: m, Seed: 1, Selection: words}).Selected(), func(x service.Situation) string { return x.Name })
}

// The oracle is the script's own account of its runs, and not that of the search.
func TestRedStaysRed(t *testing.T) {
	quick, likely, sequences := listOf("quick"), listOf("likely"), listOf("sequences")
	names := rapid.SampledFrom(slices.Concat(quick[:3], []string{"seed 1", "old failure"}, likely, []string{"calm"}))
	plans := []struct{ selection, least []string }{
		{[]string{"likely"}, quick}, {[]string{"quick"}, quick}, {nil, []string{"seed 0", "seed 1"}}, {[]string{"sequences"}, sequences}, {quick[:2], quick[:2]}}
	property := func(t *rapid.T) {
		chosen := rapid.SampledFrom(plans).Draw(t, "selection")
		p := search.Plan{Selection: chosen.selection, Jobs: rapid.IntRange(1, 3).Draw(t, "jobs"), KeepGoing: rapid.Bool().Draw(t, "keep going"), ShrinkRuns: 2}
		least, shards := append([]string{"calm"}, chosen.least...), 1
		if p.Selection == nil {
			p.Seeds = search.Seeds{Count: 5, Least: 2}
		} else {
			shards, p.For = rapid.IntRange(1, 2).Draw(t, "shards"), rapid.SampledFrom([]time.Duration{0, 0, 0, 5 * time.Second}).Draw(t, "for")
		}
		if rapid.Bool().Draw(t, "kept") {
			p.Kept, least = []search.Kept{{Entry: baseline.Entry{Situation: "old failure", Faults: "1s kill app-1 for 1s"}}}, append(least, "old failure")
		}
		accepted := scriptedLoss
		accepted.Accepted, accepted.Seed, accepted.Situations = "known", 1, rapid.SliceOfN(names, 0, 3).Draw(t, "baseline")
		accepted.Needs = []service.Family{service.Time} // so it accepts no drawn faults
		accepted.Version = service.Version              // an older entry also accepts its bug in newer scenarios
		p.Mistakes, p.Baseline = baseline.List{accepted}, p.KeepGoing
		byName := rapid.MapOfN(names, rapid.IntRange(1, int(habits)-1), 0, 3).Draw(t, "habits")
		further := habit(rapid.IntRange(0, int(isSlow)).Draw(t, "habit beyond the list"))
		speeds := rapid.SliceOfN(rapid.IntRange(500, 3000), 1, 4).Draw(t, "speeds")
		x := &script{takes: func(name string) time.Duration {
			return time.Duration(speeds[len(name)%len(speeds)]) * time.Millisecond
		}}
		x.habit = func(name string) habit {
			if strings.HasPrefix(name, "app: ") && !slices.Contains(likely, name) {
				return further
			}
			return habit(byName[name])
		}
		var all []*search.Search
		isCut := false
		for n := range shards {
			p.Shard = service.Shard{Number: n + 1, Of: shards}
			cause := rapid.SampledFrom([]error{search.ErrBudget, nil, context.Canceled}).Draw(t, "end")
			after := time.Duration(rapid.IntRange(0, 100).Draw(t, "after")) * 700 * time.Millisecond
			if cause == nil {
				after = 1000 * time.Hour
			}
			ctx, cancel := context.WithTimeoutCause(context.Background(), after, cause)
			defer cancel()
			all = append(all, x.search(ctx, p))
			isCut = isCut || ctx.Err() != nil
		}
		v := verdictOf(all...)
		var reasons []string // against a green verdict
		for name, fails := range x.failing {
			isAccepted := accepted.Lists(name) && name != "calm" && !slices.Contains([]habit{losesAndRepeats, getsStuck, repeats, repeatsAndLoses}, x.habit(name))
			if fails && !isAccepted {
				reasons = append(reasons, name+" has failed")
			}
		}
		for _, name := range least {
			if !x.ended[name] {
				reasons = append(reasons, name+" has not run")
			}
		}
		isHarmless := len(x.failing) == 0 && !slices.Contains(slices.Collect(maps.Values(byName)), int(hasKnownBug))
		if v.IsGreen() && reasons != nil || isHarmless && (v == verdict.Fail || !isCut && !v.IsGreen()) {
			t.Fatalf("verdict %v, reasons %q, %+v", v, reasons, all[0].Facts())
		}
	}
	sweep.Checks(t, 30)
	rapid.Check(t, func(t *rapid.T) { rapid.SyncTest(t, property) })
}

// sized is a script that may use the wide cluster, and whose habits show in only one size.
type sized struct {
	*script
	onlyIn map[string]bool // by name: true for the wide cluster
}

func (x sized) Declare(*search.Outcome) (*service.Setting, *service.Map) {
	setting, m := plainShop()
	setting.MayAddBrokers = true
	return setting, m
}

func (x sized) Run(ctx context.Context, a search.Attempt) *search.Outcome {
	if wide, depends := x.onlyIn[nameOf(a)]; depends && wide != (len(a.Situation.Size) > 0) {
		return &search.Outcome{Attempt: a, Rounds: len(a.Schedule), Result: search.Pass, Seen: &service.Map{}, AsPlanned: true}
	}
	return x.script.Run(ctx, a)
}

// tests/e2e/files has the other half: a further guarantee removes no scenario from the list.
func TestCheckingMoreNeverTurnsRedIntoGreen(t *testing.T) {
	stricter := map[string]func(*search.Plan){
		"a deadline":       func(p *search.Plan) { p.HasDeadline = true },
		"keep going":       func(p *search.Plan) { p.KeepGoing = true },
		"a longer list":    func(p *search.Plan) { p.Selection = append(slices.Clip(p.Selection), "likely") },
		"a further family": func(p *search.Plan) { p.Selection = append(slices.Clip(p.Selection), "sequences") },
		"crash windows":    func(p *search.Plan) { p.MayKill = true },
		"a regression case": func(p *search.Plan) {
			p.Kept = []search.Kept{{Entry: baseline.Entry{Situation: "old failure", Faults: "1s kill app-1 for 1s"}}}
		},
	}
	setting, m := sized{}.Declare(nil)
	listed := (&service.Search{Setting: setting, Map: m, Seed: 1, Selection: []string{"likely"}}).Selected()
	wide := xslices.Filter(listed, func(x service.Situation) bool { return len(x.Size) > 0 })
	names := rapid.Map(rapid.OneOf(rapid.SampledFrom(listed), rapid.SampledFrom(wide)), func(x service.Situation) string { return x.Name })
	options := rapid.SampledFrom(slices.Sorted(maps.Keys(stricter)))
	sweep.Checks(t, 4)
	rapid.Check(t, func(t *rapid.T) {
		p := search.Plan{Seed: 1, Selection: []string{rapid.SampledFrom([]string{"likely", "quick"}).Draw(t, "selection")}, Calm: &search.Attempt{Purpose: search.Showing}, Jobs: 1}
		byName := rapid.MapOfN(names, rapid.IntRange(1, int(habits)-1), 1, 3).Draw(t, "habits")
		onlyIn := rapid.MapOf(rapid.SampledFrom(slices.Sorted(maps.Keys(byName))), rapid.Bool()).Draw(t, "sizes")
		wasRed := false
		for _, option := range append([]string{""}, rapid.SliceOfNDistinct(options, 1, 3, rapid.ID).Draw(t, "options")...) {
			if option != "" {
				stricter[option](&p)
			}
			x := sized{&script{habit: func(name string) habit { return habit(byName[name]) },
				ended: map[string]bool{}, failing: map[string]bool{}, starts: map[string]clock.Instant{}}, onlyIn}
			s := &search.Search{Plan: p, Executor: x, Observer: x}
			s.Run(context.Background())
			isGreen := verdictOf(s).IsGreen()
			if wasRed && isGreen {
				t.Fatalf("it passes with %s", option)
			}
			wasRed = !isGreen
		}
	})
}

// Each end of the budget falls into another run, so one falls into the confirmation.
func TestNoBudgetHidesAFailureThatWasSeen(t *testing.T) {
	late := listOf("likely")[len(listOf("quick"))]
	for _, h := range []habit{losesQuietly, losesByTiming} {
		var got []verdict.Verdict
		for runs := range 20 {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeoutCause(t.Context(), time.Duration(runs)*time.Second+1, search.ErrBudget)
				defer cancel()
				x := &script{habit: only(h, late), takes: func(string) time.Duration { return time.Second }}
				got = append(got, verdictOf(x.search(ctx, search.Plan{Selection: []string{"likely"}})))
			})
		}
		if want := []verdict.Verdict{verdict.None, verdict.Pass, verdict.None, verdict.Fail}; !slices.Equal(slices.Compact(slices.Clone(got)), want) {
			t.Errorf("habit %d: the verdicts of growing budgets are %v, want %v", h, got, want)
		}
	}
}

func TestABudgetMayEndTheConfirmationOfAnAcceptedMistake(t *testing.T) {
	quick, accepted := len(listOf("quick")), scriptedLoss
	accepted.Accepted, accepted.Situations = "known", listOf("likely")[quick:quick+1]
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeoutCause(t.Context(), time.Duration(quick+2)*time.Second+1, search.ErrBudget)
		defer cancel()
		x := &script{habit: only(losesQuietly, accepted.Situations...), takes: func(string) time.Duration { return time.Second }}
		s := x.search(ctx, search.Plan{Selection: []string{"likely"}, Mistakes: baseline.List{accepted}})
		if verdictOf(s) != verdict.Pass || len(x.failing) != 1 {
			t.Errorf("%v: %+v", x.failing, s.Facts())
		}
	})
}

func TestAPassBeginsWithTheLastRunOfTheLeastWork(t *testing.T) {
	stored, _ := new(script).Parse(1, "1s kill app-1 for 1s")
	kept := []search.Kept{{Stored: &stored, Aim: func(*search.Outcome) []search.Attempt { return nil }}}
	for name, c := range map[string]struct {
		search.Plan
		runs int // after the one without faults
	}{
		"seeds":  {search.Plan{Seeds: search.Seeds{Count: 9, Least: 3}}, 3},
		"kept":   {search.Plan{Kept: kept}, 1},
		"names":  {search.Plan{Selection: listOf("quick")[:2]}, 2},
		"family": {search.Plan{Selection: []string{"sequences"}}, len(listOf("sequences"))},
		"shard":  {search.Plan{Selection: []string{"likely"}, Shard: service.Shard{Number: 2, Of: 2}}, len(listOf("quick")) / 2},
	} {
		for margin, want := range map[time.Duration]verdict.Verdict{-1: verdict.None, 1: verdict.Pass} {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeoutCause(t.Context(), time.Duration(1+c.runs)*time.Second+margin, search.ErrBudget)
				defer cancel()
				x := &script{habit: only(works), takes: func(string) time.Duration { return time.Second }}
				if got := verdictOf(x.search(ctx, c.Plan)); got != want {
					t.Errorf("%s: %v, want %v, after %q", name, got, want, x.order)
				}
			})
		}
	}
}

func TestAFailureIsConfirmedBeyondTheTimeOfALongerSearch(t *testing.T) {
	listed := append(listOf("quick"), "calm")
	synctest.Test(t, func(t *testing.T) {
		x := &script{takes: func(string) time.Duration { return time.Second }, habit: func(name string) habit {
			return map[bool]habit{true: works, false: losesQuietly}[slices.Contains(listed, name)]
		}}
		s := x.search(t.Context(), search.Plan{Selection: []string{"quick"}, For: 1500 * time.Millisecond})
		if verdictOf(s) != verdict.Fail {
			t.Errorf("%v: %+v", x.failing, s.Facts())
		}
	})
}

func TestTheEndOfALongerSearchHidesNoFailureThatNeedsAnotherTiming(t *testing.T) {
	listed := append(listOf("quick"), "calm")
	for runs := 1; runs <= 3; runs++ {
		synctest.Test(t, func(t *testing.T) {
			x := &script{takes: func(string) time.Duration { return time.Second }, habit: func(name string) habit {
				return map[bool]habit{true: works, false: losesByTiming}[slices.Contains(listed, name)]
			}}
			s := x.search(t.Context(), search.Plan{Selection: []string{"quick"}, For: time.Duration(runs)*time.Second + 1})
			if verdictOf(s) != verdict.Fail {
				t.Errorf("after %d runs: %v, %+v", runs, x.failing, s.Facts())
			}
		})
	}
}
