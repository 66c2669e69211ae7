package explore

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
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
	Plain     bool             // run new seeds only
	Jobs      int              // parallel runs
}

// Search chooses the plans of a hunt.
type Search struct {
	o       Options
	choices *engine.Stream
	fresh   uint64 // number of seeds so far
	ran     uint64 // number of seeds whose runs have ended: all before the next one, since results come in the order of plans
	queue   []Trial
	kept    []Kept
	known   map[uint64]*Known
	list    []*Known        // in the order of their discovery
	failed  map[uint64]bool // features of runs that failed
	yields  [2]yield        // of new seeds and of changed plans
	changed []yield         // of each kind of change

	situations *situation.Search // nil before the first derived plan
	stricter   bool              // a Stricter plan waits, or has shown its loss
}

// Kept is a plan of the corpus.
type Kept struct {
	Plan   plan.Plan // empty after Forget, if the plan is the example of no feature
	Events int64     // of its run: the measure of its cost
}

// Known is a feature that a run has reached.
type Known struct {
	ID    uint64
	Name  string
	Runs  int64 // number of runs that reached it
	Tried int64 // number of plans that were changed near it
	Plan  int   // the cheapest kept plan that reaches it
	At    clock.Instant
	Node  engine.NodeID
}

// Trial is a plan to run.
type Trial struct {
	Plan plan.Plan
	// Origin says where the plan comes from.
	Origin Origin
	// Changes describes how a kept plan was changed.
	Changes string
	// Situations are those of a derived plan.
	Situations []situation.Situation
	kinds      []int
}

// Origin is the origin of a plan.
type Origin int

// The origins.
const (
	Seed     Origin = iota // generated from its seed
	Changed                // a kept plan with changes
	Stored                 // a plan from the corpus as it is
	Joined                 // generated from a seed, with the faults of another new plan
	Derived                // the cluster of a seed, with situations that follow from earlier runs
	Stricter               // a derived plan again, with the guarantee of eligible leader replicas
)

// NewSearch returns a search with an empty corpus.
func NewSearch(o Options) *Search {
	return &Search{o: o, choices: engine.NewStream(o.First, "hunt"), known: map[uint64]*Known{}, failed: map[uint64]bool{}, changed: make([]yield, len(changes))}
}

// Run runs a plan and observes its features. It may be called in parallel.
func Run(p plan.Plan) (run.Result, *Observer) {
	o := NewObserver()
	return run.Run(p, o.Options()), o
}

// Enqueue makes the search run a plan before all others.
func (s *Search) Enqueue(p plan.Plan) { s.queue = append(s.queue, Trial{Plan: p, Origin: Stored}) }

// firstSeeds is the number of new seeds before the first plan is changed.
const firstSeeds = 8

// Next returns the next plan to run.
func (s *Search) Next() (Trial, error) {
	if len(s.queue) > 0 {
		t := s.queue[0]
		s.queue = s.queue[1:]
		return t, nil
	}
	if !s.o.Plain && s.fresh >= firstSeeds && s.choices.Chance(s.changedShare(), 100) {
		if t, ok := s.change(); ok {
			return t, nil
		}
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
	p, err := s.draw(seed, o)
	if err == nil && !s.o.Plain && s.choices.Chance(1, 2) {
		if joined, ok := s.denser(&p); ok {
			return Trial{Plan: joined, Origin: Joined, Changes: "two new plans joined"}, nil
		}
	}
	return Trial{Plan: p}, err
}

// denser adds the faults of another new plan to a new one. The run costs little more, and faults coincide
// more often.
func (s *Search) denser(p *plan.Plan) (plan.Plan, bool) {
	m := mutation{s: s, draw: s.choices, p: p.Clone()}
	other, ok := m.generated()
	if !ok || !m.joinFaults(other.Faults) {
		return plan.Plan{}, false
	}
	m.removeForeign()
	m.p.Faults = m.p.Faults.Sorted()
	scenario.Refit(&m.p)
	return m.p, m.p.Validate() == nil
}

// draw generates a plan from a seed.
func (s *Search) draw(seed uint64, o scenario.Options) (plan.Plan, error) {
	o.Mode = cmp.Or(o.Mode, scenario.GenericMode(seed))
	return scenario.Draw(seed, o)
}

// Done adds the result of a plan. It returns the number of new features, and whether the plan is now
// part of the corpus. Plans that fail are not: the search would find the same failure again and again.
func (s *Search) Done(t *Trial, r *run.Result, seen *Observer) (found int, kept bool) {
	at := len(s.kept)
	good := r.Verdict == run.Pass
	kept = good && t.Origin == Stored
	for i, x := range seen.Features() {
		k := s.known[x.ID]
		if k == nil {
			if !s.failed[x.ID] {
				found++
			}
			if !good {
				s.failed[x.ID] = true
				continue
			}
			k = &Known{ID: x.ID, Name: seen.Name(i), Plan: at, At: x.At, Node: x.Node}
			s.known[x.ID] = k
			s.list = append(s.list, k)
			kept = true
		}
		k.Runs++
	}
	if kept {
		s.kept = append(s.kept, Kept{t.Plan, r.Events})
		s.replace(at, seen)
	}
	switch t.Origin {
	case Seed, Joined:
		s.ran++
		s.yields[Seed].add(int64(found), r.Events)
	case Derived, Stricter:
		s.doneDerived(t, r, seen)
	case Changed:
		s.yields[Changed].add(int64(found), r.Events)
	}
	for _, i := range t.kinds {
		s.changed[i].add(int64(found), r.Events)
	}
	return found, kept
}

// replace makes a new plan the example of all features that it reaches at lower cost.
func (s *Search) replace(at int, seen *Observer) {
	for _, x := range seen.Features() {
		if k := s.known[x.ID]; s.kept[at].Events < s.kept[k.Plan].Events {
			k.Plan, k.At, k.Node = at, x.At, x.Node
		}
	}
}

// Kept returns the plans of the corpus. The caller must not change them.
func (s *Search) Kept() []Kept { return s.kept }

// Forget releases the memory of plans that are no longer the example of any feature.
func (s *Search) Forget() {
	used := make([]bool, len(s.kept))
	for _, k := range s.list {
		used[k.Plan] = true
	}
	for i := range s.kept {
		if !used[i] {
			s.kept[i].Plan = plan.Plan{}
		}
	}
}

// Known returns the features in the order of their discovery. The caller must not change them.
func (s *Search) Known() []*Known { return s.list }

// Restore adds a plan of an earlier hunt with the features of which it is the example.
func (s *Search) Restore(k Kept, examples []Known) {
	for _, x := range examples {
		if s.known[x.ID] != nil {
			continue
		}
		x.Plan = len(s.kept)
		s.known[x.ID] = &x
		s.list = append(s.list, &x)
	}
	s.kept = append(s.kept, k)
}

// yield measures how many new features a kind of plan finds at which cost. Events stand for time,
// because the search must not depend on the speed of the machine.
type yield struct{ runs, found, events int64 }

const (
	yieldWindow = 64 // runs after which older results count half
	trialRuns   = 16 // runs before a yield is used
	leastShare  = 25 // percent of the runs for each kind of plan
)

func (y *yield) add(found, events int64) {
	if y.runs >= yieldWindow {
		y.runs, y.found, y.events = y.runs/2, y.found/2, y.events/2
	}
	y.runs++
	y.found += found
	y.events += events
}

// rate returns the number of new features for a million events. Without results it is that of a run with
// 50 in 20,000 events.
func (y *yield) rate() int64 { return (y.found + 50) * 1_000_000 / (y.events + 20_000) }

// changedShare returns the percentage of changed plans. It is proportional to their yield.
func (s *Search) changedShare() int64 {
	a, b := &s.yields[Seed], &s.yields[Changed]
	if a.runs < trialRuns || b.runs < trialRuns {
		return 50
	}
	return max(leastShare, min(100-leastShare, 100*b.rate()/(a.rate()+b.rate()+1)))
}

// tournament is the number of features of which one is chosen.
const tournament = 12

// pick chooses a rare feature that a cheap plan reaches, and that a fault can still influence. Features
// near which many plans were tried have a lower chance (AFLFast, Böhme et al. 2016).
func (s *Search) pick() *Known {
	var best *Known
	least := int64(0)
	for range tournament {
		k := s.list[s.choices.Pick(len(s.list))]
		if k.At >= clock.Instant(s.kept[k.Plan].Plan.For) {
			continue
		}
		if cost := k.Runs * (k.Tried + 1) * s.kept[k.Plan].Events; best == nil || cost < least {
			best, least = k, cost
		}
	}
	return best
}

// change returns a kept plan with changes near a rare feature.
func (s *Search) change() (Trial, bool) {
	if len(s.list) == 0 {
		return Trial{}, false
	}
	k := s.pick()
	if k == nil {
		return Trial{}, false
	}
	k.Tried++
	m := mutation{s: s, draw: s.choices, p: s.kept[k.Plan].Plan.Clone(), at: k.At, node: k.Node}
	for range 4 { // some changes are not possible in each plan
		if text := m.apply(); text != "" && m.p.Validate() == nil {
			scenario.Refit(&m.p)
			return Trial{Plan: m.p, Origin: Changed, Changes: text + " near: " + k.Name, kinds: m.kinds}, true
		}
		m.p, m.kinds = s.kept[k.Plan].Plan.Clone(), nil
	}
	return Trial{}, false
}

// similar returns a kept plan from which faults can be taken for p: its kinds of faults must be possible
// there, too.
func (s *Search) similar(p *plan.Plan) (Kept, bool) {
	for range 8 {
		k := s.kept[s.choices.Pick(len(s.kept))]
		if fits(&k.Plan, p) && len(k.Plan.Faults) > 0 {
			return k, true
		}
	}
	return Kept{}, false
}

// fits reports whether the faults of one plan are possible in another one.
func fits(from, to *plan.Plan) bool {
	return from.Scenario == to.Scenario && from.Mode == to.Mode && from.KRaft == to.KRaft && from.Txn == to.Txn && from.Brokers == to.Brokers &&
		slices.Equal(from.BrokerNames(), to.BrokerNames())
}

// First returns the first seed.
func (s *Search) First() uint64 { return s.o.First }

// Seeds returns the number of seeds, from the first one on, whose runs have ended.
func (s *Search) Seeds() uint64 { return s.ran }

// SkipSeeds makes the search continue after the first n seeds.
func (s *Search) SkipSeeds(n uint64) { s.fresh, s.ran = n, n }
