package runner

import (
	"context"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/try/internal/report"
)

// executor runs programs for one search, and fills its report.
type executor struct {
	*trial
	ctx     context.Context
	search  *search.Search
	rep     *report.Report
	first   *search.Outcome // the first run of the report
	endPart func()          // see beginPart
}

var _ search.Saver = (*executor)(nil)

func (t *trial) newExecutor(ctx context.Context) *executor {
	x := &executor{trial: t, ctx: ctx, rep: t.newReport(), endPart: func() {}}
	x.search = &search.Search{Plan: t.plan, Executor: x, Observer: x}
	return x
}

// Declare implements search.Executor.
func (t *trial) Declare(calm *search.Outcome) (*service.Setting, *service.Map) {
	if t.o.RealTime || t.spec.Rounds == 0 {
		return nil, nil
	}
	calm.Seen.Inputs, t.calmMap = t.spec.Variations(), calm.Seen
	return t.setting(), calm.Seen
}

// setting returns what generated faults may hit. It knows the clusters once the fault-free run has passed.
func (t *trial) setting() *service.Setting { return t.spec.Setting(t.o.RealTime).For(t.calmMap) }

// Parse implements search.Executor.
func (t *trial) Parse(seed uint64, faults string) (a search.Attempt, err error) {
	text, isBrief := strings.CutPrefix(spec.WithoutSecondReplicas(faults, t.alone), spec.BriefPrefix)
	if isBrief {
		a.Length = search.BriefRounds
	}
	a.Seed = seed
	a.Schedule, err = t.spec.ParseSchedule(text)
	return a, err
}

// Run implements search.Executor.
func (t *trial) Run(ctx context.Context, planned search.Attempt) *search.Outcome {
	a := attempt{Attempt: planned}
	switch {
	case t.archiving.Interrupted: // that run says where the programs were
		return t.judged(t.archiving)
	case !a.Counts:
		return t.judged(t.execute(ctx, a))
	case !a.Confirms:
		a.onRound = func() { t.progress(1, "") }
	}
	return t.judged(t.verified(ctx, a))
}

var results = map[report.Verdict]search.Result{report.Pass: search.Pass, report.Fail: search.Fail, report.Broken: search.Stuck, report.Stuck: search.Stuck}

// judged returns an outcome as the search needs it.
func (t *trial) judged(o outcome) *search.Outcome {
	x := &search.Outcome{Attempt: o.attempt.Attempt, Result: results[o.Verdict()], Run: &o, Rounds: o.Rounds, Faults: o.FaultsText(), Met: o.met, Observed: o.found,
		Unconfirmed: o.Unconfirmed, Inexact: o.spareFailed, Seen: o.Seen, Unchecked: o.Unchecked(), Misplaced: len(o.Effects.Misplaced) > 0}
	x.Exits, x.Overdue, x.Standstill, x.DependsOnTCP = o.Exits, o.Overdue, o.Effects.Standstill, slices.ContainsFunc(x.Schedule, service.Round.DependsOnTCP)
	if f := o.Failure; f != nil {
		x.Failure = search.Failure{Key: string(o.Verdict()) + " " + f.Key(), Code: f.Code, Mistake: t.mistakeOf(f, o.attempt, x.Begun(), report.NewSources(t.spec)),
			Round: f.Round, Blamed: o.BlamedRound(), Suspects: f.Causes, Interruption: f.Interrupting, Loss: f.FirstLoss(), InRemainder: o.Load.InRemainder, MayHideOthers: f.Traced() && !search.EndsRun(&f.Failure)}
		x.Unavoidable = f.Weakness.Unavoidable() && !t.o.RealTime // real time has no scenarios, and so no warnings
		if t.o.RealTime {                                         // a rerun would have another timing
			x.Interruption = nil
		}
	}
	return x
}

// runOf returns the run of an outcome, with the judgment of the search.
func runOf(x *search.Outcome) *outcome {
	o := x.Run.(*outcome)
	o.Situation = x.Situation
	for _, note := range x.Notes {
		o.Notes = xslices.AppendNew(o.Notes, note)
	}
	if !x.Misplaced {
		o.Effects.Misplaced = nil
	}
	if x.ShrunkFrom != nil {
		o.Situation = nil
	}
	return o
}
