package hunt

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"trial/cmd/simrun/explore"
	"trial/internal/data/xslices"
	"trial/internal/machine/parallel"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/shrink"
	"trial/sim/cluster/situation"
	"trial/sim/service/failure"
)

// Failure is a kind of failure, with its first example.
type Failure struct {
	Kind       string
	Rule       string
	Reason     string
	Plan       plan.Plan
	File       string
	Times      int     // number of runs that failed in this way
	Runs       int     // number of runs until it was found
	CPUSeconds float64 // CPU seconds until it was found

	Known    bool // from the corpus
	Fixed    bool // known, but its plan passes now
	Shrunk   *plan.Plan
	Attempts int  // number of runs for shrinking
	Limited  bool // shrinking has used all its runs or its time

	precursor string // see Tier
	confirmed bool   // by any of its runs
	unsafe    []string

	// Only for a derived plan.
	Occurred   []situation.Situation
	Others     []string // the other rules that its run has violated
	situations []situation.Situation

	// Only on another engine.
	Weakness string          // the known weakness of the release that can explain it, as a sentence
	Logs     string          // directory
	Report   *failure.Report // only for a described engine
	result   *run.Result
}

// Count counts a run with its kind of failure, or "". A fresh run has a new seed, without other changes. The first run of a kind
// returns a new Failure, and all others nil.
func (h *Hunt) Count(fresh bool, kind string) *Failure {
	h.Runs++
	if fresh {
		h.Fresh++
	}
	if kind == "" {
		return nil
	} else if fresh {
		h.Failed++
	}
	return h.countKind(kind)
}

// countKind returns a new Failure for the first run with a kind, and else nil.
func (h *Hunt) countKind(kind string) *Failure {
	for _, f := range h.Failures {
		if f.Kind == kind {
			f.Times++
			return nil
		}
	}
	f := &Failure{Kind: kind, Times: 1, Runs: h.Runs, CPUSeconds: h.CPUSeconds()}
	h.Failures = append(h.Failures, f)
	return f
}

// done uses the result of a trial.
func (h *Hunt) done(o *outcome) error {
	if h.cfg.Check != nil {
		if err := h.cfg.Check(&o.result); err != nil {
			return err
		}
	}
	t := &o.trial
	h.wall += o.wall
	h.Summary.Add(&o.result)
	for _, e := range o.result.Evaluations {
		h.rules[e.Rule] = h.rules[e.Rule] || e.Evaluated > 0 && !slices.Contains(o.result.Unchecked, e.Rule)
	}
	found, kept := h.Search.Done(t, &o.result, o.seen)
	h.out.Ran(t, &o.result, o.wall, found)
	if err := h.judge(o); err != nil {
		return err
	}
	if kept {
		h.files.keep(&t.Plan)
	}
	h.files.saveSometimes(h.Search, h.rules)
	h.out.Progress()
	return nil
}

// judge counts a run, and records its failure.
func (h *Hunt) judge(o *outcome) error {
	t, r := &o.trial, &o.result
	kind, weakness, file, known := "", "", "", false
	if t.Origin == explore.Stored {
		file, known = h.files.failureOf(&t.Plan)
	}
	if !known {
		file = ""
	}
	switch {
	case r.Failed():
		kind, weakness = h.kindOf(r)
	case known && r.Accepted == nil:
		h.Failures = append(h.Failures, &Failure{Kind: "passes " + file, Plan: t.Plan, File: file, Known: true, Fixed: true})
	}
	first := h.Count(t.Origin == explore.Seed, kind)
	h.confirm(kind, r)
	err := h.keep(first, o, r, weakness, file)
	if !r.Described() || len(r.Violations) == 0 {
		return err
	}
	for _, v := range run.Causes(r)[1:] { // its run goes on after a failure, so a frequent one need not hide others
		other := *r
		run.LeadWith(&other, v)
		err = errors.Join(err, h.keep(h.countKind(explore.FailureKind(&other)), o, &other, "", file))
	}
	return err
}

// keep fills, saves and reports a new failure, unless it is nil. file is that of its plan in the corpus, or "".
func (h *Hunt) keep(f *Failure, o *outcome, r *run.Result, weakness, file string) error {
	if f == nil {
		return nil
	}
	t, known := &o.trial, file != ""
	f.Rule, f.Reason, f.Plan, f.File, f.Known = r.First(), r.Sentence()+remark(weakness), t.Plan, file, known
	f.Weakness = weakness
	f.label(r)
	if t.Situations != nil {
		f.situations, f.Occurred = t.Situations, o.seen.Occurred()
		f.Others = xslices.Filter(r.Rules(), func(rule string) bool { return rule != f.Rule })
	}
	if !known {
		var err error
		if f.File, err = h.files.keepFailure(f); err != nil {
			return err
		}
	}
	if r.Plan.Engine != nil {
		f.result = r
	}
	if o.recorded != nil && len(r.Violations) > 0 {
		f.Report = failure.Tell(*r, o.recorded)
	}
	h.files.keepLogs(f)
	h.out.Found(f)
	return nil
}

// kindOf returns the kind of a failed run, and its weakness or "". It may put another violation first.
func (h *Hunt) kindOf(r *run.Result) (kind, weakness string) {
	if r.Plan.Engine != nil && !r.Described() && r.Plan.Scenario == scenario.Situations || weaknessOf(r, r.First()) != "" {
		h.leadWithNews(r)
	}
	weakness = weaknessOf(r, r.First())
	for _, f := range h.Failures {
		if weakness != "" && f.Weakness == weakness {
			return f.Kind, weakness
		}
	}
	return explore.FailureKind(r) + remark(weakness), weakness
}

// Unshrunk returns the number of new failures that wait for shrinking, without known weaknesses. The hunt reserves time for them.
func (h *Hunt) Unshrunk() int {
	return xslices.Count(h.Failures, func(f *Failure) bool { return !f.Known && f.Weakness == "" && f.Shrunk == nil })
}

// Limits on the runs for shrinking without a time limit: for one failure, and for all.
const (
	shrinkOne = 150
	shrinkAll = 600
	shrinkMin = 40
)

// shrink replaces the plans of new failures by smaller ones, several at the same time.
func (h *Hunt) shrink(ctx context.Context) {
	list := xslices.Filter(h.Failures, func(f *Failure) bool { return !f.Known })
	if len(list) == 0 {
		return
	}
	slices.SortStableFunc(list, func(a, b *Failure) int { return strings.Compare(a.Weakness, b.Weakness) }) // weaknesses get the time that is left
	budget := shrink.DefaultBudget
	if h.end.IsZero() {
		budget = max(shrinkMin, min(shrinkOne, shrinkAll/len(list)))
	}
	if !h.end.IsZero() && h.cfg.Search.Draw.Engine != nil { // one run may take minutes
		var cancel func()
		ctx, cancel = context.WithDeadline(ctx, h.end)
		defer cancel()
	}
	share := time.Until(h.end) * time.Duration(parallel.Workers(h.cfg.Jobs)) / time.Duration(max(h.Unshrunk(), 1))
	if h.end.IsZero() {
		share = failure.ShrinkTime
	}
	parallel.InOrder(context.Background(), len(list), h.cfg.Jobs, func(i int) *Failure { // after Ctrl-C each ends with its best plan
		f, begun := *list[i], time.Now()
		stop := func() bool { return ctx.Err() != nil || !h.end.IsZero() && time.Since(begun) > share }
		h.out.Shrinking(&f, 0, &f.Plan)
		if f.Report != nil {
			return f.shrinkReport(ctx, share)
		}
		once := func(p plan.Plan) run.Result { return h.cfg.Run(p, run.RunOptions{}) }
		o := shrink.Options{Budget: budget, Stop: stop, Run: once, Progress: func(used int, best plan.Plan) { h.out.Shrinking(&f, used, &best) }}
		from, isolating := f.Plan, 0
		if f.result != nil {
			var series brokers.Series
			defer series.Close()
			o.Budget, o.KeepTimes, o.Run = EngineShrinkBudget, true, f.runner(ctx, &series)
			from, isolating = Isolate(f.Plan, f.situations, EngineShrinkBudget, func(p plan.Plan) bool {
				res := o.Run(p)
				return res.First() == f.Rule
			})
		}
		best, res, used := shrink.Plan(from, o)
		if f.Limited = used >= o.Budget || stop(); f.result != nil {
			f.result = &res
		}
		if res.Failed() && best.Engine == nil && ctx.Err() == nil {
			nearer, runs := TowardGate(res, once, stop)
			best, res, used = nearer.Plan, nearer, used+runs
		}
		if f.Attempts = isolating + used; res.Failed() {
			f.Shrunk, f.Reason = &best, res.Sentence()+remark(f.Weakness)
			f.label(&res)
		}
		return &f
	}, func(f *Failure) {
		for i := range list {
			if list[i].Kind == f.Kind {
				*list[i] = *f
			}
		}
		if f.Shrunk != nil {
			h.files.replaceFailure(f)
			h.files.keepLogs(f)
		}
		h.out.Shrunk(f)
	})
}

// shrinkReport shrinks a failure of a described engine within a time. That may take one run longer.
func (f *Failure) shrinkReport(ctx context.Context, within time.Duration) *Failure {
	r := f.Report.Shrunk(failure.Options{Time: within, Stop: func() bool { return ctx.Err() != nil }})
	f.Report, f.Shrunk, f.result = r, &r.Plan, &r.Result
	f.Reason, f.Attempts, f.Limited = r.Result.Sentence(), r.Runs, r.Limited
	return f
}

// text returns the plan file of a failure, in the form of the files in seeds/.
func (f *Failure) text() string {
	p := &f.Plan
	if f.Shrunk != nil {
		p = f.Shrunk
	}
	return failureText(f.Reason, f.Rule, p.String())
}

// failureText puts the reason and the expected rule above a plan.
func failureText(reason, rule, plan string) string {
	sentence, _, _ := strings.Cut(reason, "\n")
	return "# " + sentence + "\n# expect " + rule + "\n" + plan
}
