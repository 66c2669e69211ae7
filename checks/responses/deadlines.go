package responses

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/view"
)

// noteDeadlines keeps for each group the longest rebalance timeout that a member has requested, and the latest LeaveGroup.
func (c *Checker) noteDeadlines(req kmsg.Request, now clock.Instant) {
	switch r := req.(type) {
	case *kmsg.LeaveGroupRequest:
		c.lastLeave[r.Group] = now
	case *kmsg.JoinGroupRequest:
		ms := r.RebalanceTimeoutMillis
		if r.Version == 0 || ms < 0 {
			ms = r.SessionTimeoutMillis
		}
		c.rebalanceMs[r.Group] = max(c.rebalanceMs[r.Group], int64(ms))
	case *kmsg.ConsumerGroupHeartbeatRequest:
		c.rebalanceMs[r.Group] = max(c.rebalanceMs[r.Group], int64(r.RebalanceTimeoutMillis))
	}
}

// waitLimit returns how long a request may wait, and what limits it. The text is empty if no limit is known.
func (c *Checker) waitLimit(node int32, f *view.RequestWaited) (ms int64, what string) {
	const commitTimeout = "offsets.commit.timeout.ms"
	setting := func(name string) int64 {
		if v, ok := c.Static(node)[name]; ok {
			return configs.Whole(v)
		}
		return configs.Whole(configs.Broker(name).Default)
	}
	switch key := kmsg.Key(f.Key); {
	case f.LimitMs >= 0:
		return f.LimitMs, "the limit in the request"
	case key == kmsg.OffsetCommit, key == kmsg.OffsetDelete, key == kmsg.LeaveGroup, key == kmsg.Heartbeat,
		key == kmsg.ConsumerGroupHeartbeat, key == kmsg.ShareGroupHeartbeat, key == kmsg.StreamsGroupHeartbeat:
		return setting(commitTimeout), commitTimeout
	case c.cfg.Prepared: // members may have timeouts from before the run
	case key == kmsg.JoinGroup:
		return max(c.rebalanceMs[f.Group]+setting("group.initial.rebalance.delay.ms"), setting(commitTimeout)), "the rebalance timeout of the group"
	case key == kmsg.SyncGroup:
		return c.rebalanceMs[f.Group] + setting(commitTimeout), "the rebalance timeout of the group and " + commitTimeout
	}
	return 0, ""
}

// checkWait checks V16: a request that waits is answered by its deadline.
func (c *Checker) checkWait(now clock.Instant, node int32, f *view.RequestWaited) {
	ms, what := c.waitLimit(node, f)
	if what == "" {
		return
	}
	n, limit := c.pace.Of(node), clock.Ms(ms)+pace.Slack
	if f.ReadsDisk && n.Slow(now.Add(-limit)) {
		return // the read may wait for an operation that began during the fault
	}
	if kmsg.Key(f.Key) == kmsg.SyncGroup && c.lastLeave[f.Group] > now.Add(-clock.Ms(f.WaitedMs+1)) {
		return // Kafka does not answer the SyncGroup of a member that has left
	}
	c.v16.Evaluated++
	if min(clock.Ms(f.WaitedMs), n.UsualFor(now)) > limit {
		c.v16.Fail(-1, now, &checks.Subject{Node: node}, "n%d left a %s request of %q without a response for %d ms, but may wait only %d ms (%s)",
			node, checks.Words(kmsg.NameForKey(f.Key)), f.Client, f.WaitedMs, ms, checks.Words(what))
	}
}
