package invariant

import (
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/weakness"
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

// noteMisplaced follows the replicas that a reassignment has left in the ELR, or put into the ISR, without regard to their logs.
func (c *Checker) noteMisplaced(p *partition, was *registration) {
	for n := range p.reps {
		r, id := &p.reps[n], c.id(n)
		removed := r.announced == weakness.RemovedELRMember && has(p.reg.elr, id) && !has(p.reg.replicas, id)
		inserted := r.announced == weakness.UncleanCancellation && len(was.adding) > 0 && len(p.reg.adding) == 0 && has(p.reg.isr, id) && !has(was.isr, id)
		switch {
		case removed || inserted:
			r.misplaced, r.announced = r.announced, ""
			c.note(n, p, checks.Weakness{Kind: r.misplaced})
		case p.reg.leader != id && !has(p.reg.elr, id) && !(has(p.reg.isr, id) && p.reg.leader < 0) && was.leader != id:
			r.misplaced = "" // it is no longer eligible, or has caught up with a leader
		}
	}
}

// note adds a weakness that takes effect now on a node, unless the list has it already. p may be nil.
func (c *Checker) note(n int, p *partition, w checks.Weakness) {
	w = c.place(p, w)
	w.Node = c.id(n)
	if !slices.ContainsFunc(c.weaknesses, func(o checks.Weakness) bool {
		return o.Kind == w.Kind && o.Node == w.Node && o.Part == w.Part && o.Group == w.Group && o.Txn == w.Txn && slices.Equal(o.Ranges, w.Ranges)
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
