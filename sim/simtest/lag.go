package simtest

import (
	"cmp"
	"errors"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/cluster/scripted"
)

// CommittedOffset returns the offset that a group has committed in a partition, or -1 if there is none. Offsets in an
// open transaction don't count. It asks the group's coordinator, as kafka-consumer-groups.sh does, so virtual time
// passes. The test fails if there is no answer within Config.Limit.
func (c *Cluster) CommittedOffset(group, topic string, partition int) int64 {
	if partition < 0 || partition >= c.Partitions(topic) {
		c.misuse("CommittedOffset: there is no partition %s-%d", topic, partition)
	}
	return c.query(func(a *scripted.Admin) *scripted.Asked {
		return scripted.CommittedOffset(a, group, topic, int32(partition))
	})
}

// Lag returns how far a group is behind in a topic: the high watermark minus the [Cluster.CommittedOffset], summed over
// the partitions. A partition without a committed offset counts from its log start offset. As in Kafka, transaction
// markers and compacted records count too. Virtual time passes, as in CommittedOffset.
func (c *Cluster) Lag(group, topic string) (lag int64) {
	partitions := c.Partitions(topic)
	if partitions == 0 {
		c.misuse("Lag: there is no topic %s", topic)
	}
	for p := range partitions {
		offset := func(which int64) int64 {
			return c.query(func(a *scripted.Admin) *scripted.Asked { return scripted.LogOffset(a, topic, int32(p), which) })
		}
		from := c.CommittedOffset(group, topic, p)
		if from < 0 {
			from = offset(scripted.FromStart)
		}
		lag += max(offset(scripted.FromEnd)-from, 0)
	}
	return lag
}

// query repeats a request of the admin client until it returns an offset.
func (c *Cluster) query(what func(*scripted.Admin) *scripted.Asked) int64 {
	const backoff = 100 * time.Millisecond
	for end := c.Now() + c.cfg.Limit; ; c.judge(c.runFor(backoff)) {
		asked := c.start(what)
		op := &Operation{c, asked}
		if c.until("", max(end-c.Now(), 0), op.Done) != nil {
			c.judge(c.ended())
		}
		if op.OK() {
			return asked.Offset
		}
		if c.Now()+backoff >= end {
			c.fatal(c.where(), "timed out after %v of virtual time, waiting for the %s (%v)", c.cfg.Limit, asked.What, cmp.Or(op.Err(), errNoResponse))
		}
	}
}

var errNoResponse = errors.New("no response")

// Rebalances returns how many rebalances of a consumer group have completed so far, including the one that formed it. It
// counts the generations that members have received, or with group.protocol=consumer the epochs in which a member got
// an assignment. It misses rebalances after a group has expired whose last member had crashed. In Live it can count only
// for real clients.
func (c *Cluster) Rebalances(group string) int {
	defer c.own()()
	if c.cfg.Live && c.stage.HasMembers(group) {
		c.misuse("Rebalances: in Live it counts only for real clients, and group %s has a GroupConsumer; use simtest.Run", group)
	}
	return xslices.Count(c.saw.Tap.Churn(), func(x wiretap.Churn) bool { return !x.Fencing && x.Group == group })
}
