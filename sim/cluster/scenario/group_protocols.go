package scenario

import (
	"slices"
	"strconv"

	"trial/client"
	"trial/client/workload"
	"trial/engine"
	"trial/sim/cluster/plan"
)

// drawProtocols makes some groups use the protocol of KIP-848. Other groups have members of both
// protocols, as during a migration. Members that set a retention time for their offsets keep the
// classic protocol, because only old clients do that.
func drawProtocols(p *plan.Plan, s *engine.Stream) {
	session := 0
	for _, g := range groupsOf(p) {
		share := s.Pick(4) // of members with the new protocol: none, none, all, half
		for i := range p.Clients {
			c := &p.Clients[i]
			if c.Role != workload.Worker || c.Group != g || c.KeepMs > 0 || share < 2 || share == 3 && s.Chance(1, 2) {
				continue
			}
			c.Protocol, session = client.ConsumerProtocol, max(session, c.GroupSessionMs)
		}
	}
	if session > 0 {
		setConsumerTimeouts(p, s, session)
	}
}

const consumerSession = "group.consumer.session.timeout.ms"

// setConsumerTimeouts sets the broker configs that replace the timeouts of members with the consumer protocol.
func setConsumerTimeouts(p *plan.Plan, s *engine.Stream, session int) {
	beat := strconv.Itoa(session / int(s.Between(3, 8)))
	p.Offer("group.consumer.min.session.timeout.ms", "500")
	p.Offer(consumerSession, strconv.Itoa(session))
	p.Offer("group.consumer.min.heartbeat.interval.ms", beat)
	p.Offer("group.consumer.heartbeat.interval.ms", beat)
	p.Offer("group.consumer.assignment.interval.ms", strconv.FormatInt(s.Between(0, 1000), 10))
}

// migratesUnsafely reports whether a client is a cooperative classic member that needs exactly-once in a group with both
// protocols. A downgrade of the group stores the target assignment, and an upgrade takes that for what members own. So
// after both, this member can commit offsets of a partition that has another owner. Kafka has this weakness, too.
func migratesUnsafely(p *plan.Plan, c *plan.Client) bool {
	return c.Protocol == client.ClassicProtocol && needsStableProtocol(c) &&
		slices.ContainsFunc(p.Clients, func(o plan.Client) bool { return o.Group == c.Group && o.Protocol == client.ConsumerProtocol })
}

// needsStableProtocol reports whether a member is a cooperative exactly-once consumer. Such a member can process a record twice
// if its group changes protocol (see migratesUnsafely).
func needsStableProtocol(c *plan.Client) bool {
	return c.Assignor == int(client.CooperativeSticky) && c.Promise == workload.ExactlyOnce
}

// migrateEagerly gives these members an assignor with which they revoke all partitions before they join.
func migrateEagerly(p *plan.Plan) {
	for i := range p.Clients {
		if c := &p.Clients[i]; migratesUnsafely(p, c) {
			c.Assignor = int(client.RoundRobin)
		}
	}
}
