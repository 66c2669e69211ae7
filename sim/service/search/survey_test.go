package search

import (
	"context"
	"testing"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
)

// surveying is a script whose surveys go on after a loss. It counts the runs that have one.
type surveying struct {
	*script
	proves, isFlaky bool
	losing, patient int
}

func (x *surveying) AssignSpares([]Attempt) {}

func (x *surveying) Run(ctx context.Context, a Attempt) *Outcome {
	o := x.script.Run(ctx, a)
	if o.Result != Fail {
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
		o.Met.Surveyed = []baseline.Entry{new(Plan).EntryOf(o)}
	}
	if a.Surveys || x.isFlaky {
		o.Result, o.Seen = Pass, &service.Map{}
	}
	return o
}

// baseline tries the quick list, whose first situations have some habits.
func (x *surveying) baseline(ctx context.Context, jobs int, habits ...habit) *Search {
	byName := map[string]habit{}
	x.script = &script{habit: func(name string) habit { return byName[name] }}
	first := x.search(ctx, Plan{Selection: service.Selection{"quick"}})
	for i, h := range habits {
		byName[first.list[i].Name] = h
	}
	s := &Search{Plan: first.Plan, Executor: x, Observer: x}
	s.KeepGoing, s.Baseline, s.Jobs = true, true, jobs
	s.Run(ctx)
	return s
}

func TestABaselineConfirmsAProvenMistakeOnce(t *testing.T) {
	for _, jobs := range []int{1, 3} {
		x := &surveying{proves: true}
		groups := x.baseline(t.Context(), jobs, losesQuietly, losesQuietly, losesQuietly).groups()
		if len(groups) != 1 || len(groups[0].Situations) != 3 || x.losing != 6 || x.patient != 1 {
			t.Errorf("%d jobs: %d runs, %d with whole waits: %v", jobs, x.losing, x.patient, groups)
		}
	}
}

func TestABaselineListsNoLateEffect(t *testing.T) {
	groups := new(surveying).baseline(t.Context(), 1, losesQuietly, isSlow).groups()
	if len(groups) != 1 || len(groups[0].Situations) != 1 {
		t.Error(xslices.Map(groups, func(g baseline.Group) []string { return g.Situations }))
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
	s := x.search(t.Context(), Plan{Seeds: Seeds{Count: 1}, ShrinkRuns: 20, OnlyEntries: true})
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
	s.Try(s.attempts[0].shifted(shifts[0]))
	if x.losing != before+1 || len(s.Situations.Coverage.With(service.Failed)) != 1 {
		t.Error(before, x.losing, s.Situations.Coverage)
	}
}

func TestAKillWithAnAcceptedLossMeetsItsWindow(t *testing.T) {
	for _, late := range []clock.Duration{clock.Millisecond / 5, clock.Second} {
		s := &Search{windows: make([]windowTrial, 1)}
		s.noteKill(&Outcome{Attempt: Attempt{Window: new(service.Window)}, Result: Pass, Windows: service.Windows{KilledAt: late}, Met: Met{Accepted: make([]Acceptance, 1)}})
		if s.windows[0].met == (late == clock.Second) {
			t.Error(late)
		}
	}
}
