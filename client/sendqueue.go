package client

import (
	"trial/client/internal/sequence"
	"trial/clock"
)

// sendQueue has the batches of a producer for one partition. Waiting batches are ordered by age,
// with retries first.
type sendQueue struct {
	topic     *sendTopic
	partition int32
	id        TopicID // topic id for which these batches were made
	waiting   []*batch
	sent      []*batch
	seq       sequence.State
	numbered  int64 // number of batches that got a sequence number
	leader    cachedLeader
}

// leaderOf returns the leader of a partition and its leader epoch.
func (p *Producer) leaderOf(q *sendQueue) (node, epoch int32, ok bool) {
	return q.leader.get(p.c, q.topic.name, q.partition)
}

// sendTopic is the state of a producer for one topic.
type sendTopic struct {
	name    string
	meta    *topicMeta   // see Producer.topicMeta
	version uint64       // Cluster.version of meta
	queues  []*sendQueue // by partition, nil until used
	pending []pendingMessage
	sticky  stickyPartition
	saved   int64 // by compression, in ten thousandths, as estimated
}

// pendingMessage waits for the metadata of its topic.
type pendingMessage struct {
	m        *Message
	deadline clock.Instant
	since    uint64 // see Cluster.Denied
}

// openBatch returns the batch for the next message, nil if there is none.
func (q *sendQueue) openBatch() *batch {
	if n := len(q.waiting); n > 0 && !q.waiting[n-1].closed {
		return q.waiting[n-1]
	}
	return nil
}

// requeue puts a batch back into the queue for a retry: in sequence order if it has a number,
// otherwise at the front (RecordAccumulator.reenqueue, insertInSequenceOrder).
func (q *sendQueue) requeue(b *batch) {
	at := 0
	if b.Sequenced {
		for at < len(q.waiting) && q.waiting[at].Sequenced && sequence.Before(q.waiting[at].Seq, b.Seq) {
			at++
		}
	}
	q.waiting = append(q.waiting, nil)
	copy(q.waiting[at+1:], q.waiting[at:])
	q.waiting[at] = b
}

// outstanding reports whether some batch has a sequence number and no final result yet. It also
// returns the ordinal of the oldest such batch.
func (q *sendQueue) outstanding() (oldest int64, some bool) {
	note := func(b *batch) {
		if !some || b.ordinal < oldest {
			oldest, some = b.ordinal, true
		}
	}
	for _, b := range q.sent {
		if b.Sequenced && !b.done {
			note(b)
		}
	}
	for _, b := range q.waiting {
		if !b.Sequenced {
			break
		}
		note(b)
	}
	return oldest, some
}

// retries lists the batches that wait for a retry.
func (q *sendQueue) retries() []*batch {
	n := 0
	for n < len(q.waiting) && q.waiting[n].Sequenced {
		n++
	}
	return q.waiting[:n]
}

// isFirstInFlight reports whether no batch in flight precedes b in sequence order.
func (q *sendQueue) isFirstInFlight(b *batch) bool {
	for _, w := range q.sent {
		if !w.done && sequence.Before(w.Seq, b.Seq) {
			return false
		}
	}
	return true
}

func (q *sendQueue) take(i int) *batch {
	b := q.waiting[i]
	q.waiting = append(q.waiting[:i], q.waiting[i+1:]...)
	return b
}

func (q *sendQueue) removeSent(b *batch) {
	for i, w := range q.sent {
		if w == b {
			q.sent = append(q.sent[:i], q.sent[i+1:]...)
			return
		}
	}
}
