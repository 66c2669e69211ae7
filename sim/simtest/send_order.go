package simtest

import (
	"trial/checks/history"
	"trial/client"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/sendorder"
	"trial/sim/simtest/internal/testrun"
)

// InSendOrder fails the test if a topic has two records with the same producer, key and partition in another order than
// they were sent. That happens when a producer without idempotence has several requests in flight, and retries one.
// Call it after Calm: it waits for the results of the records sent so far, and reads the topic with
// isolation.level=read_committed.
//
//   - A record counts if it is in the log, even if its send failed. Aborted and lost records are ignored.
//   - A retry may repeat records in order. 1 2 1 2 passes, but 1 2 1 fails, because an old value replaces a newer one.
//   - A record that compaction has removed counts at the offset at which it was acknowledged.
//   - After a restart a producer is a new one, because Kafka doesn't order its records after its predecessor's.
//
// It needs [Run], because Trial can't see in which order a real client gets its records.
func (c *Cluster) InSendOrder(topic string) {
	c.call("InSendOrder of %s", topic)
	c.outsideServices("InSendOrder")
	if c.cfg.Live {
		c.misuse("InSendOrder needs simtest.Run: Trial can't see in which order a real client gets its records")
	} else if c.Partitions(topic) == 0 {
		c.misuse("InSendOrder: there is no topic %s", topic)
	}
	sent, log := c.awaitKeyedSends(topic), c.readLog(topic)
	swap, checked := sendorder.Check(xslices.Map(sent, func(s *Sent) sendorder.Send {
		_, acked := s.by.ackedAt(s)
		return sendorder.Send{Sent: s.s, Told: simulated(s), SentAt: s.at, Acked: acked}
	}), log, c.saw.Tap)
	if swap != "" {
		c.fail(c.where(), "%s", swap)
		return
	}
	name := c.claimName("InSendOrder of " + topic)
	x := testrun.ClaimOf(testrun.OfPromise, name, checked > 0, "no producer wrote two records with the same key to "+topic+"; send several with each key")
	x.Records = coverage.Records{Checked: checked}
	if checked > 0 || !c.cfg.Idle {
		c.book(x)
	}
}

// awaitKeyedSends returns the records with a key that were sent to a topic so far, once all have a result.
func (c *Cluster) awaitKeyedSends(topic string) (sends []*Sent) {
	for _, p := range c.producers {
		for _, s := range p.sent {
			if s.Topic == topic && s.Key != "" {
				sends = append(sends, s)
			}
		}
	}
	open := sends
	c.await(c.limit(), []Condition{{what: "a result for every record sent to " + topic, holds: func(*Cluster) bool {
		for len(open) > 0 && open[0].s.Done() {
			open = open[1:]
		}
		return len(open) == 0
	}}})
	return sends
}

// readLog reads a topic up to its present high watermarks.
func (c *Cluster) readLog(topic string) sendorder.Log {
	log, name := make(sendorder.Log, c.Partitions(topic)), c.readerName(topic)
	ends, complete := map[int32]int64{}, map[int32]bool{}
	events := run.ClusterOf(c.stage).History
	start := events.Len()
	reader, err := c.stage.Consumer(name, func(cfg *client.ConsumerConfig) {
		cfg.ReadCommitted = true
		cfg.OnFetch = func(f *client.Fetch) {
			if !f.Done || f.Stale || f.Err != nil || f.Code != 0 {
				return
			}
			if end, known := ends[f.Partition]; !known || f.HighWatermark < end {
				ends[f.Partition] = f.HighWatermark
			}
			if f.Offset >= ends[f.Partition] {
				complete[f.Partition] = true
			}
		}
	})
	c.must(err)
	for p := range log {
		log[p] = map[int64]history.RecordID{}
		reader.Assign(topic, int32(p), scripted.FromStart)
	}
	c.await(c.limitForGroups(), []Condition{{
		what:  name + " at the end of " + topic + ", past all open transactions",
		holds: func(*Cluster) bool { return len(complete) == len(log) },
		blame: func(*Cluster) (w *promise.Weakness) {
			for p := range log {
				if complete[int32(p)] {
					continue
				} else if w = c.saw.Holding(topic, p); w == nil {
					break
				}
			}
			return w
		},
	}})
	for e := range events.From(start) { // only the history has the ids, which tell equal records apart
		if e.Kind == history.Delivered && c.stage.ClientName(e.Client) == name {
			log[e.Partition][e.Offset] = e.Record
		}
	}
	return log
}
