package search

import (
	"context"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/verdict"
)

// Search runs a plan. The caller sets the first three fields, calls Run, and reads the others.
type Search struct {
	Plan
	Executor Executor
	Observer Observer

	Situations *service.Search // nil if the executor has declared none
	// Last is the run that has ended the search, or else the first one that was interrupted, or else the last one. It may be nil.
	Last  *Outcome
	Found []*Outcome // the failures after which the search has gone on
	// Rounds counts those that were asked for. The seeds of a plan without situations are not among them.
	Rounds  int
	Retried []Retried
	Further *Tally // nil unless the search has gone on after its list
	// Offers has the mistakes of the warnings.
	Offers []Offer
	// AsPlanned has the names of the situations that have had all their faults, and have checked a promise.
	AsPlanned []string
	Notes     []verdict.Note
	Kills     service.Kills
	// Misnamed is a name in the selection that no situation has, or "".
	Misnamed string
	// FailedAgain says that the failure is Saver.LastFailure.
	FailedAgain bool
	Work

	ctx       context.Context
	calm      *Outcome
	wide      wideCheck
	warned    []*Outcome // of advisory situations that may need fewer faults
	stops     exits.Stops
	control   *Outcome   // see plannedExits
	sightings []sighting // of Found and of the warnings, if the search goes on after failures
	attempts  []Attempt  // see noteTried

	windows     []windowTrial
	windowCount service.WindowCount

	handovers     []plannedHandover
	handoversDone int
}

// Run tries the services without faults, and then the kept failures, the situations and the seeds. It ends soon after ctx. With the
// cause ErrBudget that is no interrupt.
func (s *Search) Run(ctx context.Context) {
	s.ctx = ctx
	s.tryCalm()
	if s.HasEnded() || s.OnlyList {
		return
	}
	s.tryLast()
	s.tryKept()
	if s.Situations != nil && len(s.Selection) > 0 {
		s.tryNamed()
		s.explore()
	} else {
		s.trySeeds(nil)
	}
	s.tryHandovers()
	s.tryWindows()
	if s.Replays || s.Reruns {
		s.tryShortTimeouts(s.Last, func(o *Outcome) {
			s.Rounds += len(o.Schedule)
			s.add(o)
		})
	}
}

// HasEnded reports whether no further run may begin.
func (s *Search) HasEnded() bool { return s.hasFailed() || s.interrupted || s.Misnamed != "" }

func (s *Search) hasFailed() bool { return s.Last != nil && s.Last.Failed() }

func (s *Search) tryCalm() {
	if s.Calm == nil {
		return
	}
	run := func() {
		a := *s.Calm
		a.Counts = true
		s.calm = s.Executor.Run(s.ctx, a)
		s.calm.Minor = s.calm.Result == Pass && s.Seeds.Count+len(s.Selection) > 0
		s.add(s.settled(s.calm))
	}
	s.Observer.Frame(*s.Calm, run)
	if s.calm == nil { // the selected runs need its map
		run()
	}
	s.Observer.Doing("")
	s.Begin(s.calm)
}

// Begin derives the situations from a run without faults. Run calls it.
func (s *Search) Begin(calm *Outcome) {
	if calm.Result != Pass {
		return
	}
	setting, seen := s.Executor.Declare(calm)
	if setting != nil {
		s.Situations = &service.Search{Setting: setting, Map: seen, Seed: s.Seed, Selection: s.Selection, Shard: s.Shard}
	}
}

// explore tries the situations that the run without faults suggests.
func (s *Search) explore() {
	e := s.Situations
	s.list, s.listed = e.List(), true
	s.expectKills()
	hasSeeds := e.Shard.IsLast()
	s.Observer.Listed(s.list, len(s.list))
	for stage := range e.Stages() {
		s.planned = max(e.Planned(stage), len(s.named()))
		s.Observer.Listed(stage.Situations, s.planned)
		if s.HasEnded() {
			break
		}
		purpose := Advising
		if !stage.Optional {
			purpose, s.Rounds = Judging, s.Rounds+len(stage.Situations)
		}
		attempts := s.withSpares(xslices.Map(stage.Situations, func(x service.Situation) Attempt { return At(x, e.Seed, purpose) }))
		if stage.History {
			s.trySeeds(attempts)
			hasSeeds = false
		} else {
			s.tryStage(attempts)
		}
		if s.HasEnded() {
			break
		}
	}
	if hasSeeds { // the quick list has only one stage
		s.trySeeds(nil)
	}
	s.reportUnfit()
	s.retime()
	for _, o := range s.warned {
		small := s.smallest(s.ctx, o)
		s.noteFailed(*o.Situation, small)
		s.tryRequiredPart(o, small)
	}
	if s.For > 0 && !s.HasEnded() && s.ctx.Err() == nil {
		s.goOn()
	}
}

// tryStage runs situations, and then their windows. Those of the quick list belong to the least work, so they come before the rest.
func (s *Search) tryStage(attempts []Attempt) {
	quick := len(attempts)
	for quick > 0 && !attempts[quick-1].Situation.Quick() {
		quick--
	}
	for _, part := range [][]Attempt{attempts[:quick], attempts[quick:]} {
		if len(part) > 0 {
			s.Try(part...)
			s.tryHandovers()
			s.tryWindows()
		}
	}
}

// trySeeds runs the seeds and some other attempts. The seeds begin first, because their runs are the longest.
func (s *Search) trySeeds(others []Attempt) {
	drawn, end := 0, time.Now().Add(s.Seeds.For)
	draw := func(n int) (list []Attempt) {
		for range n {
			a := s.Seeds.Draw(drawn)
			list, drawn = append(list, a), drawn+1
			if s.listed {
				s.Rounds += len(a.Schedule)
			}
		}
		return list
	}
	const atOnce = 64 // a test may have a million
	for ; !s.HasEnded() && (drawn < s.Seeds.Count || len(others) > 0); others = nil {
		next := s.Seeds.Count
		if drawn < s.Seeds.Least {
			next = min(next, s.Seeds.Least)
		}
		seeds := draw(min(next-drawn, atOnce))
		ended := s.Try(append(seeds, others...)...)
		s.seedsDone += min(ended, len(seeds))
		s.tryWindows()
	}
	for !s.HasEnded() && time.Now().Before(end) {
		s.Try(draw(max(2*s.Jobs-1, 1))...)
	}
}

func (s *Search) withSpares(attempts []Attempt) []Attempt {
	if saver, ok := s.Executor.(Saver); ok {
		saver.AssignSpares(attempts)
	}
	return attempts
}

// tryRequiredPart repeats a dense round without its odd records, because their warning must not hide a failure.
func (s *Search) tryRequiredPart(found, small *Outcome) {
	for _, round := range slices.CompactFunc([]service.Round{small.Schedule[0], found.Schedule[0]}, func(a, b service.Round) bool { return len(a) == len(b) }) {
		part, ok := found.Situation.RequiredPart(round)
		if ok && !s.hasFailed() {
			s.Rounds++
			ended := s.Try(At(part, found.Seed, Judging))
			s.unrefuted = s.unrefuted || ended == 0
		}
	}
}

// Try runs attempts, and adds them to the search. It returns how many of the first ones have ended. A caller may use it after Run.
func (s *Search) Try(attempts ...Attempt) (ended int) {
	if s.HasEnded() {
		return 0
	}
	ended = s.each(s.ctx, attempts, s.add)
	if ended < len(attempts) && !s.hasFailed() {
		s.interrupted = true
	}
	return ended
}

// goesOn reports whether the search continues after a failure. Without faults, each further run would fail in the same way.
func (s *Search) goesOn(o *Outcome) bool {
	return s.KeepGoing && o.failsUnderFaults()
}

// add adds a run to the coverage and to the report. One that only warns counts only if it has passed.
func (s *Search) add(o *Outcome) {
	if o.isOnlySurvey() { // the report has a failure of its situation
		s.sightSurvey(o)
		s.noteKill(o)
		return
	}
	if o.isProvoked() {
		s.noteProvoked(o)
		return
	}
	isWarning := o.WarnsOnly() && !o.EndAccepted && o.Result == Fail
	if s.KeepGoing && o.failsUnderFaults() && !o.EndAccepted {
		if !isWarning {
			o.Code = s.Explained(s.ctx, o).Code
		}
		s.sight(o)
		s.noteTried(o)
	} else if isWarning {
		s.Offers = append(s.Offers, s.OffersOf(o, o)...)
	}
	if isWarning && o.Schedule.Count() > 1 {
		s.warned = append(s.warned, o)
	}
	s.keepInCorpus(o)
	if o.isForWindow() {
		s.noteKill(o)
		o.Minor = o.Result == Pass && len(o.Met.Accepted) == 0
	}
	switch {
	case o.Minor:
	case o.Situation == nil || s.Situations == nil || o.Result == Interrupted || o.Rounds == 0:
	case o.EndAccepted:
		s.Situations.Accepted(*o.Situation)
	case o.Failed():
		s.noteFailed(*o.Situation, o)
	default:
		s.notePassed(o)
	}
	if o.Excused {
		s.Rounds -= len(o.Schedule)
	} else if o.escalated && !o.isForWindow() && !o.Retimed { // noteKill and retime count their own runs
		s.Rounds += len(o.Schedule)
	}
	s.countWeakness(o)
	switch {
	case o.WarnsOnly() && o.Result == Pass:
		s.Rounds++
	case o.WarnsOnly():
	case s.goesOn(o):
		s.Found = append(s.Found, o)
	case o.Failed() || !s.interrupted:
		s.Last, s.interrupted = o, o.Result == Interrupted
	}
	if o.isOpen() && o.WarnsOnly() && !o.mayHaveLost {
		s.leaveOut("warning-unconfirmed", "unconfirmed warning", "a scenario appeared to cause a warning, and there was no time to confirm it")
	} else if o.isOpen() {
		s.unrefuted = true
	}
	s.report(o)
}

// report gives a run and its warnings to the observer.
func (s *Search) report(o *Outcome) {
	s.Kills.Join(service.Kills{Met: o.Killed})
	s.noteWindows(o)
	s.noteHandover(o)
	s.noteLater(o)
	s.Observer.Ran(o)
	s.warnOfRepairs(o)
}

// notePassed gives a situation the result of a run that has not failed.
func (s *Search) notePassed(o *Outcome) {
	s.noteTried(o)
	s.Situations.Passed(*o.Situation, o.Missed, o.Seen)
	if o.AsPlanned && o.Unchecked == "" {
		s.AsPlanned = append(s.AsPlanned, o.Situation.Name)
	}
	if len(o.Met.Accepted) > 0 {
		s.Situations.Accepted(*o.Situation)
	} else if o.Unchecked != "" {
		s.Situations.Unchecked(*o.Situation, o.Unchecked)
	}
}

// noteFailed gives a situation the failure of a run.
func (s *Search) noteFailed(x service.Situation, o *Outcome) {
	headline, story, replay := s.Observer.Explain(o)
	x.Advisory = x.Advisory && o.WarnsOnly()
	if service.NamesWindow(x.Name) && s.planned > 0 && s.Situations.Coverage.Of(x) == nil { // it counts only if it fails
		s.planned++
		s.Observer.Listed(nil, s.planned)
	}
	s.Situations.Failed(x, headline, story, replay)
	s.Situations.Coverage.Of(x).Code = string(o.Code)
	if s.Situations.Coverage.Of(x).Apart() {
		s.Observer.Warned(x, o)
	}
}
