package search

import (
	"context"
	"slices"
	"sync"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/known"
	"trial/sim/verdict"
)

// wideCheck has the run of the wide cluster without faults. It is made when the first situation needs it.
type wideCheck struct {
	mu   sync.Mutex
	calm *Outcome
	// fewBrokers is that run with only the partitions of the wide cluster, if a known bug of a library has failed calm.
	fewBrokers *Outcome
}

// isWide reports whether the search has chosen the wide cluster for the run. Given and stored faults keep their own shape.
func (a Attempt) isWide() bool { return a.Situation != nil && len(a.Situation.Size) > 0 }

func (a Attempt) atUsualSize() Attempt {
	a.Situation, a.Schedule = new(a.Situation.AtUsualSize()), xslices.Map(a.Schedule, service.Round.WithoutShape)
	return a
}

func (a Attempt) withUsualBrokers() Attempt {
	without := func(r service.Round) service.Round {
		return xslices.Filter(r, func(f faults.Fault) bool { return service.BrokersOf(f) == 0 })
	}
	a.Situation, a.Schedule = new(*a.Situation), xslices.Map(a.Schedule, without)
	a.Situation.Size = without(a.Situation.Size)
	return a
}

// confirmedWide falls back on the usual size if the services rely on it. It adds a run of that size to check a deadline, or if only
// that size can tell whether a mistake is new.
func (s *Search) confirmedWide(ctx context.Context, a Attempt) *Outcome {
	calm := s.wideCalm(ctx, a, &s.wide.calm)
	if narrow := a.withUsualBrokers(); calm.libraryBug() != "" && narrow.isWide() {
		a, calm = narrow, s.wideCalm(ctx, narrow, &s.wide.fewBrokers)
	}
	if calm.Result != Pass {
		return s.confirmed(ctx, a.atUsualSize())
	}
	o := s.confirmed(ctx, a)
	needsDeadline := s.HasDeadline && !a.Situation.Round.LiftsDeadline()
	// An entry accepts scenarios that are newer than it, and this one may be new only in its size.
	isUnlisted := func(x Acceptance) bool { return x.Entry.IsExact() && !x.Entry.Lists(s.hide(a.Situation.Name)) }
	if !o.isGreen() || !needsDeadline && !slices.ContainsFunc(o.Met.Accepted, isUnlisted) {
		return o
	}
	a.Confirms = true
	usual := s.confirmed(ctx, a.atUsualSize())
	if usual.isGreen() {
		return o
	}
	return usual
}

func (o *Outcome) isGreen() bool { return o.Result == Pass || o.EndAccepted }

// libraryBug describes the known problem that a fault-free run has met because of its cluster size, or returns "".
func (o *Outcome) libraryBug() string { return known.SummaryOf(o.Mistake.Known) }

// wideCalm returns the fault-free run in the cluster of an attempt, which it makes only once.
func (s *Search) wideCalm(ctx context.Context, wide Attempt, calm **Outcome) *Outcome {
	s.wide.mu.Lock()
	defer s.wide.mu.Unlock()
	if *calm == nil || (*calm).Result == Interrupted {
		x := wide.Situation.WithoutFaults()
		a := At(x, wide.Seed, Advising)
		if s.Selection.Requires(x) {
			a.Purpose = Judging
		}
		a.Confirms = true // it is no progress in the list
		*calm = s.confirmed(ctx, a)
	}
	return *calm
}

// Unfit returns a note if the services do not work in the wide cluster, and otherwise "".
func (s *Search) Unfit() string {
	o := s.wide.calm
	if o == nil || o.Result == Pass || o.Result == Interrupted {
		return ""
	}
	if bug, narrow := o.libraryBug(), s.wide.fewBrokers; bug != "" && narrow != nil && narrow.Result == Pass {
		return bug + ", so the large cluster had " + narrow.Schedule.Shape().Numbers() + " and the default number of brokers"
	} else if bug != "" {
		return bug + ", so all scenarios used the default cluster size"
	}
	return "the fault-free run fails with " + o.Schedule.Shape().Numbers() + ", so all scenarios used the default cluster size; set these numbers yourself, and Trial will not vary them"
}

// reportUnfit also warns of that run, except in a Go test, whose function may rely on the documented defaults of its config, and
// for a bug of the client library.
func (s *Search) reportUnfit() {
	note := s.Unfit()
	if note == "" {
		return
	}
	s.Notes = append(s.Notes, verdict.Note{Code: "large-cluster-failed", Text: note})
	if s.Situations.Setting.Executor != catalog.Live && s.wide.calm.libraryBug() == "" && !s.HasEnded() {
		s.add(s.wide.calm)
	}
}
