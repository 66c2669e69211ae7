package runner

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"

	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/service"
	"trial/try/internal/report"
	"trial/try/internal/world"
)

// search runs the attempts of a trial, and adds them to its report.
type search struct {
	*trial
	ctx        context.Context
	rep        *report.Report
	situations *service.Search // nil for random or given faults
	// last is the run that has ended the search, or else the first one that was interrupted, or else the last one.
	last   outcome
	found  []outcome // the failures after which the search has gone on
	warned []outcome // those of advisory situations that may need fewer faults
}

// all runs the services without faults, and then with the situations, the random rounds or the given faults.
func (x *search) all() {
	s := x.spec
	x.last = x.prepare(x.ctx, s.Schedule != nil || x.o.RealTime && s.Rounds > 0)
	if s.Rounds == 0 || x.last.Failed() || x.last.Interrupted {
		x.rep.Add(&x.last.Run)
	} else {
		x.rep.Cover(&x.last.Run)
		x.progress(0, "")
		x.withFaults()
	}
	x.replayForeign()
}

func (x *search) withFaults() {
	s, seed := x.spec, x.o.FirstSeed
	switch {
	case len(s.Situations) > 0:
		x.explore()
	case s.Schedule != nil:
		x.try([]attempt{{seed: seed, schedule: s.Schedule, purpose: showing}})
	default:
		var lives []attempt
		purpose := judging
		if x.o.RealTime { // no second run can make the timeline
			purpose = showing
		}
		for left := s.Rounds; left > 0; left, seed = left-x.perSeed, seed+1 {
			lives = append(lives, attempt{purpose: purpose, seed: seed, schedule: s.Setting(x.o.RealTime).Draw(seed, min(x.perSeed, left))})
		}
		x.try(lives)
	}
}

// explore tries the situations that the run without faults suggests.
func (x *search) explore() {
	e := x.newSituations(&x.last)
	x.situations = e
	history := e.Selection.HistoryRounds(x.perSeed)
	x.rep.Rounds = history
	for stage := range e.Stages() {
		attempts := xslices.Map(stage.Situations, func(s service.Situation) attempt {
			if stage.Optional {
				return attemptAt(s, e.Seed, advising)
			}
			return attemptAt(s, e.Seed, judging)
		})
		if !stage.Optional {
			x.rep.Rounds += len(attempts)
		}
		if stage.Optional {
			x.expect(x.rep.Rounds + len(attempts))
		} else {
			x.expect(x.rep.Rounds + stage.Later)
		}
		if stage.History && history > 0 { // the longest run begins first
			attempts = slices.Insert(attempts, 0, attempt{seed: e.Seed, schedule: e.Setting.History(e.Seed, history), branch: true})
		}
		x.assignSpares(attempts)
		x.try(attempts)
		if x.last.Failed() || x.last.Interrupted {
			break
		}
	}
	for _, o := range x.warned {
		small, _ := x.smallest(x.ctx, o)
		x.noteFailed(*o.Situation, &small)
	}
	if x.o.For > 0 && !x.last.Failed() && x.ctx.Err() == nil {
		x.goOn()
	}
	x.rep.Map, x.rep.Situations, x.rep.Families = e.Map, e.Coverage, e.Coverage.Tallies()
}

// confirmed runs an attempt of a search. Its waits are short, and a run with the whole waits confirms a failure.
func (t *trial) confirmed(ctx context.Context, a attempt) outcome {
	a.onRound = func() { t.progress(1, "") }
	if a.purpose == judging {
		a.waiting.Haste = world.HasteIfCommitted
	}
	o := t.spared(ctx, a)
	if !o.Unconfirmed {
		return t.excuse(o)
	}
	a.purpose, a.waiting.Haste, a.branch, a.spares, a.onRound = showing, world.NoHaste, true, false, nil
	t.progress(0, "a record seems lost; the run is repeated with longer waits")
	return t.excuse(t.verified(ctx, a))
}

// runAll runs attempts side by side, until one ends the search.
func (x *search) runAll(ctx context.Context, attempts []attempt) iter.Seq[outcome] {
	work := func(ctx context.Context, i int) outcome { return x.confirmed(ctx, attempts[i]) }
	return x.inOrder(ctx, len(attempts), work, func(o *outcome) bool { return o.Failed() && !o.warnsOnly() && !x.goesOn(o) })
}

// try runs attempts, and adds them to the report.
func (x *search) try(attempts []attempt) {
	left := len(attempts)
	for o := range x.runAll(x.ctx, attempts) {
		if !o.Interrupted {
			left--
		}
		x.add(o)
	}
	switch {
	case left == 0 || x.last.Failed():
	case attempts[0].purpose == advising:
		x.rep.Notes = append(x.rep.Notes, fmt.Sprintf("the trial was interrupted after its verdict was known, and has left out %s", phrase.Count(left, "advisory situation")))
	default:
		x.last.Interrupted = true
	}
	x.last.Interrupted = x.last.Interrupted && !x.last.Failed()
}

// goesOn reports whether the search continues after a failure. Without faults, each further run would fail in the same way.
func (x *search) goesOn(o *outcome) bool {
	return x.o.KeepGoing && o.Verdict() == report.Fail && o.Rounds > 0
}

// add adds a run to the coverage and to the report. An optional one counts only if it has passed.
func (x *search) add(o outcome) {
	if o.warnsOnly() && o.Schedule.Count() > 1 && o.Verdict() == report.Fail {
		x.warned = append(x.warned, o)
	}
	switch {
	case o.Situation == nil || o.Interrupted || o.Rounds == 0:
	case o.Failed():
		x.noteFailed(*o.Situation, &o)
	default:
		x.situations.Passed(*o.Situation, o.missed, o.Seen)
		if why := o.Unchecked(); why != "" {
			x.situations.Unchecked(*o.Situation, why)
		}
	}
	if o.excused {
		x.rep.Rounds -= len(o.Schedule)
	}
	if o.warnsOnly() && (o.Failed() || o.Interrupted) {
		x.rep.AddWarning(&o.Run)
		return
	}
	x.rep.Add(&o.Run)
	switch {
	case o.warnsOnly():
		x.rep.Rounds++
	case x.goesOn(&o):
		x.found = append(x.found, o)
	case o.Failed() || !x.last.Interrupted:
		x.last = o
	}
}

// noteFailed gives a situation the failure of a run, with the end of the output that belongs to it.
func (x *search) noteFailed(s service.Situation, o *outcome) {
	const lines = 4
	end := x.rep.EndingOf(&o.Run)
	story := strings.Join(append([]string{end.Details}, end.Output[max(len(end.Output)-lines, 0):]...), "\n")
	if o.warnsOnly() && o.Situation != nil {
		x.rep.Warn(&o.Run)
	}
	x.situations.Failed(s, end.Headline, story, x.o.Line.Of(&o.Run).Text(x.spec))
}

// inOrder calls work for 0 to n-1 on several processors. It yields the outcomes up to the first one for which last is true,
// whichever has ended first. After the end of ctx it yields those that have begun.
func (t *trial) inOrder(ctx context.Context, n int, work func(context.Context, int) outcome, last func(*outcome) bool) iter.Seq[outcome] {
	return func(yield func(outcome) bool) {
		ctx, cancel := context.WithCancel(ctx)
		var all sync.WaitGroup
		defer all.Wait() // no program outlives the loop
		defer cancel()
		results, slots := make([]chan outcome, n), make(chan struct{}, max(t.o.Jobs, 1))
		for i := range results {
			results[i] = make(chan outcome, 1)
		}
		needless, enough := context.WithCancel(ctx) // later runs cannot matter
		defer enough()
		all.Go(func() {
			for i := range n {
				select {
				case slots <- struct{}{}:
				case <-needless.Done():
				}
				if needless.Err() != nil {
					close(results[i])
					return
				}
				all.Go(func() {
					o := work(ctx, i)
					if last(&o) {
						enough()
					}
					results[i] <- o
					<-slots
				})
			}
		})
		for _, next := range results {
			o, begun := <-next
			if !begun {
				return
			}
			more := yield(o)
			if !more || last(&o) {
				return
			}
		}
	}
}
