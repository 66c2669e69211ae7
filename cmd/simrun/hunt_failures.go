package main

import (
	"context"
	"strings"
	"time"

	"trial/sim/cluster"
	"trial/sim/cluster/explore"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// failure is a kind of failure, with its first example.
type failure struct {
	kind    string
	rule    string
	reason  string
	plan    plan.Plan
	changes string // how the plan was changed; "" for a seed
	file    string
	times   int     // number of runs that failed in this way
	runs    int     // number of runs until it was found
	cpu     float64 // CPU seconds until it was found

	known   bool // from the corpus
	fixed   bool // known, but its plan passes now
	shrunk  *plan.Plan
	attempt int  // number of runs for shrinking
	limited bool // shrinking has used all its runs or its time
}

// done uses the result of a trial.
func (h *huntCommand) done(t *explore.Trial, o *outcome) error {
	h.runs++
	h.wall += o.wall
	if t.Origin == explore.Seed {
		h.fresh++
		if o.result.Failed() {
			h.failed++
		}
	}
	for _, e := range o.result.Evaluations {
		h.rules[e.Rule] = h.rules[e.Rule] || e.Evaluated > 0
	}
	for _, p := range o.result.Probes {
		h.reached[p.Name] = true
	}
	found, kept := h.search.Done(t, &o.result, o.seen)
	h.out.trial(t, o, found)
	if err := h.judge(t, &o.result); err != nil {
		return err
	}
	if kept {
		h.files.keep(&t.Plan)
	}
	h.files.saveSometimes(h.search, h.rules)
	h.out.state(h)
	return nil
}

// judge records the failure of a run.
func (h *huntCommand) judge(t *explore.Trial, r *run.Result) error {
	file, known := "", false
	if t.Origin == explore.Stored {
		file, known = h.files.failureOf(&t.Plan)
	}
	if !r.Failed() {
		if known {
			h.failures = append(h.failures, &failure{kind: "passes " + file, plan: t.Plan, file: file, known: true, fixed: true})
		}
		return nil
	}
	if r.Verdict == run.Empty && (t.Origin == explore.Changed || t.Origin == explore.Joined) {
		return nil // the changes left clients no time to write
	}
	kind := explore.FailureKind(r)
	for _, f := range h.failures {
		if f.kind == kind {
			f.times++
			return nil
		}
	}
	f := &failure{kind: kind, rule: r.First(), reason: r.Sentence(), plan: t.Plan, changes: t.Changes, times: 1, runs: h.runs, cpu: h.cpuSeconds(), file: file, known: known}
	h.failures = append(h.failures, f)
	if !known {
		var err error
		if f.file, err = h.files.keepFailure(f); err != nil {
			return err
		}
	}
	h.out.failure(f)
	return nil
}

// unshrunk returns the number of failures that are new.
func (h *huntCommand) unshrunk() int {
	n := 0
	for _, f := range h.failures {
		if !f.known && f.shrunk == nil {
			n++
		}
	}
	return n
}

// Limits on the runs for shrinking without a time limit: for one failure, and for all.
const (
	shrinkOne = 150
	shrinkAll = 600
	shrinkMin = 40
)

// shrink replaces the plans of new failures by smaller ones, several at the same time.
func (h *huntCommand) shrink(ctx context.Context) {
	var list []*failure
	for _, f := range h.failures {
		if !f.known {
			list = append(list, f)
		}
	}
	if len(list) == 0 {
		return
	}
	budget := cluster.ShrinkBudget
	if h.end.IsZero() {
		budget = max(shrinkMin, min(shrinkOne, shrinkAll/len(list)))
	}
	share := time.Until(h.end) * time.Duration(workers(h.jobs)) / time.Duration(len(list))
	inOrder(context.Background(), len(list), h.jobs, func(i int) *failure { // after Ctrl-C each ends with its best plan
		f, begun := *list[i], time.Now()
		stop := func() bool { return ctx.Err() != nil || !h.end.IsZero() && time.Since(begun) > share }
		best, res, used := cluster.ShrinkWith(f.plan, cluster.ShrinkOptions{Budget: budget, Stop: stop})
		f.limited = used >= budget || stop()
		if f.attempt = used; res.Failed() {
			f.shrunk, f.reason = &best, res.Sentence()
		}
		return &f
	}, func(f *failure) {
		for i := range list {
			if list[i].kind == f.kind {
				*list[i] = *f
			}
		}
		if f.shrunk != nil {
			h.files.replaceFailure(f)
		}
		h.out.shrunk(f)
	})
}

// text returns the plan file of a failure, in the form of the files in seeds/.
func (f *failure) text() string {
	p := &f.plan
	if f.shrunk != nil {
		p = f.shrunk
	}
	return failureText(f.reason, f.rule, p.String())
}

// failureText puts the reason and the expected rule above a plan.
func failureText(reason, rule, plan string) string {
	sentence, _, _ := strings.Cut(reason, "\n")
	return "# " + sentence + "\n# expect " + rule + "\n" + plan
}
