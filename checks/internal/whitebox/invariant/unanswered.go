package invariant

import (
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
)

// OnSettled tells the checker whether all rules of package liveness hold at an instant after the faults.
func (c *Checker) OnSettled(at clock.Instant, settled bool) {
	if !settled {
		c.settled = 0
		return
	}
	c.r.v13.Evaluated++ // brokers report only the requests that wait
	if c.settled == 0 {
		c.settled = at
	}
}

// responseLimit is the time in which a settled cluster completes a request.
const responseLimit = 2 * clock.Second

// onRequestWaits checks V13: in a settled cluster a broker completes each request. The client may have sent it again long ago.
func (c *Checker) onRequestWaits(n int, f *view.RequestWaits) {
	node, since := &c.nodes[n], clock.Instant(f.Since)
	if node.waiting = 0; f.API == "" || node.unanswered == since {
		return
	}
	if node.waiting = node.incarnation; c.settled == 0 || node.halted() {
		return
	}
	if c.now > max(since, c.settled).Add(responseLimit) {
		node.unanswered, node.waiting = since, 0
		c.r.v13.Fail(-1, c.now, []string{nodeName(node.id)}, "n%d has not completed the %s request that arrived at %v, although the cluster has been settled since %v",
			node.id, f.API, since, c.settled)
	}
}

// Waits reports whether V13 is undecided for a request. The run must continue until it is decided.
func (c *Checker) Waits() bool {
	return !c.muted && slices.ContainsFunc(c.nodes, func(n node) bool { return n.up && n.waiting != 0 && n.waiting == n.incarnation })
}
