package txn

import (
	"fmt"
	"slices"

	"trial/engine/kafka/view"
)

// Inconsistency describes an invariant that the coordinator breaks between two events, or returns "".
func (c *Coordinator) Inconsistency(view.Exceptions) string {
	switch {
	case !c.ready || c.unloaded:
		return ""
	case len(c.all) != len(c.txns):
		return "the transactional ids differ from their index"
	case len(c.retries) > 0 && !c.retryTimer.Armed():
		return "retries of transactions have no timer"
	case slices.ContainsFunc(c.markerQueues, func(q *markerQueue) bool { return len(q.queued) > 0 && !q.inFlight }):
		return "markers wait, and none is being sent"
	}
	idle := len(c.retries) == 0 && !slices.ContainsFunc(c.markerQueues, func(q *markerQueue) bool { return q.inFlight })
	for i, t := range c.all {
		why := ""
		switch {
		case t.index != i || c.txns[t.name] != t:
			why = "it differs from its index"
		case !t.pendingWrite && (t.producer != t.committed.producer || t.state != t.committed.state || !slices.Equal(t.partitions, t.committed.partitions)):
			why = "it differs from its committed state, and is not being written"
		case t.open() && !t.pendingWrite && (t.startMs < 0 || !c.abortTimer.Armed()):
			why = "its transaction cannot time out"
		case !t.pendingWrite && !t.open() && !t.prepared() && !t.misplaced && !c.removeTimer.Armed():
			why = "it cannot expire"
		case len(t.unmarked) > 0 && t.state != prepareCommit && t.state != prepareAbort:
			why = "markers are awaited without a decision"
		case t.prepared() && !t.pendingWrite && !t.superseded && idle:
			why = "its transaction is decided, and nothing completes it"
		default:
			continue
		}
		return fmt.Sprintf("transactional id %q: %s", t.name, why)
	}
	return ""
}
