package explore

import (
	"cmp"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/situation"
)

// Options are the options of a search.
type Options struct {
	Draw      scenario.Options // of new plans; without a mode, half of the seeds have mode budget and half unbounded
	Scenarios []string         // of new plans, in turn
	First     uint64           // first seed
	Jobs      int              // parallel runs
}

// Search chooses the plans of a hunt.
type Search struct {
	o     Options
	fresh uint64 // number of seeds so far
	ran   uint64 // number of seeds whose runs have ended: all before the next one, since results come in the order of plans
	queue []Trial
	kept  [][]string
	// features has all that runs have reached. The value says whether a plan of the corpus reaches it.
	features map[string]bool

	situations *situation.Search // nil before the first derived plan
	stricter   bool              // a Stricter plan waits, or has shown its loss
}

// Trial is a plan to run.
type Trial struct {
	Plan plan.Plan
	// Origin says where the plan comes from.
	Origin Origin
	// Situations are those of a derived plan.
	Situations []situation.Situation
}

// Origin is the origin of a plan.
type Origin int

// The origins.
const (
	Seed     Origin = iota // generated from its seed
	Stored                 // a plan from the corpus as it is
	Derived                // the cluster of a seed, with situations that follow from earlier runs
	Stricter               // a derived plan again, with the guarantee of eligible leader replicas
)

// NewSearch returns a search with an empty corpus.
func NewSearch(o Options) *Search {
	return &Search{o: o, features: map[string]bool{}}
}

// Enqueue makes the search run a plan before all others.
func (s *Search) Enqueue(p plan.Plan) { s.queue = append(s.queue, Trial{Plan: p, Origin: Stored}) }

// Next returns the next plan to run.
func (s *Search) Next() (Trial, error) {
	if len(s.queue) > 0 {
		t := s.queue[0]
		s.queue = s.queue[1:]
		return t, nil
	}
	seed := s.o.First + s.fresh
	s.fresh++
	o := s.o.Draw
	if len(s.o.Scenarios) > 0 {
		o.Scenario = s.o.Scenarios[s.fresh%uint64(len(s.o.Scenarios))]
	}
	if o.Scenario == scenario.Situations {
		return s.derive(seed, o)
	}
	o.Mode = cmp.Or(o.Mode, scenario.GenericMode(seed))
	p, err := scenario.Draw(seed, o)
	return Trial{Plan: p}, err
}

// Done adds the result of a plan. It returns the number of new features, and whether the plan is now part of the corpus.
// A plan that fails is not, because the hunt keeps it as a failure. seen is that of Trial.Observe.
func (s *Search) Done(t *Trial, r *run.Result, seen *situation.Survey) (found int, kept bool) {
	var lacking []string
	for _, name := range features(r) {
		inCorpus, reached := s.features[name]
		if !reached {
			found++
		}
		if !inCorpus {
			s.features[name], lacking = false, append(lacking, name)
		}
	}
	kept = r.Verdict == run.Pass && (t.Origin == Stored || len(lacking) > 0)
	if kept {
		s.Keep(lacking)
	}
	switch t.Origin {
	case Seed:
		s.ran++
	case Derived, Stricter:
		s.doneDerived(t, r, seen)
	}
	return found, kept
}

// Keep counts a plan of the corpus, with the features that it was the first to reach.
func (s *Search) Keep(features []string) {
	s.kept = append(s.kept, features)
	for _, name := range features {
		s.features[name] = true
	}
}

// Kept returns the arguments of all calls of Keep. The caller must not change them.
func (s *Search) Kept() [][]string { return s.kept }

// Features returns the number of features that runs have reached.
func (s *Search) Features() int { return len(s.features) }

// Reached reports whether a run of this hunt or a plan of its corpus has reached a probe.
func (s *Search) Reached(probe string) bool {
	_, reached := s.features[probe]
	return reached
}

// First returns the first seed.
func (s *Search) First() uint64 { return s.o.First }

// Seeds returns the number of seeds, from the first one on, whose runs have ended.
func (s *Search) Seeds() uint64 { return s.ran }

// SkipSeeds makes the search continue after the first n seeds.
func (s *Search) SkipSeeds(n uint64) { s.fresh, s.ran = n, n }
