package scenario

import (
	"slices"

	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// drawLongTimeouts gives clients Kafka's default timeouts. A short timeout ends a stall before rule V18 can tell it from the recovery
// after a fault.
func drawLongTimeouts(p *plan.Plan, s *engine.Stream) {
	if plan.ImpairedMember(p) >= 0 { // its group would wait for each of them
		return
	}
	// A group waits for the session of each killed member, and decides nothing meanwhile. So most plans keep their short sessions,
	// as do those that restart all clients while a minority is down, and those of drawShortTxnExpiration.
	longSessions := s.Chance(1, 5) && p.Minority.Action == "" && p.Setting("transactional.id.expiration.ms") == ""
	// A careful producer assumes that nobody lowers max.message.bytes or recreates its topic between its attempts.
	mayBeCareful := !p.Recreates() && !slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.MaxMessage != 0 })
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Role != workload.Producer && c.Role != workload.Transactor && c.Role != workload.Worker || c.SlowMs > 0 {
			continue
		}
		if c.Huge+c.EdgeBytes == 0 { // a batch with such a record may wait for its whole timeout
			c.DeliveryMs = 120_000
		}
		if c.TxnID != 0 {
			c.TxnTimeoutMs = 60_000
		} else if c.Numbers() && mayBeCareful { // so may the first batch of Java's producer (KAFKA-14359)
			c.Careful = 1
		}
		if c.Role == workload.Worker {
			c.MaxPollMs = 300_000
		}
		if c.Role == workload.Worker && longSessions {
			c.GroupSessionMs = 45_000
		}
	}
	if longSessions && p.Setting("group.consumer.session.timeout.ms") != "" {
		p.Offer("group.consumer.session.timeout.ms", "45000")
	}
}
