package situation

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// calmFrom begins the part of the warm-up whose requests are ordinary work.
const calmFrom = WarmUp / 2

// Survey follows one run.
type Survey struct {
	plan       *plan.Plan
	situations []followed
	steps      []step // in the order of their first request
	seen       map[step]bool
	work       []Work
}

// followed is a situation in a run.
type followed struct {
	Situation
	begun   []bool // by fault
	sent    bool   // a client has sent the request of the step
	changed bool   // a late message has arrived after its change
	others  []sentBy
}

// sentBy is a step of other nodes than the victim. A single sender has a role, such as controller, which any node may have next time.
type sentBy struct {
	step    step
	first   string
	several bool
}

// NewSurvey returns the survey for a run of a plan that has these situations.
func NewSurvey(p *plan.Plan, list []Situation) *Survey {
	follow := func(s Situation) followed { return followed{Situation: s, begun: make([]bool, len(s.Faults))} }
	return &Survey{plan: p, situations: xslices.Map(list, follow), seen: map[step]bool{}}
}

// during calls f for the situations that last at a time.
func (v *Survey) during(at clock.Instant, f func(*followed)) {
	for i := range v.situations {
		if s := &v.situations[i]; s.From <= at && at < s.Until {
			f(s)
		}
	}
}

// sinceReady returns a time without the delay of an engine that starts slowly.
func (v *Survey) sinceReady(at clock.Instant) clock.Instant { return at.Add(-v.plan.Engine.Delay()) }

func (v *Survey) saw(s step) {
	if !v.seen[s] {
		v.seen[s] = true
		v.steps = append(v.steps, s)
	}
}

// NodeRequest notes a request that a node has sent.
func (v *Survey) NodeRequest(at clock.Instant, class, from string) {
	if slices.Contains(forwarded[:], class) { // it is no step of a recovery, whenever it comes
		return
	}
	if since := v.sinceReady(at); calmFrom <= since && since < WarmUp {
		v.saw(step{class: class})
	}
	v.during(at, func(s *followed) {
		if s.recipe.cause == none || !s.begun[0] || slices.Contains(s.begun[1:], true) { // a second fault has steps of its own
			return
		}
		x := step{cause: s.recipe.cause.name, phase: onset, class: class, usual: v.seen[step{class: class}]}
		if at >= s.back {
			x.phase = ended
		}
		switch {
		case x.usual && (x.phase == onset || from != s.victim):
		case from == s.victim:
			x.by = theSame
			v.saw(x)
		default:
			o := xslices.FindOrAdd(&s.others, sentBy{x, from, false}, func(o *sentBy) bool { return o.step == x })
			o.several = o.several || o.first != from
		}
	})
}

// ClientRequest notes a request that a client has sent.
func (v *Survey) ClientRequest(at clock.Instant, class, from string) {
	switch {
	case isWitness(v.plan, from):
	case v.sinceReady(at) < calmFrom:
		v.saw(step{phase: started, class: class, client: from})
	case v.sinceReady(at) < WarmUp, slices.Contains(forwarded[:], class), slices.Contains(writes[:], class): // others may be reactions to a fault
		v.saw(step{class: class, client: from})
	}
	v.during(at, func(s *followed) {
		s.sent = s.sent || s.victim == from && s.recipe.step.class == class
	})
}

// Fault notes that a fault has begun.
func (v *Survey) Fault(at clock.Instant, f faults.Fault) {
	v.during(at, func(s *followed) {
		for i, own := range s.Faults {
			// A trigger has replaced sender and receiver by nodes.
			same := own.Action == f.Action && slices.Equal(own.Steps, f.Steps) && (own.Anchored() || own.String() == f.String())
			s.begun[i] = s.begun[i] || same && at >= own.At
		}
	})
}

// End completes the survey, with the probes of the run. A late fault has one if its message has arrived after its change.
func (v *Survey) End(reached func(probe string) bool) {
	for i := range v.situations {
		s := &v.situations[i]
		last := &s.Faults[len(s.Faults)-1]
		s.changed = reached(plan.LateProbe(last.Class, last.After.Kind))
		for _, o := range s.others {
			if o.several {
				o.step.by = another
			}
			v.saw(o.step)
		}
	}
}

// Did notes work of the brokers.
func (v *Survey) Did(w Work) { v.work = xslices.AppendNew(v.work, w) }

func (s *followed) occurred() bool {
	needsChange := s.Faults[len(s.Faults)-1].After.Kind != ""
	return !slices.Contains(s.begun, false) && (s.sent || s.recipe.family != OfClients) && (s.changed || !needsChange)
}

// Occurred returns the situations that have occurred.
func (v *Survey) Occurred() (list []Situation) {
	for i := range v.situations {
		if s := &v.situations[i]; s.occurred() {
			list = append(list, s.Situation)
		}
	}
	return list
}

// Done adds what a run has shown.
func (s *Search) Done(v *Survey) {
	for _, x := range v.steps {
		ordinary := step{class: x.class, client: x.client}
		if x.phase != started || !v.seen[ordinary] {
			s.learn(x)
		}
	}
	for i := range v.situations {
		s.byRecipe[v.situations[i].recipe].ran++
	}
	for _, x := range v.Occurred() {
		s.byRecipe[x.recipe].occurred++
	}
	for _, w := range v.work {
		s.work[w]++
	}
}
