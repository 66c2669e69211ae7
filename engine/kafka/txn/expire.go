package txn

import (
	"math"

	"trial/engine"
	"trial/engine/kafka/view"
)

// open reports whether the transaction is in the state Ongoing.
func (t *txn) open() bool { return t.state == ongoing }

// startAbortTimer starts the timer that checks open transactions. The timer remains set as long as there
// are any.
func (c *Coordinator) startAbortTimer() {
	if !c.abortTimer.Armed() {
		c.env.SetTimer(&c.abortTimer, c.env.Now().Add(c.env.Settings().AbortEvery))
	}
}

// startRemoveTimer starts the timer that checks for expired transactional ids.
func (c *Coordinator) startRemoveTimer() {
	if !c.removeTimer.Armed() {
		c.env.SetTimer(&c.removeTimer, c.env.Now().Add(c.env.Settings().RemoveEvery))
	}
}

// abortTimedOut aborts transactions that are open for longer than their timeout
// (TransactionCoordinator.abortTimedOutTransactions).
func (c *Coordinator) abortTimedOut() {
	now := c.env.WallMs()
	for _, t := range c.all {
		if !t.open() || t.misplaced {
			continue
		}
		c.startAbortTimer()
		// The largest timeout means no timeout: the producer takes part in a two-phase commit
		// (KIP-939).
		if t.timeoutMs == math.MaxInt32 || t.startMs+int64(t.timeoutMs) >= now {
			continue
		}
		if t.pendingWrite {
			if c.env.Observed() {
				c.env.Emit(view.TxnTimeoutDeferred{ID: t.name})
			}
			continue
		}
		if c.env.Observed() {
			c.env.Emit(view.TxnTimedOut{ID: t.name, StartMs: t.startMs, TimeoutMs: t.timeoutMs, NowMs: now})
		}
		c.env.Probe("txn.timeout")
		c.fence(t, -1, func(r result) {
			c.env.Logf(engine.Info, "transaction %q exceeded its timeout of %d ms; result of the abort: error code %d", t.name, t.timeoutMs, r.code)
		})
	}
}

// maxTombstoneBytes limits the size of one batch of tombstones.
const maxTombstoneBytes = 16384

// removeExpired removes expired transactional ids (TransactionStateManager.removeExpiredTransactionalIds).
func (c *Coordinator) removeExpired() {
	if len(c.all) == 0 {
		return
	}
	c.startRemoveTimer()
	latest := c.env.WallMs() - c.env.Settings().ExpirationMs
	var batch []change
	size := 0
	for _, t := range c.all {
		if t.transitionInProgress() || t.open() || t.misplaced || t.updatedMs > latest {
			continue
		}
		if size += len(t.name) + 16; size > maxTombstoneBytes && len(batch) > 0 {
			if !c.writeTombstones(batch) {
				return
			}
			batch, size = nil, len(t.name)+16
		}
		batch = append(batch, change{name: t.name, metadata: metadata{state: dead}})
	}
	if len(batch) > 0 {
		c.writeTombstones(batch)
	}
}

func (c *Coordinator) writeTombstones(batch []change) bool {
	c.env.Probe("txn.id.expired")
	return c.write(func(int16) {}, batch...) // after a failed write the next check finds the ids again
}
