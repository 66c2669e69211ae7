package runner

import (
	"context"
	"fmt"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

// findFailure searches and shrinks. It also returns the run that the report shows.
func (t *trial) findFailure(ctx context.Context) (*report.Report, outcome, error) {
	var x *executor
	play := func() outcome {
		x = t.newExecutor(ctx)
		x.play()
		return *runOf(x.last())
	}
	t.adapted(ctx, play)
	s, rep, last := x.search, x.rep, x.last()
	if s.Misnamed != "" {
		return rep, outcome{}, t.spec.SituationsPlace.Errorf("there is no scenario %q for these services; --situations all --list prints the names", s.Misnamed)
	}
	rep.OfferGap = s.OfferGap("--keep-going", "--budget")
	if !t.o.Replays && !t.o.List {
		defer rep.OfferAll(t.o.Shard, t.o.KeepGoing)
	}
	show := func(o *search.Outcome) *search.Outcome { return x.shown(ctx, o) }
	list := s.SplitByCause(s.Findings(show), show)
	if len(list) > 0 {
		return rep, *runOf(last), x.concludeEach(list)
	}
	if t.o.KeepGoing && last.Result == search.Fail {
		rep.Notes = append(rep.Notes, verdict.Notef("not-acceptable", "a failure without faults cannot be accepted, because every scenario starts from that run; fix it, or change the workload or the guarantee"))
	}
	x.offer(rep, true, s.Offers...)
	small := x.shrink(ctx, rep, last)
	x.remember(ctx, last, small)
	return rep, *runOf(small), t.conclude(rep, *runOf(small))
}

// play runs the search, and gives its results to the report.
func (x *executor) play() {
	s, rep := x.search, x.rep
	x.prepare(x.ctx)
	x.planRuns()
	rep.ExpectAccepted(x.o.Mistakes.Accepted())
	if s.Calm == nil {
		x.Doing("")
	}
	s.Run(x.ctx)
	x.seekRecorded()
	x.endPart()
	if x.o.List && !s.HasEnded() {
		for _, listed := range s.Situations.List() {
			rep.Situations = append(rep.Situations, *s.Situations.Coverage.Of(listed))
		}
		rep.LeaveOut(verdict.Shortfall{Code: "list-only", Subject: "--list", Text: "--list runs no scenario"})
		return
	}
	if e := s.Situations; e != nil && len(s.Selection) > 0 {
		rep.Map, rep.Situations, rep.Families, rep.Pairs = e.Map, e.Coverage, e.Coverage.Tallies(), e.Coverage.Pairs()
	} else if e != nil {
		rep.Situations, rep.OnlyRounds = xslices.Filter(e.Coverage, service.Result.Apart), true
		if x.spec.Rounds >= defaultRounds && e.Setting.Has(service.Crashes) && !e.Setting.WithoutKafka {
			s.ExpectKill()
		}
	}
	rep.Rounds, rep.Search, rep.FailedAgain, rep.Notes = rep.Rounds+s.Rounds, s.Further, s.FailedAgain, append(rep.Notes, s.Notes...)
	for _, k := range s.Retried {
		rep.AddKept(k.Entry, k.Result)
	}
	for _, name := range s.AsPlanned {
		rep.PassAccepted(name)
	}
	x.tellWork()
}

// tellWork gives the report what the search has not done.
func (x *executor) tellWork() {
	s, rep := x.search, x.rep
	rep.Untried, rep.BudgetEnded = s.BudgetEnded()
	rep.NotRun = s.NotRun()
	facts := s.Facts()
	for _, text := range facts.Undone {
		if rep.BudgetEnded {
			text = "the time budget ran out; " + text
		}
		rep.LeaveUndone(text)
	}
	for _, shortfall := range facts.Shortfalls {
		rep.LeaveOut(shortfall)
	}
	rep.Windows = s.Windows()
	rep.AddKills(s.Kills)
}

// last returns the run whose verdict the report takes. After the end of a budget that is the run without faults, and the undone work
// decides.
func (x *executor) last() *search.Outcome {
	s, o := x.search, outcome{}
	switch hasCalm := s.Calm != nil; {
	case x.rep.BudgetEnded && hasCalm && x.first.Result == search.Interrupted:
		o = *runOf(x.first)
		o.Interrupted, o.Err = false, fmt.Errorf("the time budget of %v ran out during the fault-free run; raise --budget", x.o.Budget)
	case x.rep.BudgetEnded && hasCalm:
		return x.first
	case x.rep.BudgetEnded:
	case s.Last == nil:
		o.Interrupted = s.WasInterrupted()
	case s.WasInterrupted():
		o = *runOf(s.Last)
		o.Interrupted = true
	default:
		return s.Last
	}
	return x.judged(o)
}

// concludeEach completes the report with the first mistake, and adds a report for each other one.
func (x *executor) concludeEach(list []*search.Finding) error {
	rep := x.rep
	rep.KeptGoing = true
	x.remember(x.ctx, list[0].Small, list[0].Small)
	rep.Notes = append(rep.Notes, verdict.Detailf("failure-count", "%s failed, with %s", phrase.Count(len(x.search.Found), "run"), phrase.Count(len(list), "distinct bug")))
	if x.plan.OnlyEntries {
		rep.Notes = append(rep.Notes, verdict.Notef("not-shrunk", "add --shrink-runs 20 to shrink each failure and to confirm it with exact timing"))
	}
	if last := runOf(x.last()); last.Verdict() != report.Pass {
		end := rep.EndingOf(&last.Run)
		rep.Notes = append(rep.Notes, verdict.Notef("ended-early", "the search stopped early (%s): %s", last.Verdict(), end.Headline+end.Details))
	}
	for i, f := range list {
		own := rep
		if i > 0 {
			own = x.newReport()
		}
		own.OfferGap, own.FoundBy = rep.OfferGap, f.FoundBy
		tellShrinking(own, f.Found, f.Small)
		if f.Hidden {
			own.Notes = append(own.Notes, verdict.Notef("hidden-by-other", "another bug strikes first in this scenario; the replay may show that one until you fix or accept it"))
		}
		if f.SharesEntry && x.o.Artifacts != "" {
			own.Notes = append(own.Notes, verdict.Notef("shared-entry", "a baseline can't tell this bug from another one in this report, so accepting one accepts both"))
		}
		if !x.o.Replays {
			x.offer(own, false, f.Offer)
		}
		if i == 0 {
			x.offer(own, true, x.search.Offers...)
		}
		err := x.conclude(own, *runOf(f.Small))
		if err != nil {
			return err
		}
		if i > 0 {
			own.Account, rep.Others = nil, append(rep.Others, own) // the first report has that of the whole search
		}
	}
	return nil
}
