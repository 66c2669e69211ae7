package run

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"trial/faults"
	"trial/sim"
	"trial/sim/cluster/plan"
)

// miss is a fault or an action of the plan that had no effect.
type miss struct {
	what, why string
	fault     *faults.Fault // nil if it has no targets
}

func (m miss) String() string { return m.what + ": " + m.why }

func missedFault(f faults.Fault, why string) miss {
	return miss{what: f.When() + " " + f.String(), why: why, fault: &f}
}

func missedAction(a *plan.Action, err error) miss {
	m := miss{what: fmt.Sprintf("do %v %s", a.At, a.Text()), why: err.Error()}
	text := a.Text()
	if _, timed := a.Fault(); !timed {
		text += " for 1s"
	}
	if f, err := ParseFault(text); err == nil {
		m.fault = &f
	}
	return m
}

// noteSkipped records a fault of the plan that the injector has skipped. onFault records those with a trigger, and all
// faults on other engines.
func (r *run) noteSkipped(f faults.Fault, nodes []string, why string) {
	if why == "" || f.Anchored() || r.Other != nil {
		return
	}
	if len(f.Left) > 1 && len(nodes) == 1 { // the fault may have hit its other targets
		why = nodes[0] + ": " + why
	}
	r.missed = append(r.missed, missedFault(f, why))
}

// noteCancelled records the faults of the plan that are still to come when all faults end. The injector drops them.
func (r *run) noteCancelled() {
	if r.healed {
		return
	}
	r.healed = true
	for _, f := range r.Plan.Faults {
		if !f.Anchored() && f.At.Add(r.postponed) > r.Now() {
			r.missed = append(r.missed, missedFault(f, fmt.Sprintf("all faults had ended at %v", r.Now())))
		}
	}
}

// misses returns what had no effect in a run that is over. Only now is it known which topics and clients ever existed,
// and so whether a fault names something that doesn't.
func (r *run) misses() []miss {
	if r.Plan.Engine.IsEnsemble() {
		return r.missed
	}
	s := r.stage
	if s == nil {
		s = &Stage{inj: r.inj}
		s.attach(r)
	}
	list := slices.Clone(r.missed)
	for i, m := range list {
		if m.fault == nil {
			continue
		}
		if err := s.checkTargets(*m.fault); err != nil {
			list[i].why = err.Error()
		}
	}
	addIfIdle := func(m miss) {
		err := s.matchesNothing(*m.fault)
		if err != nil && !slices.ContainsFunc(list, func(known miss) bool { return known.what == m.what }) {
			m.why = err.Error()
			list = append(list, m)
		}
	}
	for _, f := range r.Plan.Faults {
		addIfIdle(missedFault(f, ""))
	}
	for i := range r.Plan.Actions {
		a := &r.Plan.Actions[i]
		if f, timed := a.Fault(); timed {
			addIfIdle(miss{what: fmt.Sprintf("do %v %s", a.At, a.Text()), fault: &f})
		}
	}
	return list
}

// matchesNothing returns an error for a fault that the injector starts, but that no message can match.
func (s *Stage) matchesNothing(f faults.Fault) error {
	var noTopic error
	if err := s.checkTargets(f); f.Topic != "" && errors.Is(err, ErrNoPartition) {
		noTopic = err
	}
	return cmp.Or(noTopic, s.checkSenders(f), s.run.checkMatched(f))
}

// checkMatched returns an error for a hold or refuse fault if no fault of its kind has met a request of its class.
func (r *run) checkMatched(f faults.Fault) error {
	switch {
	case r.Plan.Engine != nil:
	case f.Action == faults.Hold && !slices.Contains(r.Held, f.Class):
		return fmt.Errorf("no %s was sent during the fault", f.Class)
	case f.Action == faults.Refuse && !f.RefusesClient() && plan.CheckRefusal(f.Class, f.Error) == nil && !r.wasReached("refuse."+f.Class):
		return fmt.Errorf("no %s request was refused during the fault", f.Class)
	}
	return nil
}

// Unfired returns the faults that had no effect in a finished run, each with the reason in Skipped.
func Unfired(s *Stage) (list []Struck) {
	for _, m := range s.run.misses() {
		if m.fault != nil {
			list = append(list, Struck{Fault: *m.fault, Skipped: m.why})
		}
	}
	return list
}

func (r *run) wasReached(probe string) bool {
	return slices.ContainsFunc(r.Probes(), func(c sim.Count) bool { return c.Name == probe })
}
