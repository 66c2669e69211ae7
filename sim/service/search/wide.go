package search

import (
	"context"
	"slices"
	"sync"

	"trial/internal/xslices"
	"trial/sim/cluster/where"
	"trial/sim/green"
	"trial/sim/service"
	"trial/sim/service/known"
)

// wideCheck has the run of the wide cluster without faults. It is made when the first situation needs it.
type wideCheck struct {
	mu   sync.Mutex
	calm *Outcome
}

// isWide reports whether the search has chosen the wide cluster for the run. Given and stored faults keep their own shape.
func (a Attempt) isWide() bool { return a.Situation != nil && len(a.Situation.Size) > 0 }

func (a Attempt) atUsualSize() Attempt {
	a.Situation, a.Schedule = new(a.Situation.AtUsualSize()), xslices.Map(a.Schedule, service.Round.WithoutShape)
	return a
}

// confirmedWide falls back on the usual size if the services rely on it, or if only that size can tell whether a mistake is new.
func (s *Search) confirmedWide(ctx context.Context, a Attempt) *Outcome {
	calm := s.wideCalm(ctx, a)
	if calm.Result != Pass {
		return s.confirmed(ctx, a.atUsualSize())
	}
	o := s.confirmed(ctx, a)
	isUnlisted := func(x Acceptance) bool { return x.Entry.IsExact() && !x.Entry.Lists(s.hide(a.Situation.Name)) }
	if !o.isGreen() || !slices.ContainsFunc(o.Met.Accepted, isUnlisted) {
		return o
	}
	// The entry may be from a release that has tried this situation at the usual size.
	a.Confirms = true
	usual := s.confirmed(ctx, a.atUsualSize())
	if usual.isGreen() {
		return o
	}
	return usual
}

func (o *Outcome) isGreen() bool { return o.Result == Pass || o.EndAccepted }

func (s *Search) wideCalm(ctx context.Context, wide Attempt) *Outcome {
	s.wide.mu.Lock()
	defer s.wide.mu.Unlock()
	if s.wide.calm == nil || s.wide.calm.Result == Interrupted {
		x := wide.Situation.WithoutFaults()
		a := At(x, wide.Seed, Advising)
		if s.Selection.Requires(x) {
			a.Purpose = Judging
		}
		a.Confirms = true // it is no progress in the list
		s.wide.calm = s.confirmed(ctx, a)
	}
	return s.wide.calm
}

// Unfit returns a note if the services do not work in the wide cluster, and otherwise "".
func (s *Search) Unfit() string {
	o := s.wide.calm
	if o == nil || o.Result == Pass || o.Result == Interrupted {
		return ""
	}
	if o.Mistake.Known == known.MetadataBuffer {
		return "librdkafka cannot parse the metadata of a cluster with " + o.Schedule.Shape().Numbers() + " (a known bug), so all scenarios used the default cluster size"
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
	s.Notes = append(s.Notes, green.Note{Code: "large-cluster-failed", Text: note})
	if s.Situations.Setting.Executor != where.Live && s.wide.calm.Mistake.Known != known.MetadataBuffer && !s.HasEnded() {
		s.add(s.wide.calm)
	}
}
