package invariant

import (
	"trial/checks"
	"trial/clock"
	"trial/internal/timers"
)

// txnStepLimit is how long one step of a transaction coordinator may take after the faults. A request with markers
// may be lost and time out after 30 s, and its retry may need a new connection.
const txnStepLimit = 45 * clock.Second

// idleScansLimit is in how many scans a coordinator may have an idle log and a committed change that it has not applied.
// After a write has timed out, it waits until all its records are committed.
const idleScansLimit = 8

// checkApplied checks V12, also during faults: a coordinator applies each change that it has committed.
func (c *Checker) checkApplied() {
	var late *txnID
	for _, t := range c.txns.ids { // unordered: the first id by name is reported
		p := t.log
		by := &p.coordinator
		n := &c.nodes[by.node]
		switch {
		case t.holder != (holder{}) || t.by != by.epoch || !c.serves(p, checks.TxnTopic) || !p.lossless() || p.writableSince < 0 || n.applied <= p.reg.offset || n.writesSlowly(c.now):
			t.idleScans = 0
		case p.reps[by.node].end == p.trueHW:
			c.r.v12.Evaluated++
			if t.idleScans++; c.late.Deadline(n.id, timers.CoordinatorRetry, c.now, 0) > c.now {
				t.idleScans = 0
			}
			if t.idleScans > idleScansLimit && (late == nil || t.ID < late.ID) {
				late = t
			}
		}
	}
	if late != nil {
		id := c.id(late.log.coordinator.node)
		c.subject = subject{node: id, txn: late.ID}
		c.r.v12.Fail(-1, c.now, nil, "n%d, coordinator of %s, has not applied the state of %q (%s) that it committed at %v", id, late.log.name, late.ID, showTxn(&late.TxnState), late.touched)
		c.subject, late.idleScans = subject{}, 0
	}
}

// checkTxnProgress checks V12: no transactional id stays in a state that only its coordinator can end.
func (c *Checker) checkTxnProgress() {
	if !c.txns.disabled {
		c.checkApplied()
	}
	t, step, since := c.oldestTxnStep()
	if t == nil {
		return
	}
	c.r.v12.Evaluated++
	if limit := txnStepLimit + c.deadlines.shrinkISR; c.now > since.Add(limit) {
		id := c.id(t.log.coordinator.node)
		c.subject = subject{node: id, txn: t.ID}
		c.r.v12.Fail(-1, c.now, nil, "n%d, coordinator of %s, has not %s of %q (%s), although nothing has prevented that since %v (limit: %v)",
			id, t.log.name, step, t.ID, showTxn(&t.TxnState), since, limit)
		c.subject, t.touched = subject{}, c.now
	}
}

// Waits reports whether a step of a coordinator or a request takes unusually long. The run must continue until it has ended
// or its deadline has passed.
func (c *Checker) Waits() bool {
	t, _, since := c.oldestTxnStep()
	return !c.muted && (c.requestWaits() || t != nil && (c.now > since.Add(deadlineSlack) || t.touched < c.healed))
}

// oldestTxnStep returns the transactional id whose coordinator has had a step to do for the longest time; nil if there is none.
func (c *Checker) oldestTxnStep() (oldest *txnID, step string, since clock.Instant) {
	if c.healed == 0 || c.txns.disabled {
		return nil, "", 0
	}
	for _, t := range c.txns.ids { // unordered: the least by time and name
		if s, from := c.txnStep(t); s != "" && (oldest == nil || from < since || from == since && t.ID < oldest.ID) {
			oldest, step, since = t, s, from
		}
	}
	return oldest, step, since
}

// txnStep returns what the coordinator of a transactional id must do next without any request, and since when it can; "" if
// there is nothing.
func (c *Checker) txnStep(t *txnID) (step string, since clock.Instant) {
	p := t.log
	by := &p.coordinator
	if t.holder != (holder{}) && !t.prepared() || !c.serves(p, checks.TxnTopic) || p.writableSince < 0 || !p.lossless() {
		return "", 0
	}
	since = max(c.healed, t.touched, by.since, c.nodes[by.node].since, p.writableSince, p.changedAt)
	if t.holder == (holder{}) && t.by == by.epoch {
		return "applied the committed state", since
	}
	if !t.prepared() || p.reps[by.node].end != p.trueHW {
		return "", 0
	}
	for _, at := range t.Partitions {
		q := c.named(at)
		if q == nil || !q.lossless() || q.writableSince < 0 || q.reg.leader < 0 {
			return "", 0
		}
		if m := q.txns.marked[t.ProducerID]; m.order <= t.decided || m.coordinator != by.epoch {
			return "", 0 // V6 checks that markers are written
		}
		since = max(since, q.writableSince, q.changedAt)
	}
	return "completed the transaction", since
}

// serves reports whether the latest coordinator of a partition still runs and leads it.
func (c *Checker) serves(p *partition, topic string) bool {
	by := &p.coordinator
	n := &c.nodes[by.node]
	return by.since > 0 && n.up && !n.halted() && n.incarnation == by.incarnation && p.reg.leaderEpoch == by.epoch && c.coordinatedBy(by.node, topic, p.key.partition, by.epoch) == p
}
