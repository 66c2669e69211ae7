package client

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// offsetListing is one call of ListOffsets that has no result yet.
type offsetListing struct {
	k        *Consumer
	query    int64
	missing  []TopicPartition
	found    map[TopicPartition]int64
	done     func(map[TopicPartition]int64, error)
	since    uint64 // see Cluster.Denied
	requests int    // in flight
	fails    int
	deadline clock.Instant
	timer    engine.Timer
}

// ListOffsets queries the leaders for OffsetEarliest or OffsetLatest of partitions, which need not be assigned
// (KafkaConsumer.beginningOffsets, endOffsets). With read_committed, the latest offset is the last stable one. It
// retries until the timeout. done is called in a later event, unless the consumer is closed before.
func (k *Consumer) ListOffsets(parts []TopicPartition, query int64, timeout clock.Duration, done func(map[TopicPartition]int64, error)) {
	q := &offsetListing{k: k, query: query, found: map[TopicPartition]int64{}, done: done, since: k.c.answers, deadline: k.h.Now().Add(timeout)}
	q.missing = slices.Compact(slices.SortedStableFunc(slices.Values(parts), ByTopic))
	q.timer.Class, q.timer.Fire = timers.OffsetFetch, q.attempt
	k.listings = append(k.listings, q)
	k.h.SetTimer(&q.timer, k.h.Now())
}

// attempt sends one request to each leader.
func (q *offsetListing) attempt() {
	k := q.k
	if !k.h.Now().Before(q.deadline) {
		q.end(ErrTimeout)
		return
	}
	var leaders []int32
	partsOf := map[int32][]TopicPartition{}
	for _, p := range q.missing {
		k.c.Want(p.Topic)
		if err := k.c.Denied(p.Topic, q.since); err != nil {
			q.end(err)
			return
		}
		if leader, _, known := k.c.Leader(p.Topic, p.Partition); known {
			if partsOf[leader] == nil {
				leaders = append(leaders, leader)
			}
			partsOf[leader] = append(partsOf[leader], p)
		}
	}
	k.h.SetTimer(&q.timer, q.deadline)
	q.requests = len(leaders)
	for _, leader := range leaders {
		q.ask(leader, partsOf[leader])
	}
	if len(leaders) == 0 {
		q.next()
	}
}

func (q *offsetListing) ask(leader int32, parts []TopicPartition) {
	k := q.k
	req := newListOffsetsRequest(k.cfg.ReadCommitted)
	for _, p := range parts {
		_, epoch, _ := k.c.Leader(p.Topic, p.Partition)
		addListOffsetsPartition(req, p.Topic, p.Partition, q.query, epoch)
	}
	k.c.Do(leader, req, func(r *Reply) {
		var fatal error
		for _, p := range parts {
			if result, code := listOffsetsResult(r, p.Topic, p.Partition, q.query); code == codeNone {
				q.found[p] = result.Offset
			} else if !retriable(code) {
				fatal = cmp.Or(fatal, kafkaError(code))
			}
		}
		switch q.requests--; {
		case !slices.Contains(k.listings, q):
		case fatal != nil:
			q.end(fatal)
		case q.requests == 0:
			q.next()
		}
	})
}

// next ends the call, or repeats it for the partitions without a result.
func (q *offsetListing) next() {
	k := q.k
	q.missing = slices.DeleteFunc(q.missing, func(p TopicPartition) bool {
		_, found := q.found[p]
		return found
	})
	if len(q.missing) == 0 {
		q.end(nil)
		return
	}
	k.c.meta.request()
	k.h.SetTimer(&q.timer, min(k.h.Now().Add(backoff(k.cfg.RetryBackoff, k.cfg.RetryBackoffMax, q.fails, k.rng)), q.deadline))
	q.fails++
}

func (q *offsetListing) end(err error) {
	k := q.k
	k.h.StopTimer(&q.timer)
	k.listings = slices.DeleteFunc(k.listings, func(o *offsetListing) bool { return o == q })
	if err != nil {
		q.done(nil, err)
	} else {
		q.done(q.found, nil)
	}
}
