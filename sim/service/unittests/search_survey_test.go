package unittests_test

import (
	"context"
	"testing"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
)

// surveying is a script whose surveys go on after a loss. It counts the runs that have one.
type surveying struct {
	*script
	proves, isFlaky bool
	losing, patient int
}

func (x *surveying) AssignSpares([]search.Attempt) {}

func (x *surveying) Run(ctx context.Context, a search.Attempt) *search.Outcome {
	o := x.script.Run(ctx, a)
	if o.Result != search.Fail {
		return o
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.losing++
	if !a.Hasty {
		x.patient++
	}
	o.MayHideOthers = true
	if x.proves {
		o.Mistake.Cause, o.Mistake.Located = baseline.Dropped, true
	}
	if a.Surveys {
		o.Met.Surveyed = []baseline.Entry{new(search.Plan).EntryOf(o)}
	}
	if a.Surveys || x.isFlaky {
		o.Result, o.Seen = search.Pass, &service.Map{}
	}
	return o
}

// baseline tries the quick list, whose first situations have some habits.
func (x *surveying) baseline(ctx context.Context, jobs int, habits ...habit) *search.Search {
	byName := map[string]habit{}
	for i, name := range listOf("quick")[:len(habits)] {
		byName[name] = habits[i]
	}
	x.script = &script{habit: func(name string) habit { return byName[name] }, as: x}
	return x.search(ctx, search.Plan{Selection: service.Selection{"quick"}, KeepGoing: true, Baseline: true, Jobs: jobs})
}

func findings(s *search.Search) []*search.Finding {
	return s.Findings(func(o *search.Outcome) *search.Outcome { return o })
}

func TestABaselineConfirmsAProvenMistakeOnce(t *testing.T) {
	for _, jobs := range []int{1, 3} {
		x := &surveying{proves: true}
		s := x.baseline(t.Context(), jobs, losesQuietly, losesQuietly, losesQuietly)
		if x.losing != 6 || x.patient != 1 {
			t.Errorf("%d jobs: %d runs, %d with whole waits", jobs, x.losing, x.patient)
		}
		if found := findings(s); len(found) != 1 || len(found[0].Situations) != 3 {
			t.Errorf("%d jobs: %v", jobs, found)
		}
	}
}

func TestABaselineListsNoLateEffect(t *testing.T) {
	found := findings(new(surveying).baseline(t.Context(), 1, losesQuietly, isSlow))
	if len(found) != 1 || len(found[0].Situations) != 1 {
		t.Error(xslices.Map(found, func(f *search.Finding) []string { return f.Situations }))
	}
}

func TestABaselineListsALossThatOnlyAnotherTimingShows(t *testing.T) {
	found := findings(new(surveying).baseline(t.Context(), 1, losesQuietly, losesByTiming))
	if len(found) != 1 || len(found[0].Situations) != 2 {
		t.Error(xslices.Map(found, func(f *search.Finding) []string { return f.Situations }))
	}
}

func TestALossThatOnlyTheSurveyShowsIsNoPass(t *testing.T) {
	s := (&surveying{isFlaky: true}).baseline(t.Context(), 1, loses)
	if verdictOf(s).IsGreen() {
		t.Error(s.Facts())
	}
}

func TestABaselineShrinksOnlyWhatCanChangeAnEntry(t *testing.T) {
	x := &script{habit: only(loses, "seed 0"), needs: "kill"}
	s := x.search(t.Context(), search.Plan{Seeds: search.Seeds{Count: 1}, ShrinkRuns: 20, OnlyEntries: true})
	same := s.Shrink(t.Context(), s.Last)
	s.Last.Mistake.Needs = []service.Family{service.PeerFails, service.Ends}
	small := s.Shrink(t.Context(), s.Last)
	if same.ShrunkFrom != nil || small.ShrunkFrom == nil {
		t.Error(same.Schedule, small.Schedule)
	}
}

func TestAFurtherTimingOfAFailedSituationRunsOnce(t *testing.T) {
	x := new(surveying)
	s := x.baseline(t.Context(), 1, losesQuietly)
	before := x.losing
	later := s.Situations.Selected()[0]
	later.Round = later.Round.Shifted(clock.Second)
	a := search.At(later, 1, search.Judging)
	a.Retimed = true
	s.Try(a)
	if x.losing != before+1 || len(s.Situations.Coverage.With(service.Failed)) != 1 {
		t.Error(before, x.losing, s.Situations.Coverage)
	}
}
