package client

import (
	"errors"

	"trial/internal/kafka/record"
)

// pollState is the state of a consumer whose program polls.
type pollState struct {
	used     bool   // the program has called BeginPoll or EndPoll
	ready    func() // nil between polls
	taken    int    // records of this poll
	arrivals uint64 // numbers the fetched data of partitions
	locates  bool   // see Locate
}

// idle reports whether the program is between two polls.
func (p *pollState) idle() bool { return p.used && p.ready == nil }

// lazy reports whether the consumer finds positions only on demand, as Java's does.
func (p *pollState) lazy() bool { return p.used && !p.locates }

// Locate makes the consumer of a program that polls also find positions between polls, as KafkaConsumer.position does.
func (k *Consumer) Locate(on bool) {
	k.poll.locates = on
	k.soon()
}

// BeginPoll and EndPoll are for a program that polls as one in Java does. Without them the consumer fetches all the
// time, and delivers records as they arrive. With them it sends fetches only during a poll, and keeps the records for
// EndPoll. ready is called in a later event when there are some. BeginPoll may be repeated within a poll.
func (k *Consumer) BeginPoll(ready func()) {
	k.poll.used, k.poll.ready = true, ready
	if !k.closed {
		k.h.SetTimer(&k.deliverTimer, k.h.Now())
	}
}

// EndPoll ends a poll. If take is true, it first delivers up to max.poll.records records, the oldest response first,
// and sends the next fetch to each broker whose records are all delivered (KafkaConsumer.poll).
func (k *Consumer) EndPoll(take bool) {
	if take {
		k.poll.taken = 0
		for a := k.nextInLine(); a != nil && k.poll.taken < k.cfg.MaxPollRecords; a = k.nextInLine() {
			for a.completed != nil && !a.paused && k.poll.taken < k.cfg.MaxPollRecords {
				k.step(a)
			}
		}
		k.run()
	}
	k.poll.used, k.poll.ready = true, nil
}

// hasUnread reports whether a poll would move a position. It drops data that the previous poll has read exactly to its end.
func (k *Consumer) hasUnread() bool {
	for a := k.nextInLine(); a != nil; a = k.nextInLine() {
		c := a.completed
		if _, _, err := record.Next(c.data); !errors.Is(err, record.ErrShort) || c.batch != nil && a.offset < c.batch.NextOffset() {
			return true
		}
		k.dropCompleted(a)
	}
	return false
}

// nextInLine returns the partition with the oldest data that may be delivered, or nil.
func (k *Consumer) nextInLine() (next *assignment) {
	for _, a := range k.parts {
		if a.completed != nil && !a.paused && (next == nil || a.completed.arrival < next.completed.arrival) {
			next = a
		}
	}
	return next
}

// Consumed returns the offset to commit for the delivered records of a partition. It includes the transaction markers
// and aborted records that the consumer has skipped. ok is as for Position.
func (k *Consumer) Consumed(p TopicPartition) (offset GroupOffset, ok bool) {
	position, ok := k.Position(p.Topic, p.Partition)
	if !ok {
		return GroupOffset{}, false
	}
	return GroupOffset{TopicPartition: p, Offset: position, LeaderEpoch: k.find(p.Topic, p.Partition).offsetEpoch}, true
}
