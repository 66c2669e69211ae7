package runner

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"

	"trial/internal/green"
	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/service"
	"trial/sim/service/repairs"
	"trial/try/internal/report"
	"trial/try/internal/spec"
	"trial/try/internal/world"
)

// search runs the attempts of a trial, and adds them to its report.
type search struct {
	*trial
	ctx        context.Context
	rep        *report.Report
	situations *service.Search // nil for given faults, and in real time
	// last is the run that has ended the search, or else the first one that was interrupted, or else the last one.
	last   outcome
	found  []outcome // the failures after which the search has gone on
	warned []outcome // those of advisory situations that may need fewer faults
	stops  repairs.Stops

	sightings []sighting // of found and of the warnings, if the search goes on after failures
	attempts  []attempt  // see noteTried

	listed   bool                // the kept and the named situations have run, and the list has begun
	quick    []service.Situation // of that list
	planned  int                 // the number of situations, with those that have run
	cutShort bool                // a stage has not had all its runs
	leftOut  int                 // the advisory situations that an interrupt has kept from running
	wentOn   bool                // see goOn
	misnamed bool                // the user has named a situation that does not exist
}

func (x *search) hasEnded() bool { return x.last.Failed() || x.last.Interrupted }

// all runs the services without faults, and then with the situations, the random rounds or the given faults.
func (x *search) all() {
	s := x.spec
	x.last = x.prepare(x.ctx, s.Schedule != nil || x.o.RealTime && s.Rounds > 0)
	calm := x.last
	x.rep.ExpectAccepted(x.o.Mistakes.Accepted())
	if x.o.Shard.Of > 0 && !x.o.List {
		endPart := x.beginPart()
		defer endPart()
	}
	x.warnOfRepairs(&calm)
	if s.Rounds == 0 || x.last.Failed() || x.last.Interrupted {
		x.rep.Add(&x.last.Run)
	} else {
		x.rep.Cover(&x.last.Run)
		x.progress(0, "")
		x.withFaults()
	}
	if x.leftOut > 0 {
		x.rep.Notes = append(x.rep.Notes, fmt.Sprintf("the trial was interrupted after its verdict was known, and has left out %s", phrase.Count(x.leftOut, "advisory situation")))
	}
	x.replayForeign()
	x.endInTime(calm)
}

func (x *search) withFaults() {
	s, seed := x.spec, x.o.FirstSeed
	if s.Schedule == nil && !x.o.RealTime {
		x.situations = x.newSituations(&x.last)
		x.showTried()
		x.recall()
	}
	onlyNamed := len(s.Situations) > 0 && len(s.Situations.Lists()) == 0
	if s.Schedule == nil && !onlyNamed && !x.o.List {
		x.tryKept()
	}
	switch {
	case x.o.List:
		x.list()
	case len(s.Situations) > 0:
		x.tryNamed()
		x.explore()
	case x.hasEnded():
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

// list gives the report the situations with which the search would begin.
func (x *search) list() {
	for _, s := range x.situations.List() {
		x.rep.Situations = append(x.rep.Situations, *x.situations.Coverage.Of(s))
	}
	x.rep.LeaveOut(green.Shortfall{Subject: "--list", Text: "--list tries no situation"})
}

// explore tries the situations that the run without faults suggests.
func (x *search) explore() {
	e := x.situations
	hasLongFile := slices.ContainsFunc(x.spec.Loads, func(l *spec.Load) bool { return l.Lines() > firstShare(l) })
	history := e.Selection.HistoryRounds(x.perSeed, hasLongFile)
	if e.Shard.IsLast() {
		x.rep.Rounds += history
	}
	x.rep.Plan(e.List())
	for stage := range e.Stages() {
		x.rep.Plan(stage.Situations)
		if !x.cutShort { // a later stage does not count what an earlier one has left out
			x.planned = max(e.Planned(stage), x.named())
		}
		if x.hasEnded() {
			break
		}
		if !x.listed && x.o.Budget > 0 {
			x.quick = xslices.Filter(stage.Situations, service.Situation.Quick)
		}
		x.listed = true
		attempts := xslices.Map(stage.Situations, func(s service.Situation) attempt {
			if stage.Optional {
				return attemptAt(s, e.Seed, advising)
			}
			return attemptAt(s, e.Seed, judging)
		})
		if !stage.Optional {
			x.rep.Rounds += len(attempts)
		}
		x.expect(x.planned)
		if stage.History && history > 0 { // the longest run begins first
			attempts = slices.Insert(attempts, 0, attempt{seed: e.Seed, schedule: e.Setting.History(e.Seed, history), branch: true})
		}
		x.assignSpares(attempts)
		x.try(attempts)
		if x.hasEnded() {
			break
		}
	}
	x.retime()
	for _, o := range x.warned {
		small, _ := x.smallest(x.ctx, o)
		x.noteFailed(*o.Situation, &small)
		x.tryRequiredPart(&o, &small)
	}
	if x.o.For > 0 && !x.last.Failed() && x.ctx.Err() == nil {
		x.reporter.change(func(p *reporter) { p.inSituations = false })
		x.goOn()
	}
	x.rep.Map, x.rep.Situations, x.rep.Families = e.Map, e.Coverage, e.Coverage.Tallies()
	x.rep.Pairs = e.Coverage.Pairs()
}

// tryRequiredPart repeats a dense round without its odd records, because their warning must not hide a failure.
func (x *search) tryRequiredPart(found, small *outcome) {
	for _, round := range slices.CompactFunc([]service.Round{small.Schedule[0], found.Schedule[0]}, func(a, b service.Round) bool { return len(a) == len(b) }) {
		part, ok := found.Situation.RequiredPart(round)
		if ok && !x.hasEnded() && x.ctx.Err() == nil {
			x.rep.Rounds++
			x.try([]attempt{attemptAt(part, found.Seed, judging)})
		}
	}
}

// confirmed returns the outcome of an attempt of a search.
func (t *trial) confirmed(ctx context.Context, a attempt) outcome {
	o, ok := t.reused(a)
	if ok {
		t.progress(o.Passed, "")
	} else {
		o = t.hastyFirst(ctx, a)
		t.record(a, &o)
	}
	o = t.settled(o)
	if t.takesBaseline() && !o.endAccepted && o.Verdict() == report.Fail && o.Rounds > 0 && o.Failure.Traced() && !endsRun(o.Failure) {
		o.survey = new(t.survey(ctx, a))
	}
	return o
}

// hastyFirst runs an attempt with short waits. A run with the whole waits confirms a failure.
func (t *trial) hastyFirst(ctx context.Context, a attempt) outcome {
	a.onRound = func() { t.progress(1, "") }
	if a.purpose == judging {
		a.waiting.Haste = world.HasteIfCommitted
	}
	o := t.spared(ctx, a)
	if !o.Unconfirmed || len(o.accepted)+len(o.surveyed) > 0 && !o.Failed() {
		return o
	}
	a.purpose, a.waiting.Haste, a.branch, a.spares, a.onRound = showing, world.NoHaste, true, false, nil
	t.progress(0, "a record seems lost; the run is repeated with longer waits")
	return t.confirming(ctx, a)
}

// confirming is verified for the second run of a failure. A budget that ends it leaves a doubt.
func (t *trial) confirming(ctx context.Context, a attempt) outcome {
	o := t.verified(ctx, a)
	if o.Interrupted {
		t.unconfirmed.Store(true)
	}
	return o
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
		x.showTried()
	}
	switch {
	case left == 0 || x.last.Failed():
	case attempts[0].purpose == advising && x.isOutOfTime():
		x.cutShort = true
	case attempts[0].purpose == advising:
		x.rep.Unwarned = true
		x.leftOut += left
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
	isWarning := o.warnsOnly() && !o.endAccepted && o.Verdict() == report.Fail
	if x.goesOn(&o) && !o.endAccepted {
		x.sight(o)
		x.noteTried(&o)
	} else if isWarning {
		x.offer(x.rep, &o, &o)
	}
	if isWarning && o.Schedule.Count() > 1 {
		x.warned = append(x.warned, o)
	}
	x.keepInCorpus(&o)
	switch {
	case o.Situation == nil || o.Interrupted || o.Rounds == 0:
	case o.endAccepted:
		x.situations.Accepted(*o.Situation)
	case o.Failed():
		x.noteFailed(*o.Situation, &o)
	default:
		x.notePassed(&o)
	}
	if o.excused {
		x.rep.Rounds -= len(o.Schedule)
	}
	if o.warnsOnly() && (o.Failed() || o.Interrupted) {
		x.rep.AddWarning(&o.Run)
		x.count(&o)
		return
	}
	x.addToReport(&o)
	switch {
	case o.warnsOnly():
		x.rep.Rounds++
	case x.goesOn(&o):
		x.found = append(x.found, o)
	case o.Failed() || !x.last.Interrupted:
		x.last = o
	}
}

func (x *search) addToReport(o *outcome) {
	x.rep.Add(&o.Run)
	x.warnOfRepairs(o)
	x.count(o)
	if len(o.Effects.Misplaced) > 0 {
		x.rep.Offer(x.misplacedEntry(o), true)
	}
}

// count tells the report what a run owes to earlier trials.
func (x *search) count(o *outcome) {
	x.rep.CountAccepted(&o.Run, o.accepted)
	if o.reused {
		x.rep.Reused++
	}
}

// notePassed gives a situation the result of a run that has not failed.
func (x *search) notePassed(o *outcome) {
	x.noteTried(o)
	x.situations.Passed(*o.Situation, o.missed, o.Seen)
	if o.asPlanned && o.Unchecked() == "" {
		x.rep.PassAccepted(o.Situation.Name)
	}
	if len(o.accepted) > 0 {
		x.situations.Accepted(*o.Situation)
	} else if why := o.Unchecked(); why != "" {
		x.situations.Unchecked(*o.Situation, why)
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
	x.showWarning(s, o)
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
