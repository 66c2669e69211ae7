package invariant

import (
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// ineligibleReplica is Kafka's error code INELIGIBLE_REPLICA.
const ineligibleReplica = 107

// A leader withdraws an ISR expansion when the controller responds with INELIGIBLE_REPLICA. If that was the response to a
// retry, the first request can still arrive, and succeed. The ISR then has a replica that the leader doesn't wait for until
// it gets the new metadata. Kafka has this weakness too (Partition.handleAlterPartitionError).

func (c *Checker) onProposed(f *view.ISRProposed) {
	p := c.part(&f.TP)
	p.proposed = *f
	for _, added := range f.Added {
		p.rep(c.node(added.Broker)).withdrawn = false
	}
}

func (c *Checker) onChangeFailed(f *view.ISRChangeFailed) {
	if f.Code != ineligibleReplica {
		return
	}
	p := c.part(&f.TP)
	for _, added := range p.proposed.Added {
		p.rep(c.node(added.Broker)).withdrawn = true
	}
}

// whyLagging returns the weakness by which a member of the ISR or ELR may lack committed records, or "".
func (c *Checker) whyLagging(p *partition, n int) weakness.Kind {
	switch r := p.rep(n); {
	case r.misplaced != "":
		return r.misplaced
	case r.eligibleEarly:
		return weakness.RaisedMinISR
	case r.withdrawn && has(p.reg.isr, c.id(n)):
		return weakness.DelayedISRChange
	}
	return ""
}
