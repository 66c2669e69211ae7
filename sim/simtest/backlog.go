package simtest

import (
	"slices"

	"trial/internal/data/intern"
	"trial/internal/data/xslices"
	"trial/sim/cluster/scripted"
)

// Sender is a [Producer] or a [TransactionalProducer]. For a transactional producer, only records in committed
// transactions count.
type Sender interface {
	name() string
	producer() *Producer
	acks() int // changes whenever a record begins to count
}

// backlog has the records of a sender that consumers haven't received, for HasAllOf. Await asks after each event of the
// simulation, so it looks only at what has changed.
type backlog struct {
	from Sender
	seen received

	taken, acks int     // of the sender's records, and its acks at that time
	undecided   []*Sent // that may still be acknowledged
	acked       []*Sent // only the first one is certainly missing
}

func newBacklog(from Sender) *backlog { return &backlog{from: from, seen: received{}} }

func (b *backlog) isEmpty() bool {
	if p := b.from.producer(); b.acks != b.from.acks() {
		b.undecided = slices.DeleteFunc(append(b.undecided, p.sent[b.taken:]...), func(s *Sent) bool {
			_, isAcked := p.ackedAt(s)
			if isAcked {
				b.acked = append(b.acked, s)
			}
			return isAcked || s.isGivenUp()
		})
		b.taken, b.acks = len(p.sent), b.from.acks()
	}
	for len(b.acked) > 0 && b.seen.has(b.acked[0].s) {
		b.acked = b.acked[1:]
	}
	return len(b.acked) == 0
}

func (b *backlog) size() int {
	if b.isEmpty() {
		return 0
	}
	return xslices.Count(b.acked, func(s *Sent) bool { return !b.seen.has(s.s) })
}

// isGivenUp reports whether a record can no longer be acknowledged.
func (s *Sent) isGivenUp() bool {
	if s.txn != nil {
		return s.txn.abort != nil && s.txn.abort.OK()
	}
	return s.s.Done() && !s.s.OK()
}

// received has the records that consumers have got, for HasAllOf.
type received map[receipt]bool

// receipt identifies a record by its value. A tombstone has none, so its key and its offset identify it.
type receipt struct {
	topic, value, key string
	partition         int32
	offset            int64
}

func (seen received) add(r *scripted.Record) {
	seen[receiptOf(r.Topic, r.Partition, r.Offset, r.Key, r.Value)] = true
	seen[receiptOf(r.Topic, r.Partition, -1, r.Key, r.Value)] = true // with acks=0 the producer knows no offset
}

func (seen received) has(s *scripted.Sent) bool {
	return seen[receiptOf(s.Topic, s.Partition, s.Offset, s.Key, s.Value)]
}

func receiptOf(topic string, partition int32, offset int64, key, value []byte) receipt {
	if key != nil && value == nil {
		return receipt{topic: topic, partition: partition, key: string(key), offset: offset}
	}
	return receipt{topic: topic, partition: partition, value: intern.String(value)}
}
