package run

import (
	"slices"
	"strings"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// Acted reports an action of the plan that was executed.
type Acted struct {
	At     clock.Instant
	Action plan.Action
	Err    error // why it had no effect; requests to the cluster report their errors when the response arrives
}

// RunTo runs until an instant and executes the actions of the plan on the way. An action comes after all other events
// of its time. It returns an error if a rule was violated or the simulation has ended.
func (s *Stage) RunTo(at clock.Instant) error {
	for !s.ended() && s.next < len(s.run.Plan.Actions) && s.run.Plan.Actions[s.next].At <= at {
		a := &s.run.Plan.Actions[s.next]
		if s.advance(a.At) {
			s.next++
			s.act(a)
		}
	}
	if s.err == nil {
		s.advance(at)
	}
	return s.err
}

// advance runs until an instant, and lets the checkers report in fixed intervals. So the run ends at the same event, in
// whatever steps the caller advances it.
func (s *Stage) advance(at clock.Instant) bool {
	r := s.run
	for {
		next := min(at, (r.Now()/clock.Instant(slice)+1)*clock.Instant(slice))
		onTime := next%clock.Instant(slice) == 0
		if !r.RunUntil(next) || onTime && (r.stopped() || r.overLimit()) {
			s.err = s.why()
			return false
		}
		if onTime && r.o.Availability {
			r.avail.update(r.Cluster)
		}
		if onTime && r.Disturbed() {
			r.panel.ObserveIsolated(next, r.Isolated())
		}
		if next == at {
			return true
		}
	}
}

// Do executes an action now. It becomes a part of the plan of the run, so that a run of this plan has the same events.
// later replaces the actions of the plan that were not executed yet. It returns an error, and does nothing, if the action is not valid. The error of a valid
// action that had no effect goes to RunOptions.OnAction. The checkers of the brokers' state do not expect a change of
// min.insync.replicas that was not in the plan from the start: use BlackBox if there may be one.
func (s *Stage) Do(a plan.Action, later ...plan.Action) error {
	if s.ended() {
		return s.err
	}
	a.At = s.Now()
	p := s.run.Plan.Clone()
	p.Actions = slices.Concat(p.Actions[:s.next], []plan.Action{a}, later)
	p.For = max(p.For, clock.Duration(p.Actions[len(p.Actions)-1].At))
	if err := p.CheckActions(); err != nil {
		return err
	}
	s.run.Plan.Actions = p.Actions
	return s.RunTo(a.At)
}

// act executes an action.
func (s *Stage) act(a *plan.Action) {
	s.run.OutsideBudget = s.run.OutsideBudget || a.Weakens()
	err := s.execute(a)
	if err != nil {
		s.run.Note("do %s: %v", a.Text(), err)
	}
	s.acted(a, err)
}

func (s *Stage) acted(a *plan.Action, err error) {
	if err != nil {
		s.run.missed = append(s.run.missed, missedAction(a, err))
	}
	if on := s.run.o.OnAction; on != nil {
		on(Acted{s.Now(), *a, err})
	}
}

func (s *Stage) execute(a *plan.Action) error {
	if _, timed := a.Fault(); timed {
		return s.Fault(a.Text())
	}
	who := strings.Join(a.Args, " ")
	switch a.Verb {
	case "kill":
		return s.Kill(who)
	case "power":
		return s.PowerFail(who)
	case "stop":
		return s.Stop(who)
	case "pause":
		return s.Pause(who)
	case "resume":
		return s.Resume(who)
	case "start":
		return s.startAgain(who)
	case "cut", "heal":
		left, right, _ := strings.Cut(who, "|")
		switch {
		case a.Verb == "cut":
			return s.Cut(left, right)
		case who != "":
			return s.Heal(left, right)
		}
		return s.Calm()
	case "close":
		s.setClosed(who, true)
		return s.Stop(who)
	}
	return s.Execute(a)
}

// startAgain starts the nodes of a target that do not run.
func (s *Stage) startAgain(who string) error {
	nodes, err := s.Resolve(who)
	if err != nil {
		return noTarget("start "+who, err)
	}
	if slices.ContainsFunc(nodes, func(n string) bool { return !s.targets().Up(n) }) {
		nodes = slices.DeleteFunc(nodes, s.targets().Up)
	}
	for _, n := range nodes {
		s.setClosed(n, false)
	}
	return s.Start(strings.Join(nodes, ", "))
}

// setClosed sets whether the end of all faults starts a client again.
func (s *Stage) setClosed(name string, closed bool) {
	if i := slices.IndexFunc(s.run.ManualClients, func(c *world.ManualClient) bool { return c.Name == name }); i >= 0 {
		s.run.ManualClients[i].Closed = closed
	}
}
