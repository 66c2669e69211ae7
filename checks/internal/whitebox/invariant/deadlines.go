package invariant

import (
	"math"

	"trial/checks/bytes"
	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/timers"
)

// coordinator is the broker that coordinates the ids of a partition of __transaction_state or __consumer_offsets.
type coordinator struct {
	node        int
	incarnation engine.Incarnation
	epoch       int32
	since       clock.Instant // when it had loaded the partition
}

// holder is a coordinator that has the latest state of a transactional id in memory. After an allowed loss,
// the current coordinator may have an earlier state or none.
type holder struct {
	node  int32 // 0: none
	epoch int32
}

// noteCoordinator notes the coordinator of a partition, and reports whether this is its first fact.
func (c *Checker) noteCoordinator(n int, p *partition, epoch int32) (first bool) {
	by := &p.coordinator
	if first = by.node != n || by.incarnation != c.nodes[n].incarnation || by.epoch != epoch; first {
		*by = coordinator{n, c.nodes[n].incarnation, epoch, c.now}
	}
	return first
}

// coordinating reports whether the latest coordinator of a partition still works, and takes itself for the leader.
func (c *Checker) coordinating(p *partition) bool {
	by := &p.coordinator
	return c.nodes[by.node].works(by.incarnation) && c.coordinatedBy(by.node, p.topic.Name, p.key.partition, by.epoch) == p
}

// serves reports whether that coordinator also leads by the committed metadata.
func (c *Checker) serves(p *partition) bool {
	return p.coordinator.since > 0 && p.reg.leaderEpoch == p.coordinator.epoch && c.coordinating(p)
}

// coordinates notes that a coordinator has all states of its partition, and that none is changing.
func (c *Checker) coordinates(n int, p *partition, f *view.TxnCoordinatorState) {
	if c.noteCoordinator(n, p, f.Epoch) {
		c.noteCorruptLoad(n, p, f.Epoch, f.End)
		c.doubtLoaded(n, p, f)
	}
	for i := range f.Txns {
		now := txnOf(&f.Txns[i])
		if t := c.txns.ids[now.ID]; t != nil && sameTxn(&t.TxnState, &now) {
			t.holder = holder{c.id(n), f.Epoch}
		}
	}
}

// scanEvery is the interval at which deadlines are checked that no fact ends.
const scanEvery = 250 * clock.Millisecond

// checkDeadlines checks V12 where no fact shows that a deadline has passed.
func (c *Checker) checkDeadlines() {
	if c.now < c.nextScan {
		return
	}
	c.nextScan = c.now.Add(scanEvery)
	c.checkOpenTxns()
	c.checkApplied()
}

// checkOpenTxns checks V12 for all open transactions: soon after the timeout of a transaction, the
// current coordinator tries to abort it.
func (c *Checker) checkOpenTxns() {
	if !c.txnsComplete() {
		return
	}
	var late *txnID
	for _, t := range c.txns.ids { // unordered: the first id by name is reported
		if t.State == bytes.TxnOngoing && t.TimeoutMs != math.MaxInt32 && c.isLate(t) && (late == nil || t.ID < late.ID) {
			late = t
		}
	}
	if late == nil {
		return
	}
	by := &late.log.coordinator
	c.failAs(subject{node: c.id(by.node), txn: late.ID}, c.r.v12, "n%d, coordinator of %s since %v, has not aborted the transaction of %q that began at %v with a timeout of %d ms (limit: %v after the timeout)",
		c.id(by.node), late.log.name, by.since, late.ID, c.startOf(late), late.TimeoutMs, c.cfg.Timeouts.TransactionCheck+pace.Slack)
	late.touched = c.now
}

func (c *Checker) startOf(t *txnID) clock.Instant {
	return clock.Instant(clock.Ms(t.StartMs - c.cfg.EpochMs)).Add(-c.jumps.Until(c.now))
}

// onTimeoutDeferred extends the deadline if a slow disk delays the write for which the coordinator waits.
func (c *Checker) onTimeoutDeferred(n int, f *view.TxnTimeoutDeferred) {
	if t := c.txns.ids[f.ID]; t != nil && c.nodes[n].Slow(c.now) {
		t.touched = c.now
	}
}

// onTxnEndStarted notes a write that no append shows yet. On a slow disk it can outlast the deadline.
func (c *Checker) onTxnEndStarted(f *view.TxnEndStarted) {
	if t := c.txns.ids[f.ID]; t != nil {
		t.tried = c.now
	}
}

// isLate reports whether the coordinator of an open transaction should have tried to abort it. The
// coordinator skips ids with a write in progress, until its next check. On a slow disk this write may take
// any time.
func (c *Checker) isLate(t *txnID) bool {
	p := t.log
	by := &p.coordinator
	n := &c.nodes[by.node]
	if t.holder != (holder{n.id, by.epoch}) || !c.coordinating(p) {
		return false
	}
	if r := &p.reps[by.node]; r.dismissed > r.begun && p.reg.leaderEpoch != by.epoch {
		return false // a reassignment has removed its replica, which then ends without a fact
	}
	if r := &p.reps[by.node]; r.end != p.trueHW || r.leadsFork() || t.tried > 0 && t.tried >= by.since && n.Slow(t.tried) {
		t.touched = c.now
	}
	c.r.v12.Evaluated++
	from := max(c.startOf(t).Add(clock.Ms(int64(t.TimeoutMs))+c.cfg.ClockSkew), t.touched, by.since, c.jumps.Last())
	return n.Overdue(c.now, timers.TxnTimeout, from, c.cfg.Timeouts.TransactionCheck) // TransactionCoordinator.startup
}
