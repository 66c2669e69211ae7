package invariant

import "trial/engine/kafka/view"

// ineligibleReplica is Kafka's error code INELIGIBLE_REPLICA.
const ineligibleReplica = 107

// A leader withdraws an ISR expansion when the controller responds with INELIGIBLE_REPLICA. If that was the response to a
// retry, the first request can still arrive, and succeed. The ISR then has a replica that the leader doesn't wait for until
// it gets the new metadata. Kafka has this weakness too (Partition.handleAlterPartitionError), so W3 and W4 skip the replica.

func (c *Checker) onProposed(f *view.ISRProposed) {
	p := c.part(&f.TP)
	p.proposedToAdd = f.Added
	for _, added := range f.Added {
		p.rep(c.node(added.Broker)).withdrawn = false
	}
}

func (c *Checker) onChangeFailed(f *view.ISRChangeFailed) {
	if f.Code != ineligibleReplica {
		return
	}
	p := c.part(&f.TP)
	for _, added := range p.proposedToAdd {
		p.rep(c.node(added.Broker)).withdrawn = true
	}
}

// mayLag reports whether a member of the ISR or ELR may lack committed records, because its leader doesn't know that it is one.
func (c *Checker) mayLag(p *partition, n int) bool {
	r := p.rep(n)
	return r.eligibleEarly || r.withdrawn && has(p.reg.isr, c.id(n))
}
