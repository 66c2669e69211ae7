package monitor

import (
	"context"
	"errors"
	"fmt"
	"time"

	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/internal/kafka/record"
)

const (
	readBytes = 256 << 10 // of one read from a log, unless a batch is larger
	readLimit = 20 * time.Second
	readPoll  = 50 * time.Millisecond
)

// reader reads one replica.
type reader struct {
	cluster Cluster
	replica
	decompressed []byte
}

// batch is a record batch with the state of its transaction.
type batch struct {
	record.Batch
	open, aborted bool
}

// open chooses the replica of a partition that has the newest records, among the brokers that process events.
func (m *Monitor) open(topic string, partition int32) (*reader, error) {
	d, newest := m.cluster.Describe(), image.Empty()
	for _, n := range d.Nodes {
		m.look(n.ID, func(b *kafka.Broker) {
			if b.Image().Offset() > newest.Offset() {
				newest = b.Image()
			}
		})
	}
	t := newest.Topic(topic)
	if t.Partition(partition) == nil {
		return nil, fmt.Errorf("there is no partition %d of a topic %q", partition, topic)
	}
	var best *reader
	for _, n := range d.Nodes {
		_ = m.cluster.Do(n.ID, func(b *kafka.Broker) { // it may be paused or down
			x, found := kafka.Inspect(b).Replica(t.ID, partition)
			if r := (replica{InspectedReplica: x, broker: n.ID}); found && (best == nil || r.compare(best.replica) > 0) {
				best = &reader{cluster: m.cluster, replica: r}
			}
		})
	}
	if best == nil {
		return nil, fmt.Errorf("no running broker of this process has a replica of %s-%d", topic, partition)
	}
	return best, nil
}

// batches reads the next batches from an offset.
func (r *reader) batches(ctx context.Context, offset int64) ([]kafka.InspectedBatch, error) {
	type result struct {
		batches []kafka.InspectedBatch
		err     error
	}
	done := make(chan result, 1)
	var reading *kafka.Broker
	err := r.cluster.Do(r.broker, func(b *kafka.Broker) {
		reading = b
		kafka.Inspect(b).Read(r.Topic, r.Partition, offset, readBytes, func(list []kafka.InspectedBatch, err error) { done <- result{list, err} })
	})
	poll := time.NewTicker(readPoll)
	defer poll.Stop()
	for err == nil {
		select {
		case got := <-done:
			if err = got.err; err == nil {
				return got.batches, nil
			}
		case <-ctx.Done():
			err = ctx.Err()
		case <-poll.C: // a broker that is paused or has ended does not complete the read
			restarted := false
			if err = r.cluster.Do(r.broker, func(b *kafka.Broker) { restarted = b != reading }); restarted {
				err = errors.New("it was restarted")
			}
		}
	}
	return nil, fmt.Errorf("broker %d cannot read from offset %d: %w", r.broker, offset, err)
}

// each calls f for the records in [from, to), until it returns false. The record is valid only during the call. For a
// batch that cannot be decoded f gets the error and an empty record.
func (r *reader) each(ctx context.Context, from, to int64, f func(batch, *record.Record, error) bool) error {
	for from < to {
		list, err := r.batches(ctx, from)
		if err != nil || len(list) == 0 {
			return err
		}
		for _, x := range list {
			b := batch{record.Batch(x.Data), x.Open, x.Aborted}
			if b.BaseOffset() >= to || !r.eachOf(b, from, to, f) {
				return nil
			}
			from = b.NextOffset()
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) eachOf(b batch, from, to int64, f func(batch, *record.Record, error) bool) bool {
	data, err := b.Records(r.decompressed)
	if err == nil && b.Codec() != record.None {
		r.decompressed = data
	}
	var rec record.Record
	for it, more := b.Walk(data), true; err == nil && more; {
		if more, err = it.Next(&rec); err == nil && more && rec.Offset >= from && (rec.Offset >= to || !f(b, &rec, nil)) {
			return false
		}
	}
	return err == nil || b.BaseOffset() < from || f(b, &record.Record{Offset: b.BaseOffset(), Timestamp: b.MaxTimestamp()}, err)
}
