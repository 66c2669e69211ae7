package client

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// offsetQuery is one call of Committed that has no result yet.
type offsetQuery struct {
	m        *Member
	parts    []TopicPartition
	done     func(offsets []GroupOffset, err error)
	deadline clock.Instant
	fails    int
	timer    engine.Timer
}

// Committed queries the committed offsets of partitions, -1 for none (KafkaConsumer.committed). It retries
// for default.api.timeout.ms, also while a transaction with offsets of these partitions is open (KIP-447).
// done is called in a later event, unless the member ends before.
func (m *Member) Committed(parts []TopicPartition, done func(offsets []GroupOffset, err error)) {
	q := &offsetQuery{m: m, parts: slices.Clone(parts), done: done, deadline: m.h.Now().Add(m.cfg.APITimeout)}
	slices.SortStableFunc(q.parts, ByTopic)
	q.timer.Class, q.timer.Fire = timers.OffsetFetch, q.attempt
	m.queries = append(m.queries, q)
	m.h.SetTimer(&q.timer, m.h.Now())
}

func (q *offsetQuery) attempt() {
	m := q.m
	left := q.deadline.Sub(m.h.Now())
	switch {
	case left <= 0:
		q.end(nil, ErrTimeout)
		return
	case len(q.parts) == 0:
		q.end(nil, nil)
		return
	case m.coordinator < 0:
		m.find()
		q.retry()
		return
	case !m.knowsTopics(q.parts):
		q.retry()
		return
	}
	m.c.submitCoordinator(m.coordinator, &call{req: m.committedOf(q.parts), timeout: min(m.k.cfg.RequestTimeout, left), max: offsetsByName, done: func(r *Reply) {
		if !slices.Contains(m.queries, q) {
			return
		}
		switch offsets, code := committed(r, q.parts); {
		case code == codeNone:
			q.end(offsets, nil)
		case m.lostCoordinator(code) || retriable(code) || code == kerr.UnstableOffsetCommit.Code:
			q.retry()
		default:
			q.end(nil, kafkaError(code))
		}
	}})
}

func (q *offsetQuery) retry() {
	m := q.m
	pause := backoff(m.k.cfg.RetryBackoff, m.k.cfg.RetryBackoffMax, q.fails, m.rng)
	q.fails++
	m.h.SetTimer(&q.timer, min(m.h.Now().Add(pause), q.deadline))
}

func (q *offsetQuery) end(offsets []GroupOffset, err error) {
	q.m.queries = slices.DeleteFunc(q.m.queries, func(o *offsetQuery) bool { return o == q })
	q.done(offsets, err)
}
