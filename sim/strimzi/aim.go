package strimzi

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

const (
	// earliestAim leaves the cluster time to start: until then followers may not have fetched at all.
	earliestAim = clock.Instant(3 * clock.Second)
	// An exposure below briefExposure is the time that a record of acks=1 needs to reach a follower. A fault can miss it, because
	// latencies vary, so up to mostAims of them are tried.
	briefExposure = 100 * clock.Millisecond
	mostAims      = 8
)

// Run runs a scenario's plan. If no record is lost, it repeats the run with the fault moved to the instant when an
// acknowledged record has the fewest copies on brokers that could become leader. It returns the first run's result,
// unless a repeat lost records or violated a rule, and the number of repeats. Updates and runs on other engines aren't
// repeated.
func (c *Cluster) Run(q Question, p plan.Plan) (r run.Result, aimed int) {
	if p.Engine != nil || q.change != nil {
		return run.Run(p, q.RunOptions(&p)), 0
	}
	s := &scout{q: q, p: &p, fault: p.Faults[len(p.Faults)-1]}
	r = s.first()
	word := c.one(q, &r).Word
	if word == Loses || word == Broken {
		return r, 0
	}
	for _, e := range s.riskiest() {
		if aimed == mostAims || aimed > 0 && !isBrief(e) || word == Blocks && e.Copies > 1 {
			break
		}
		aimed++
		again := s.repeat(e)
		if w := c.one(q, &again).Word; !again.Cancelled && (w == Loses || w == Broken) {
			return again, aimed
		}
	}
	return r, aimed
}

func isBrief(e run.Exposure) bool { return e.Copies == 1 && e.Until.Sub(e.From) < briefExposure }

// scout watches the runs of a plan, to find where its last fault is most likely to lose a record.
type scout struct {
	q     Question
	p     *plan.Plan
	fault faults.Fault

	exposures []run.Exposure
	struck    []string         // the nodes that the fault has hit
	giver     engine.NodeID    // the first broker that it has made hand over a partition; 0 if there is none
	delays    []clock.Duration // from its start to that handover, in each run so far
}

// first runs the plan as it is.
func (s *scout) first() run.Result {
	o := s.q.RunOptions(s.p)
	o.Margin, o.OnExposure = true, func(e run.Exposure) { s.exposures = append(s.exposures, e) }
	o.OnFault = func(x run.Struck) {
		if x.At == s.fault.At && !x.Ended && x.Skipped == "" {
			s.struck = append(s.struck, x.Nodes...)
		}
	}
	h := newHandoverWatch(s.fault.At)
	if !s.q.machines {
		o.OnFact = h.onFact
	}
	r := run.Run(*s.p, o)
	s.giver = h.from
	s.addDelay(h)
	return r
}

func (s *scout) addDelay(h *handoverWatch) {
	if d, ok := h.delay(); ok && !s.q.machines {
		s.delays = append(s.delays, d)
		slices.Sort(s.delays)
	}
}

// delay returns the time from the start of the fault to its effect: none for a power failure, and the median time up to the
// handover for a clean shutdown.
func (s *scout) delay() clock.Duration {
	n := len(s.delays)
	if n == 0 {
		return 0
	}
	return (s.delays[(n-1)/2] + s.delays[n/2]) / 2
}

// choosesLeader reports whether the question lets the fault hit the leader of any partition.
func (s *scout) choosesLeader() bool { return s.q.when == nil && s.fault.Left[0].Node == faults.Leader }

// canHit reports whether the fault can hit the broker of an exposure.
func (s *scout) canHit(e run.Exposure) bool {
	switch {
	case s.choosesLeader():
		return true
	case s.q.when != nil: // the earlier faults are about this partition
		return e.Partition == s.fault.Left[0].Of
	case s.q.turns > 0 && s.giver != 0:
		return e.Broker == plan.NodeName(int32(s.giver))
	}
	return slices.Contains(s.struck, e.Broker)
}

// riskiest returns the exposures that the fault can hit, those with the fewest copies first. Later ones than the effect of the
// fault do not count, because they are not part of a run in which it comes at another time.
func (s *scout) riskiest() (list []run.Exposure) {
	first := earliestAim
	if n := len(s.p.Faults); n > 1 {
		first = s.p.Faults[n-2].At + 1
	}
	for _, e := range s.exposures {
		e.From, e.Until = max(e.From, first.Add(s.delay())), min(e.Until, s.fault.At.Add(s.delay()))
		if e.From < e.Until && s.canHit(e) && !(s.q.machines && e.Sent) {
			list = append(list, e)
		}
	}
	slices.SortStableFunc(list, func(a, b run.Exposure) int {
		return cmp.Or(a.Copies-b.Copies, a.ISR-b.ISR, cmp.Compare(b.Until-b.From, a.Until-a.From))
	})
	return list
}

// repeat runs the plan with its fault aimed at an exposure. It cancels the run when that can no longer show a loss.
func (s *scout) repeat(e run.Exposure) run.Result {
	effect := (e.From + e.Until) / 2
	p := s.p.Clone()
	f := &p.Faults[len(p.Faults)-1]
	f.At = effect.Add(-s.delay())
	if s.choosesLeader() {
		f.Left = []faults.Target{{Node: f.Left[0].Node, Of: e.Partition}}
	}
	if s.q.when != nil { // the nodes still return at the same time
		f.For += s.fault.At.Sub(f.At)
	}
	w := lossWatch{settled: effect.Add(clock.Second), partitions: map[view.TP]*ackedLog{}}
	o := s.q.RunOptions(&p)
	h := newHandoverWatch(f.At)
	o.Cancelled = w.isOver
	o.OnFact = func(at clock.Instant, node engine.NodeID, inc engine.Incarnation, fact engine.Fact) {
		w.onFact(at, fact)
		h.onFact(at, node, inc, fact)
	}
	r := run.Run(p, o)
	s.addDelay(h)
	return r
}
