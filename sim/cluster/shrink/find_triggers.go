package shrink

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

// The search for a trigger tries at most mostNotable notable events. It starts with the latest
// events that concern the targets of the fault, at most mostRecent of them.
const (
	mostRecent  = 5
	mostNotable = 8
)

// addTriggers replaces the times of faults by triggers where the same rule is still violated. The
// triggers come from a recording of the best plan so far. The search starts with the last fault:
// when its trigger is an effect of an earlier fault, the time of the earlier fault can still change.
// The new plan must fail with at least as many of the disturbances as before. A second round looks
// for triggers with which the plan fails with more of them. At the end, faults that are not needed
// are removed, and triggers are simplified.
func (s *shrinker) addTriggers() {
	s.steady = s.steadiness(s.best)
	for i := len(s.best.Faults) - 1; i >= 0; i-- {
		if !s.best.Faults[i].Anchored() {
			s.findTrigger(i, s.trySteady)
		}
	}
	if !s.best.Faults.Anchored() {
		return
	}
	s.extend()
	s.steady = s.steadiness(s.best)
	for i := len(s.best.Faults) - 1; i >= 0 && s.steady < len(disturbances); i-- {
		s.findTrigger(i, s.trySteadier)
	}
	s.removeNeedless()
	faults.SimplerAnchors(s.best.Faults, max(0, s.budget-s.used), func(f faults.Schedule) bool { return s.trySteady(s.withFaults(f)) })
}

// removeNeedless removes faults that are not needed any more because of the new triggers.
func (s *shrinker) removeNeedless() {
	for i := len(s.best.Faults) - 1; i >= 0 && len(s.best.Faults) > 1; i-- {
		s.trySteady(s.withFaults(slices.Concat(s.best.Faults[:i], s.best.Faults[i+1:])))
	}
}

// findTrigger looks for a trigger of one fault with which try succeeds.
func (s *shrinker) findTrigger(i int, try func(plan.Plan) bool) {
	rec := s.record()
	if rec == nil {
		return
	}
	for _, steps := range candidates(rec, s.best.Faults[i]) {
		p := s.best.Clone()
		p.Faults[i].At, p.Faults[i].Steps, p.Faults[i].Before = 0, steps, faults.Event{}
		if try(p) {
			return
		}
	}
}

// disturbances change latencies. A plan with good triggers still fails with them.
var disturbances = [...]func(*plan.Plan){
	func(p *plan.Plan) { p.Net.Latency, p.Net.Jitter = 2*p.Net.Latency, 2*p.Net.Jitter },
	func(p *plan.Plan) { p.Disk.Latency, p.Disk.Sync = 2*p.Disk.Latency, 2*p.Disk.Sync },
	func(p *plan.Plan) { p.Net.Latency, p.Disk.Sync = p.Net.Latency/2, p.Disk.Sync/2 },
}

// steadiness returns the number of disturbances with which a plan still fails by the same rule.
func (s *shrinker) steadiness(p plan.Plan) int {
	n := 0
	for _, disturb := range disturbances {
		q := p.Clone()
		disturb(&q)
		if s.spent() {
			return n
		}
		s.used++
		if r := run.Run(q, run.RunOptions{}); s.same(&r) {
			n++
		}
	}
	return n
}

// trySteadier accepts a plan with more steadiness than the best one, trySteady one with at least as
// much.
func (s *shrinker) trySteadier(p plan.Plan) bool { return s.tryAt(p, s.steady+1) }
func (s *shrinker) trySteady(p plan.Plan) bool   { return s.tryAt(p, s.steady) }

func (s *shrinker) tryAt(p plan.Plan, least int) bool {
	best, result := s.best, s.result
	if !s.try(p) {
		return false
	}
	n := s.steadiness(p)
	if n < least {
		s.best, s.result = best, result
		return false
	}
	s.steady = n
	return true
}

// record runs the best plan again and returns its trigger events, or nil if the budget is used
// up.
func (s *shrinker) record() *world.Recording {
	if s.spent() {
		return nil
	}
	s.used++
	return run.Recorded(s.best)
}

// rank orders notable events by their importance for a fault. Changes of leaders and of the ISR
// come first. Events that are not in the table are only counted.
var rank = map[faults.Happening]int{
	faults.ISRIs: 1, faults.ISRProposal: 1, faults.Leads: 2, faults.Truncation: 3, faults.NoLeader: 4, faults.RecoveryEnd: 5, faults.RecoveryStart: 6,
	faults.Unfencing: 7, faults.Fencing: 8, faults.Registration: 9, faults.Restart: 10, faults.End: 11, faults.IsController: 12, faults.Vote: 13,
}

// often lists frequent events, which are used with a count, as in "after 3 acks of t-0".
var often = []faults.Happening{faults.LeaderAppend, faults.Ack, faults.HWMove, faults.FollowerAppend, faults.ConfirmedSend, faults.Send, faults.Delivery}

// candidates returns possible triggers for a fault, the most promising first: a notable event; a
// notable event followed by a number of frequent events; a notable event and a delay; a number of
// frequent events since the start.
func candidates(rec *world.Recording, f faults.Fault) [][]faults.Step {
	k := slices.IndexFunc(rec.Faults, func(s world.RecordedFault) bool {
		return s.Text == f.String() && slices.Equal(s.Steps, f.Steps) && (f.Anchored() || s.At == f.At)
	})
	if k < 0 {
		return nil // the fault was not injected
	}
	st := &rec.Faults[k]
	past := rec.Events[:st.Before]
	var out [][]faults.Step
	notable := notable(past, f, st.Nodes)
	for _, n := range notable {
		out = append(out, []faults.Step{n.step})
	}
	for _, n := range notable[:min(1, len(notable))] {
		for _, c := range counted(past[n.index+1:], f, st.Nodes) {
			out = append(out, []faults.Step{n.step, c})
		}
	}
	for _, n := range notable[:min(2, len(notable))] {
		if gap := st.At.Sub(past[n.index].At); gap > 0 {
			ms := (gap + clock.Millisecond - 1) / clock.Millisecond * clock.Millisecond
			out = append(out, []faults.Step{n.step, {Later: ms}})
		}
	}
	for _, c := range counted(past, f, st.Nodes) {
		out = append(out, []faults.Step{c})
	}
	return out
}

// noted is a notable event before a fault, as a condition of a trigger.
type noted struct {
	step    faults.Step
	index   int // of the recording
	rank    int
	related bool // it concerns the targets of the fault
}

// notable returns the latest notable event of each kind and subject before a fault: first those
// that concern the targets of the fault, then the others by rank.
func notable(past []world.RecordedEvent, f faults.Fault, nodes []string) []noted {
	var recent, rest []noted
	seen := map[faults.Event]bool{}
	for i := len(past) - 1; i >= 0; i-- {
		e := past[i].Event
		r := rank[e.What]
		key := faults.Event{What: e.What, Of: e.Of}
		if e.Of == "" {
			key.On = e.On
		}
		if r == 0 || seen[key] {
			continue
		}
		seen[key] = true
		n := noted{step: stepOf(past[:i+1]), index: i, rank: r, related: concerns(e, f, nodes)}
		if n.related && len(recent) < mostRecent {
			recent = append(recent, n)
		} else {
			rest = append(rest, n)
		}
	}
	slices.SortStableFunc(rest, func(a, b noted) int {
		switch {
		case a.related != b.related && a.related:
			return -1
		case a.related != b.related:
			return 1
		}
		return a.rank - b.rank
	})
	out := append(recent, rest...)
	return out[:min(mostNotable, len(out))]
}

// stepOf returns the condition that waits for the last of the events. It names the state if this is
// its first occurrence, else the number of the event.
func stepOf(past []world.RecordedEvent) faults.Step {
	e := past[len(past)-1].Event
	if n := times(past, e); n == 1 || !e.What.State() {
		return faults.Step{Event: e, Count: n}
	}
	switch e.What {
	case faults.ISRIs: // the same ISR occurred before: use the change that led to it
		for i := len(past) - 2; i >= 0; i-- {
			if c := past[i].Event; c.Of == e.Of && (c.What == faults.ISRExpansion || c.What == faults.ISRShrink) {
				return faults.Step{Event: c, Count: times(past, c)}
			}
		}
	case faults.Leads:
		e.What, e.On = faults.Leadership, ""
		return faults.Step{Event: e, Count: times(past, e)}
	case faults.IsController:
		e.What, e.On = faults.ControllerElection, ""
		return faults.Step{Event: e, Count: times(past, e)}
	}
	return faults.Step{Event: e, Count: 1}
}

// times returns how often an event has occurred.
func times(past []world.RecordedEvent, e faults.Event) int64 {
	return int64(xslices.Count(past, func(x world.RecordedEvent) bool { return e.Is(x.Event) }))
}

// mostCounted is the number of frequent events that the search for a trigger tries.
const mostCounted = 2

// counted returns conditions that wait for a number of frequent events. Events of a partition must
// concern the fault.
func counted(past []world.RecordedEvent, f faults.Fault, nodes []string) []faults.Step {
	var out []faults.Step
	for _, what := range often {
		for i := len(past) - 1; i >= 0 && len(out) < mostCounted; i-- {
			e := past[i].Event
			if e.What == what && (what.Subject() != faults.SomePartition || concerns(e, f, nodes)) {
				e.On = ""
				out = append(out, faults.Step{Event: e, Count: times(past, e)})
				break
			}
		}
	}
	return out
}

// concerns reports whether an event is about the partition or the nodes of a fault.
func concerns(e faults.Event, f faults.Fault, nodes []string) bool {
	named := slices.ContainsFunc(slices.Concat(f.Left, f.Right), func(t faults.Target) bool { return t.Of != "" && t.Of == e.Of })
	return named || slices.Contains(nodes, e.Of) || slices.Contains(nodes, e.On)
}

// extend extends the fault phase of a plan with triggers, since their events may occur later with
// other latencies.
func (s *shrinker) extend() {
	p := s.best.Clone()
	p.For = min(plan.MaxFor, (p.For+p.For/2+clock.Second-1)/clock.Second*clock.Second)
	s.try(p)
}
