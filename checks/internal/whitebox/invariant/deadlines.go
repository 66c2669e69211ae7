package invariant

import (
	"math"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/timers"
)

// deadlines is the table of V12: how long after a timeout the engine may take to act on it. Each limit is
// the interval at which Kafka checks the timeout.
type deadlines struct {
	abortTxn      clock.Duration // TransactionCoordinator.startup: transaction.abort.timed.out.transaction.cleanup.interval.ms
	fenceBroker   clock.Duration // QuorumController, maybeFenceStaleBroker: broker.session.timeout.ms and an eighth of it
	unfenceBroker clock.Duration // ReplicationControlManager.processBrokerHeartbeat: the heartbeat itself
	shrinkISR     clock.Duration // ReplicaManager.startup, isr-expiration: one and a half times replica.lag.time.max.ms
}

// deadlineSlack is what simulated processing and several events in a row may add to a deadline.
const deadlineSlack = clock.Second

func newDeadlines(t checks.Timeouts) deadlines {
	t = t.WithDefaults()
	return deadlines{
		abortTxn:      t.TransactionCheck + deadlineSlack,
		fenceBroker:   t.BrokerSession + t.BrokerSession/8 + deadlineSlack,
		unfenceBroker: deadlineSlack,
		shrinkISR:     shrinkLimit(t.ReplicaLag),
	}
}

// activity is what a fault lets a node do. A deadline begins again when a node continues.
type activity struct {
	since  clock.Instant // when it started or continued
	paused bool
	ending bool // it shuts down, or has lost a volume with its coordinators; only a restart ends this

	slowDisks int           // faults that slow down its disks, or everything it sends
	slowUntil clock.Instant // when the last of them ended
}

// halted reports whether the node need not meet deadlines now.
func (a *activity) halted() bool { return a.paused || a.ending }

// slowOperation is the longest time that an operation may need after the disk is as fast as before.
const slowOperation = 2 * clock.Second

// writesSlowly reports whether a fault may have slowed down a write that the node began at an instant.
func (a *activity) writesSlowly(at clock.Instant) bool {
	return a.slowDisks > 0 || a.slowUntil > 0 && at < a.slowUntil.Add(slowOperation)
}

func (a *activity) onFault(e *checks.FaultEvent) {
	switch e.Kind {
	case checks.Pause:
		a.paused = true
	case checks.Stop:
		a.ending = true
	case checks.Resume:
		a.since, a.paused = e.At, false
	case checks.Restart:
		a.since, a.paused, a.ending = e.At, false, false
	case checks.Slow:
		if e.Peer == 0 && e.Timer == 0 {
			a.slowDisks++
		}
	case checks.Recovered:
		if e.Peer == 0 && e.Timer == 0 && a.slowDisks > 0 {
			a.slowDisks, a.slowUntil = a.slowDisks-1, e.At
		}
	case checks.HealAll:
		if a.slowDisks > 0 {
			a.slowDisks, a.slowUntil = 0, e.At
		}
	}
}

// coordinator is the broker that coordinates the ids of a partition of __transaction_state.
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

// coordinates notes that a coordinator has all states of its partition, and that none is changing.
func (c *Checker) coordinates(n int, p *partition, f *view.TxnCoordinatorState) {
	if now := (coordinator{n, c.nodes[n].incarnation, f.Epoch, p.coordinator.since}); now != p.coordinator {
		now.since = c.now
		p.coordinator = now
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
	c.checkGroupDeadlines()
	c.checkSlowFollowers()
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
	was := c.subject
	c.subject = subject{node: c.id(by.node), txn: late.ID}
	c.r.v12.Fail(-1, c.now, nil, "n%d, coordinator of %s since %v, has not aborted the transaction of %q that began at %v with a timeout of %d ms (limit: %v after the timeout)",
		c.id(by.node), late.log.name, by.since, late.ID, c.startOf(late), late.TimeoutMs, c.deadlines.abortTxn)
	c.subject, late.touched = was, c.now
}

func (c *Checker) startOf(t *txnID) clock.Instant {
	return clock.Instant(clock.Ms(t.StartMs - c.cfg.EpochMs)).Add(-c.jumps.Until(c.now))
}

// onTimeoutDeferred extends the deadline if a slow disk delays the write for which the coordinator waits.
func (c *Checker) onTimeoutDeferred(n int, f *view.TxnTimeoutDeferred) {
	if t := c.txns.ids[f.ID]; t != nil && c.nodes[n].writesSlowly(c.now) {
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
	if t.holder != (holder{n.id, by.epoch}) || n.halted() || !n.up || n.incarnation != by.incarnation || c.coordinatedBy(by.node, checks.TxnTopic, p.key.partition, by.epoch) != p {
		return false
	}
	if r := &p.reps[by.node]; r.dismissed > r.begun && p.reg.leaderEpoch != by.epoch {
		return false // a reassignment has removed its replica, which then ends without a fact
	}
	if p.reps[by.node].end != p.trueHW || t.tried > 0 && t.tried >= by.since && n.writesSlowly(t.tried) {
		t.touched = c.now
	}
	c.r.v12.Evaluated++
	from := max(c.startOf(t).Add(clock.Ms(int64(t.TimeoutMs))+c.cfg.ClockSkew), t.touched, by.since, n.since, c.jumps.Last())
	return c.now > c.late.Deadline(n.id, timers.TxnTimeout, from.Add(c.deadlines.abortTxn), deadlineSlack)
}
