package txn

import (
	"fmt"
	"math"
	"slices"

	"trial/engine/kafka/view"
)

// Owed lists the work of the coordinator. Each transactional id has a next step until it has expired.
func (c *Coordinator) Owed(o *view.Owed) {
	o.If(!c.ready, "begin to serve transactions", 0)
	o.If(len(c.pendingRequests) > 0, "respond to a transactional producer", c.end)
	o.If(len(c.retries) > 0, "retry a step of a transaction", c.end)
	o.If(slices.ContainsFunc(c.markerQueues, func(q *markerQueue) bool { return q.inFlight || len(q.queued) > 0 }), "send transaction markers", c.end)
	now, s := c.env.WallMs(), c.env.Settings()
	for _, t := range c.all {
		w := view.Work{Of: t.name, Step: t.updatedMs}
		switch {
		case t.misplaced:
			w.What = "move the misplaced transactional id"
		case t.pendingWrite:
			w.What = "apply the last change of the transactional id"
		case t.prepared():
			// After a loss the decision may be an old one. Partitions reject its markers, and Kafka gives up, too.
			w.What, w.NeedsWholeLog, w.MarkerRejected = "complete the transaction of", len(t.unmarked) > 0, t.superseded
		case t.state != ongoing:
			w.What, w.WaitMs = "remove the expired transactional id", view.ExpiresIn(now-t.updatedMs, s.ExpirationMs, s.RemoveEvery.Ms())
		case t.timeoutMs == math.MaxInt32:
			continue // two-phase commit
		default:
			w.What, w.WaitMs = "abort the transaction of", view.ExpiresIn(now-t.startMs, int64(t.timeoutMs), s.AbortEvery.Ms())
		}
		o.Add(w)
	}
}

// Kept describes each transactional id.
func (c *Coordinator) Kept() (lines []string) {
	for _, t := range c.all {
		lines = append(lines, fmt.Sprintf("transactional id %q with producer id %d, epoch %d, timeout %d ms, state %v since %d and partitions %v",
			t.name, t.id, t.epoch, t.timeoutMs, t.state, t.updatedMs, t.partitions))
	}
	return lines
}
