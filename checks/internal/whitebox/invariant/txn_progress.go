package invariant

import "trial/engine/timers"

// idleScansLimit is in how many scans a coordinator may have an idle log and a committed change that it has not applied.
// After a write has timed out, it waits until all its records are committed.
const idleScansLimit = 8

// checkApplied checks V12, also during faults: a coordinator applies each change that it has committed.
func (c *Checker) checkApplied() {
	if !c.txnsComplete() {
		return
	}
	var late *txnID
	for _, t := range c.txns.ids { // unordered: the first id by name is reported
		p := t.log
		by := &p.coordinator
		n := &c.nodes[by.node]
		switch {
		case t.holder != (holder{}) || t.by != by.epoch || !c.serves(p) || !p.isComplete() || len(p.reg.isr) < p.needed() || n.applied <= p.reg.offset || n.Slow(c.now):
			t.idleScans = 0
		case p.reps[by.node].end == p.trueHW:
			c.r.v12.Evaluated++
			if t.idleScans++; n.Deadline(timers.CoordinatorRetry, c.now, 0) > c.now {
				t.idleScans = 0
			}
			if t.idleScans > idleScansLimit && c.doubted("V12", t.ID, -1) != nil {
				t.idleScans = 0
			}
			if t.idleScans > idleScansLimit && (late == nil || t.ID < late.ID) {
				late = t
			}
		}
	}
	if late != nil {
		id := c.id(late.log.coordinator.node)
		c.failAs(subject{node: id, txn: late.ID}, c.r.v12, "n%d, coordinator of %s, has not applied the state of %q (%s) that it committed at %v", id, late.log.name, late.ID, showTxn(&late.TxnState), late.touched)
		late.idleScans = 0
	}
}
