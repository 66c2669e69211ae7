package membership

import (
	"trial/checks"
	"trial/checks/bytes"
)

// checkConversion checks an upgrade or a downgrade of a group with members. The policy must allow it, and the members keep
// their session timeouts.
func (m *Model) checkConversion(c *coordinator, was, now *Group) {
	if was.Type != bytes.ConsumerGroup || now.Type != bytes.ConsumerGroup || len(now.Members) == 0 {
		return
	}
	m.early.Evaluated++
	direction := "upgrade"
	if now.Classic {
		direction = "downgrade"
	}
	if policy := m.Coordinators.Brokers.MigrationPolicy(c.Node); policy != "" && policy != "bidirectional" && policy != direction {
		m.fail(m.early, c, now, "made an online %s of group %q, but group.consumer.migration.policy is %s", checks.Words(direction), now.id, checks.Words(policy))
	}
	for _, old := range was.Members {
		next := now.Member(old.ID)
		joins := m.arrival.group == now.id && m.arrival.id == old.ID && m.arrival.session.known // with a new timeout
		switch {
		case next == nil && now.Classic && now.Static(old.Instance) == nil:
			now.owesRebalance, now.since = true, m.now
		case next == nil || !next.Classic || !old.session.known || joins:
		case next.session.least > old.session.most || next.session.most < old.session.least:
			m.fail(m.early, c, now, "changed the session timeout of %v from %v to %v in the %s of group %q",
				checks.Member(old.ID), old.session.most, next.session.most, checks.Words(direction), now.id)
		}
	}
}
