package scenario

import (
	"fmt"
	"slices"
	"strings"

	"trial/client"
	"trial/client/workload"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// drawRedeployments gives members of groups and transactional producers a second set of settings. Each restart switches between
// the two, so the faults cause rolling upgrades and rollbacks that stop halfway.
func drawRedeployments(p *plan.Plan, s *engine.Stream) {
	next := slices.Clone(p.Clients)
	for _, group := range groupsOf(p) {
		var members []*plan.Client
		for i := range next {
			if c := &next[i]; c.Role == workload.Worker && c.Group == group {
				members = append(members, c)
			}
		}
		if allowsBothProtocols(p) && mayMigrate(p, members) && s.Chance(3, 4) {
			switchProtocols(p, s, members)
		} else {
			switchAssignorLists(members)
		}
	}
	for i := range next {
		if c := &next[i]; c.Role == workload.Worker || c.Role == workload.Transactor {
			varyDeployment(c, s)
			fitTimeouts(p, c)
			if sharesTxnID(p, c) { // both need the same transaction version, see drawOldTransactions
				c.Release = p.Clients[i].Release
			}
			forceRebalance(p, &p.Clients[i], c)
			p.Clients[i].Then = changedSettings(&p.Clients[i], c)
		}
	}
}

func sharesTxnID(p *plan.Plan, c *plan.Client) bool {
	return c.TxnID != 0 && xslices.Count(p.Clients, func(o plan.Client) bool { return o.TxnID == c.TxnID }) > 1
}

// forceRebalance makes a static member subscribe with a pattern while it has the consumer protocol, so that each change of its
// protocol changes its subscription. Otherwise the coordinator converts the group without a rebalance. If one was in progress,
// partitions then stay without an owner, and after a downgrade no group leader watches for new partitions.
func forceRebalance(p *plan.Plan, from, to *plan.Client) {
	switch {
	case from.Protocol == to.Protocol || from.Static == 0 || to.Static == 0:
	case p.Recreates(): // see drawPatterns
		to.Static = 0
	case from.Protocol == client.ConsumerProtocol:
		from.Pattern, from.ResubscribeMs = 1, 0
	default:
		to.Pattern = 1
	}
}

// mayMigrate reports whether the members of a group can change their protocol safely.
func mayMigrate(p *plan.Plan, members []*plan.Client) bool {
	// Long names were chosen for the protocols that the group has, see roomForNames.
	if len(p.Names) > 0 && !slices.ContainsFunc(members, func(c *plan.Client) bool { return c.Protocol == client.ConsumerProtocol }) {
		return false
	}
	return !slices.ContainsFunc(members, func(c *plan.Client) bool { return c.KeepMs > 0 || needsStableProtocol(c) })
}

// switchProtocols gives most members the other group protocol, and some of them the other assignor of the brokers.
func switchProtocols(p *plan.Plan, s *engine.Stream, members []*plan.Client) {
	if p.Setting(consumerSession) == "" {
		setConsumerTimeouts(p, s, slices.Max(xslices.Map(members, func(c *plan.Client) int { return c.GroupSessionMs })))
	}
	for _, c := range members {
		switch {
		case s.Chance(1, 5):
		case c.Protocol == client.ConsumerProtocol:
			c.Protocol, c.Pattern = client.ClassicProtocol, 0
		default:
			c.Protocol, c.Old, c.Release = client.ConsumerProtocol, 0, 0
		}
		if c.Protocol == client.ConsumerProtocol && s.Chance(1, 3) {
			c.Assignor = int([...]client.Assignor{client.Range, client.RoundRobin, client.DefaultAssignor}[s.Pick(3)])
		}
	}
}

// switchAssignorLists adds cooperative-sticky to the list of members with the range assignor, as the first step of KIP-429 does.
// The second step isn't safe in Kafka: a coordinator stores only the chosen assignor, so after a failover it rejects members
// that have dropped range.
func switchAssignorLists(members []*plan.Client) {
	for _, c := range members {
		if c.Assignor == int(client.Range) {
			c.Assignor = int(client.DefaultAssignor)
		}
	}
}

// varyDeployment changes the settings that a client need not share with others. A session only gets shorter, because
// the expiration of connections and transactional ids depends on the longest one.
func varyDeployment(c *plan.Client, s *engine.Stream) {
	if s.Chance(1, 2) {
		c.Release = 0
	}
	if c.Transacts() && c.TxnTimeoutMs < 30_000 && s.Chance(1, 2) {
		c.TxnTimeoutMs += int(s.N(int64(c.TxnTimeoutMs) + 1))
	}
	if c.Role != workload.Worker {
		return
	}
	if s.Chance(1, 2) {
		c.GroupSessionMs -= int(s.N(int64(c.GroupSessionMs)/4 + 1))
		c.MaxPollMs += int(s.N(int64(c.MaxPollMs)/2 + 1))
	}
	if c.Old == 0 && c.Release == 0 && s.Chance(1, 5) {
		c.Static = 1 - c.Static
	}
	if c.Static != 0 && c.Protocol == client.ClassicProtocol { // see drawResubscriptions
		c.ResubscribeMs = 0
	}
}

// changedSettings returns the value of Then that turns one client into the other.
func changedSettings(from, to *plan.Client) string {
	var words []string
	if to.Protocol != from.Protocol {
		words = append(words, "protocol="+to.Protocol.String())
	}
	before := from.Fields()
	for i, f := range to.Fields() {
		if *f.Value != *before[i].Value {
			words = append(words, fmt.Sprintf("%s=%d", f.Name, *f.Value))
		}
	}
	return strings.Join(words, " ")
}
