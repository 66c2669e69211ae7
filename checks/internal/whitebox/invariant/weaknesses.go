package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/internal/whitebox/eligible"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// onWeakness handles the report that a broker or controller imitates one of Kafka's weaknesses. A repaired one has no excuse.
func (c *Checker) onWeakness(n int, f *view.Weakness) {
	if c.cfg.Repaired {
		return
	}
	if f.Txn != "" {
		c.onTxnWeakness(n, f)
		return
	}
	p, affected := c.part(&f.TP), c.node(f.Replica)
	switch f.Kind {
	case weakness.UnregisteredLeader:
		p.rep(n).unregistered = f.LeaderEpoch + 1
		return // it has an effect only if the leader writes
	case weakness.RemovedELRMember, weakness.UncleanCancellation:
		p.rep(affected).announced = f.Kind
		return // the decision may not be committed
	}
	c.note(affected, p, checks.Weakness{Kind: f.Kind})
}

// noteMisplaced follows the replicas that a controller has announced as misplaced.
func (c *Checker) noteMisplaced(p *partition, was *registration, f *view.PartitionRegistered) {
	for n := range p.reps {
		r := &p.reps[n]
		if len(f.ISR)+len(f.ELR) == 0 && p.lastLeader == c.id(n) {
			continue // its election has made it the last known leader, so it stays eligible
		}
		switch k := eligible.Misplaced(r.misplaced, c.id(n), eligible.State{Replicas: was.replicas, ISR: was.isr}, f); {
		case k == "" && was.leader != c.id(n): // else it may still apply its election
			r.misplaced = ""
		case k != "" && k == r.announced:
			r.misplaced, r.announced = k, ""
			c.note(n, p, checks.Weakness{Kind: k})
		}
	}
}

// note adds a weakness that takes effect now on a node, unless the list has it already. p may be nil.
func (c *Checker) note(n int, p *partition, w checks.Weakness) {
	w = c.place(p, w)
	w.Node = c.id(n)
	if !slices.ContainsFunc(c.weaknesses, func(o checks.Weakness) bool {
		return o.Kind == w.Kind && o.Node == w.Node && o.Part == w.Part && o.Group == w.Group && o.Generation == w.Generation && o.Txn == w.Txn && slices.Equal(o.Ranges, w.Ranges)
	}) {
		c.weaknesses = append(c.weaknesses, w)
	}
}

// place completes a weakness that takes effect now. p may be nil.
func (c *Checker) place(p *partition, w checks.Weakness) checks.Weakness {
	w.At, w.Until = c.now, clock.Never
	if p != nil {
		w.Part, w.Name = p.part(), p.name
	}
	return w
}
