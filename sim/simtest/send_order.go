package simtest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/checks/history"
	"trial/client"
	"trial/internal/service/coverage"
	"trial/internal/service/promise"
	"trial/internal/wire"
	"trial/internal/wiretap"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/internal/testrun"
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
	if c.live != nil {
		c.misuse("InSendOrder needs simtest.Run: Trial can't see in which order a real client gets its records")
	} else if c.Partitions(topic) == 0 {
		c.misuse("InSendOrder: there is no topic %s", topic)
	}
	sends := c.awaitKeyedSends(topic)
	checked := 0
	for _, lane := range lanesOf(sends, c.readLog(topic)) {
		for i := 1; i < len(lane); i++ {
			if earlier, later, swapped := lane[i-1].swappedWith(lane[i]); swapped {
				c.fail(c.where(), "%s", c.explainSwap(lane[i-1], lane[i], earlier, later))
				return
			}
		}
		if len(lane) > 1 {
			checked += len(lane)
		}
	}
	name := c.claimName("InSendOrder of " + topic)
	x := testrun.ClaimOf(testrun.OfPromise, name, checked > 0, "no producer wrote two records with the same key to "+topic+"; send several with each key")
	x.Records = coverage.Records{Checked: checked}
	if checked > 0 || !c.cfg.Idle {
		c.book(x)
	}
}

// placed is a record with its position in the log.
type placed struct {
	*Sent
	by          *Producer
	first, last int64 // the offsets of its first and its last copy
	certain     bool  // nothing was removed from the log before first, so no record has lost an earlier copy
	removed     bool  // last is known only from its acknowledgement
}

// awaitKeyedSends returns the records with a key that were sent to a topic so far, once all have a result.
func (c *Cluster) awaitKeyedSends(topic string) (sends []placed) {
	for _, p := range c.producers {
		for _, s := range p.sent {
			if s.Topic == topic && s.Key != "" {
				sends = append(sends, placed{Sent: s, by: p, first: -1, last: -1})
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

// topicLog has the committed records of a topic, by partition and offset.
type topicLog []map[int64]history.RecordID

// readLog reads a topic up to its present high watermarks.
func (c *Cluster) readLog(topic string) topicLog {
	log, name := make(topicLog, c.Partitions(topic)), c.readerName(topic)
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

// lanesOf finds the records in the log. It returns a list for each producer instance, partition and key, in send order.
func lanesOf(sends []placed, log topicLog) (lanes [][]*placed) {
	byID := map[history.RecordID]*placed{}
	for i := range sends {
		byID[sends[i].s.Record] = &sends[i]
	}
	for _, records := range log {
		for n, offset := range slices.Sorted(maps.Keys(records)) {
			if x := byID[records[offset]]; x != nil {
				if x.first < 0 {
					x.first, x.certain = offset, offset == int64(n)
				}
				x.last = offset
			}
		}
	}
	type laneKey struct {
		instance  uint32
		partition int32
		key       string
	}
	index := map[laneKey]int{}
	for i := range sends {
		x := &sends[i]
		if _, acked := x.by.ackedAt(x.Sent); acked && x.s.Offset > x.last && int(x.s.Partition) < len(log) && log[x.s.Partition][x.s.Offset] == 0 {
			x.last, x.removed = x.s.Offset, true
		}
		if x.last < 0 {
			continue
		}
		k := laneKey{x.s.Record.Instance(), x.s.Partition, x.Key}
		if _, known := index[k]; !known {
			index[k], lanes = len(lanes), append(lanes, nil)
		}
		lanes[index[k]] = append(lanes[index[k]], x)
	}
	return lanes
}

// swappedWith returns offsets at which a is behind b, although it was sent first. The acknowledged offset of a lost record
// says nothing about the log, so a removed record counts only if the acknowledgements were out of order too.
func (a *placed) swappedWith(b *placed) (offsetA, offsetB int64, swapped bool) {
	if b.certain && a.first > b.first {
		return a.first, b.first, true
	}
	return a.last, b.last, a.last > b.last && (!a.removed && !b.removed || b.s.At <= a.s.At)
}

// explainSwap shows two records with all attempts to send them.
func (c *Cluster) explainSwap(a, b *placed, offsetA, offsetB int64) string {
	var story promise.Story
	tell := func(at time.Duration, format string, args ...any) {
		story.Add(promise.Event{At: at, Text: fmt.Sprintf(format, args...)})
	}
	producer, idempotent := a.by.name(), false
	named := func(x *placed, offset int64) promise.Record {
		r := simulated(x.by, x.Sent)
		r.Offset = offset
		return r
	}
	pair, names, verbs := [2]*placed{a, b}, [2]string{"the first record", "the second record"}, [2]string{"sent", "sent"}
	for i, x := range pair {
		tell(x.at, "%s got %s from the application", producer, names[i])
	}
	for _, attempt := range c.saw.Tap.SentBatches() {
		for i, x := range pair {
			if attempt.Machine == producer && attempt.Holds(x.s.Record) {
				tell(attempt.Sent, "%s %s %s: %s", producer, verbs[i], names[i], resultOf(attempt))
				verbs[i], idempotent = "retried", attempt.Producer() >= 0
			}
		}
	}
	advice := promise.Labelled("fix", "set enable.idempotence=true. Without it, max.in.flight.requests.per.connection=1 prevents most swaps")
	if idempotent {
		advice = promise.Labelled("note", "the producer is idempotent; docs/reference/losses.md (case I) lists when Kafka reorders its records anyway")
	}
	return fmt.Sprintf("InSendOrder: %s sent %v before %v, but the log has them in the other order", producer, named(a, offsetA), named(b, offsetB)) +
		advice + story.Details()
}

// resultOf says what has become of an attempt to send a batch.
func resultOf(b *wiretap.Batch) string {
	broker, _, _ := strings.Cut(b.Broker, ":")
	switch {
	case b.Answered == 0:
		return "no response from " + broker
	case b.Code != 0:
		return fmt.Sprintf("%s from %s at %s", wire.ErrorName(b.Code), broker, promise.When(b.Answered))
	}
	return fmt.Sprintf("acknowledged by %s at %s", broker, promise.When(b.Answered))
}
