package search

import (
	"cmp"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
)

// Kept is an earlier failure, which runs first and must pass.
type Kept struct {
	baseline.Entry
	// Stored, unless it is nil, replaces the faults of the entry. Aim returns its variants after it has passed.
	Stored *Attempt
	Aim    func(passed *Outcome) []Attempt
	// Moot says why no run can show the mistake any more, or is "".
	Moot string
}

// Retried says what has become of a kept failure.
type Retried struct {
	baseline.Entry
	Result string // as that of a situation
}

func ofShard[T any](s service.Shard, all []T) (own []T) {
	for i, x := range all {
		if s.Has(i) {
			own = append(own, x)
		}
	}
	return own
}

func (s *Search) kept() []Kept { return ofShard(s.Shard, s.Kept) }

func (s *Search) named() []string { return ofShard(s.Shard, s.Selection.Names()) }

// UntestedCase is the code of the coverage gap for a kept failure whose faults no longer strike.
const UntestedCase = "regression-case-untested"

// tryKept tries the kept failures. A pass is incomplete if one of them cannot occur.
func (s *Search) tryKept() {
	for _, k := range s.kept() {
		r, deselected := &retrial{Search: s, Kept: k}, s.Deselected
		r.run()
		result, why := service.NotReached, ""
		switch {
		case r.failed:
			result = service.Failed
		case s.HasEnded() || s.Deselected > deselected:
			result = service.NotTried
		case s.Situations == nil && k.Stored == nil:
			result, why = service.NotTried, "was not run, because fault scenarios need virtual time"
		case k.Moot == "" && r.occurred:
			result = service.Occurred
		default:
			why = "can no longer be triggered, because " + r.whyMissed()
		}
		if name := cmp.Or(k.Situation, k.String()); why != "" {
			s.leaveOut(UntestedCase, "kept failure "+name, "regression case %q %s", name, why)
		}
		if !s.interrupted {
			s.keptDone++
		}
		s.Retried = append(s.Retried, Retried{k.Entry, result})
	}
}

// tryNamed tries the situations that the user has named. An earlier report knows the faults of one that no list has.
func (s *Search) tryNamed() {
	for _, name := range s.named() {
		known := xslices.Find(slices.Concat(s.Mistakes, s.Offered), func(e *baseline.Entry) bool { return e.Situation == name })
		r := &retrial{Search: s, Kept: Kept{Entry: *cmp.Or(known, &baseline.Entry{Situation: name})}, once: true}
		before, deselected := s.Situations.Coverage.Tried(), s.Deselected
		r.run()
		switch {
		case s.HasEnded():
			return
		case r.failed || r.masked || s.Situations.Coverage.Tried() > before || s.Deselected > deselected:
		case r.passed == nil:
			s.Misnamed = name
			return
		default:
			s.Situations.Admit(*r.passed.Situation)
			s.notePassed(r.passed)
			if !r.occurred && !r.hasStruck {
				s.leaveOut("scenario-not-triggered", "situation "+name, "scenario %q was not triggered, because %s", name, r.whyMissed())
			}
		}
		s.namedDone++
	}
}

// tryLast repeats the faults of the last failure, and then its situation as the list has it now. Unless one of them breaks a promise,
// the search is one without a memory.
func (s *Search) tryLast() {
	saver, saves := s.Executor.(Saver)
	if !saves || s.Situations == nil {
		return
	}
	e, family := saver.LastFailure(s.calm)
	if e == nil || s.KeepGoing || slices.ContainsFunc(s.Mistakes, func(own baseline.Entry) bool { return own.Covers(*e) }) {
		return
	}
	attempts := s.stored(*e, family)
	for _, x := range s.Situations.Selected() {
		isNew := len(attempts) == 0 || attempts[0].Schedule.String() != x.Round.String()
		if isNew && service.MeansSame(x.Name, e.Situation) && (s.Selection.Requires(x) || e.IsSilentLoss()) {
			attempts = append(attempts, At(x.AtUsualSize(), s.Seed, Judging))
		}
	}
	defer s.Observer.Doing("")
	for _, a := range attempts {
		s.Observer.Doing("rerunning the last failure first")
		a.Purpose = Showing
		o := s.settled(s.aimed(s.ctx, a))
		// A loss may be from an advisory scenario, in which the corrected service may stall or crash.
		if o.Result == Fail && !o.WarnsOnly() && (!e.IsSilentLoss() || s.hasNewLoss(o)) {
			o.Recurs = e.Covers(s.EntryOf(o))
			s.FailedAgain, s.Rounds = o.Recurs, s.Rounds+len(o.Schedule)
			s.add(o)
			return
		}
	}
}

// stored returns the attempt with the faults of an entry. It returns none if no run can have them; the name then finds others.
func (s *Search) stored(e baseline.Entry, family service.Family) []Attempt {
	a, err := s.Executor.Parse(e.Seed, e.Faults)
	if err != nil || e.Faults == "" {
		return nil
	}
	a.Branch = e.Seed == s.Seed
	if e.Situation != "" && len(a.Schedule) > 0 {
		a.Situation = &service.Situation{Family: family, Name: e.Situation, Round: a.Schedule[0]}
	}
	return []Attempt{a}
}
