package invariant

import (
	"cmp"
	"slices"
	"strconv"

	"trial/checks"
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

// replicationWaits returns how much longer a request may take because followers wait for replica.fetch.min.bytes. A small write
// then needs up to three fetches. A request has up to three writes in sequence (KIP-1191), or waits behind
// those of others on a connection between brokers.
func (n *node) replicationWaits() clock.Duration {
	const writes, fetches = 3, 3
	least, _ := strconv.ParseInt(n.static["replica.fetch.min.bytes"], 10, 64) // 0 if it is not set
	if least <= 1 {
		return 0
	}
	wait, _ := strconv.ParseInt(cmp.Or(n.static["replica.fetch.wait.max.ms"], "500"), 10, 64) // the broker has validated it
	return writes * fetches * clock.Ms(wait)
}

// topicWait returns how long trial.await.topic.changes may delay a response. A broker waits for all of this time if the topic
// is deleted before the broker has seen the change.
func (n *node) topicWait(api string) clock.Duration {
	if n.static["trial.await.topic.changes"] != "true" || api != "CreateTopics" && api != "CreatePartitions" {
		return 0
	}
	return 5 * clock.Second
}

// onRequestWaits checks V13: in a settled cluster a broker completes each request. The client may have sent it again long ago.
func (c *Checker) onRequestWaits(n int, f *view.RequestWaits) {
	node, since := &c.nodes[n], clock.Instant(f.Since)
	if node.waiting = 0; f.API == "" || node.unanswered == since {
		return
	}
	if node.waiting = node.incarnation; c.settled == 0 || node.Halted() {
		return
	}
	if c.now > max(since, c.settled).Add(responseLimit+c.cfg.Timeouts.Retries+node.replicationWaits()+node.topicWait(f.API)) {
		node.unanswered, node.waiting = since, 0
		c.r.v13.Fail(-1, c.now, &checks.Subject{Node: node.id}, "n%d has not completed the %s request that arrived at %v, although the cluster has been settled since %v",
			node.id, checks.Words(f.API), since, c.settled)
	}
}

// Waits reports whether V13 is undecided for a request. The run must continue until it is decided.
func (c *Checker) Waits() bool {
	return !c.muted && slices.ContainsFunc(c.nodes, func(n node) bool { return n.up && n.waiting != 0 && n.waiting == n.incarnation })
}
