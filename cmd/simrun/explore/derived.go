package explore

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/situation"
	"trial/sim/cluster/world"
)

// RunsOfCluster is the number of runs, for each job, that share a cluster. Its start costs about as much as one of them.
const RunsOfCluster = 6

// derive returns a plan of the scenario situations, with faults that follow from the runs so far.
func (s *Search) derive(seed uint64, o scenario.Options) (Trial, error) {
	o.Mode = cmp.Or(o.Mode, plan.Unbounded) // the budget forbids most second faults
	p, err := scenario.Draw(s.o.First+(seed-s.o.First)/uint64(RunsOfCluster*max(s.o.Jobs, 1)), o)
	if err != nil {
		return Trial{Plan: p}, err
	}
	if s.situations == nil {
		s.situations = situation.NewSearchFor(p.Engine)
	}
	list := s.situations.Next(&p, engine.NewStream(seed, "hunt/situations"))
	p.Faults = situation.Schedule(list)
	return Trial{Plan: p, Origin: Derived, Situations: list}, p.Validate()
}

// Covered returns what the derived plans have covered, or nil if there were none.
func (s *Search) Covered() *situation.Summary {
	if s == nil || s.situations == nil {
		return nil
	}
	return s.situations.Summary()
}

// doneDerived learns from the run of a derived plan.
//
// Without eligible leader replicas, one power failure may lose records that other replicas have (case C1). The rules allow that, so
// that it hides no other bug. To report it once, the plan runs again and requires their guarantee.
func (s *Search) doneDerived(t *Trial, r *run.Result, seen *situation.Survey) {
	seen.End(r.Reached)
	if t.Origin == Stricter {
		s.stricter = r.Failed() && !r.Shows(checks.CaseLastKnownLeader) // else several replicas have crashed, which ELR does not survive either
		return
	}
	s.ran++
	s.situations.Done(seen)
	lost := slices.ContainsFunc(r.Losses, func(l run.LossLine) bool { return l.Case == checks.CaseLastInSync && l.Lost > 0 })
	if lost && !s.stricter && !t.Plan.ELR {
		again := *t
		again.Plan.ELR, again.Origin = true, Stricter
		s.queue, s.stricter = append(s.queue, again), true
	}
}

// Observe returns a new survey for the run of a derived plan, and the options that report to it. For other plans the survey is nil.
func (t *Trial) Observe() (v *situation.Survey, o run.RunOptions) {
	if t.Origin != Derived && t.Origin != Stricter {
		return nil, o
	}
	v = situation.NewSurvey(&t.Plan, t.Situations)
	o.OnRequest = func(r world.Request) {
		if r.OfClient {
			v.ClientRequest(r.At, r.Class, r.From)
		} else {
			v.NodeRequest(r.At, r.Class, r.From)
		}
	}
	o.OnFault = func(s run.Struck) {
		if s.Skipped == "" && !s.Ended {
			v.Fault(s.At, s.Fault)
		}
	}
	o.OnFact = func(_ clock.Instant, _ engine.NodeID, _ engine.Incarnation, f engine.Fact) {
		noteWork(v, &t.Plan, f)
	}
	o.OnMetadata = func(_ clock.Instant, _ engine.NodeID, was, now engine.Fact) {
		before, known := was.(view.PartitionRegistered)
		after, _ := now.(view.PartitionRegistered)
		if known && !after.Removed && !slices.Equal(before.Replicas, after.Replicas) {
			v.Did(situation.Reassignments)
		}
	}
	return v, o
}

// noteWork finds the work of brokers in their facts.
func noteWork(v *situation.Survey, p *plan.Plan, fact engine.Fact) {
	switch f := fact.(type) {
	case view.LogCleaned:
		v.Did(situation.Compaction)
	case view.Truncated:
		if f.To < f.End {
			v.Did(situation.Truncation)
		}
	case view.LogStartMoved:
		expires := func(t plan.Topic) bool { return t.Name == f.Topic && p.Config(&t, "retention.ms") != "" }
		deletes := func(c plan.Client) bool { return c.Role == workload.Deleter } // then the start moves for either reason
		if slices.ContainsFunc(p.Topics, expires) && !slices.ContainsFunc(p.Clients, deletes) {
			v.Did(situation.Retention)
		}
	case view.Appended: // no client of the scenario deletes offsets
		if f.Topic == checks.GroupTopic && hasTombstone(f.Data, isOffsetKey) {
			v.Did(situation.OffsetExpiry)
		}
		if f.Topic == checks.TxnTopic && hasTombstone(f.Data, func([]byte) bool { return true }) {
			v.Did(situation.TxnIDExpiry)
		}
	}
}

// isOffsetKey reports whether a key of __consumer_offsets is that of an offset. Those have the versions 0 and 1.
func isOffsetKey(key []byte) bool { return len(key) >= 2 && key[0] == 0 && key[1] <= 1 }

func hasTombstone(batch []byte, counts func(key []byte) bool) (found bool) {
	b, err := bytes.Decode(batch)
	if err != nil || b.Control() {
		return false
	}
	_ = b.Each(func(r bytes.Record) { found = found || r.Value == nil && counts(r.Key) }) // the checksum is right
	return found
}
