package bench

import (
	"cmp"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/client/ask"
	"trial/clock"
	"trial/engine"
	"trial/host/clients"
	"trial/internal/kafka/record"
)

// openRaw returns connections for single requests. They cost little, so that nearly all CPU time is left to the brokers.
func (m *measurement) openRaw() (pool *clients.Pool, c *client.Cluster, err error) {
	m.noIDs = true // the requests name their topic
	pool, err = m.open("raw", func(h engine.Host, cfg client.Config) (_ *client.Cluster, err error) {
		c, err = client.NewCluster(h, cfg)
		return c, err
	})
	return pool, c, err
}

// prepared returns the batch that raw workloads send to a partition, again and again.
func (m *measurement) prepared(partition int32) []byte {
	var b record.Builder
	b.Reset(nil)
	now, value := time.Now().UnixMilli(), make([]byte, m.size)
	m.ledger.period = int64(m.perBatch())
	for number := range m.ledger.period {
		m.ledger.fill(value, 0, partition, number)
		b.Add(now, nil, value)
	}
	return b.Batch()
}

// rawProduce keeps inFlight requests at each broker, with a batch for each of its partitions.
func (m *measurement) rawProduce() error {
	pool, c, err := m.openRaw()
	if err != nil {
		return err
	}
	var stop atomic.Bool
	var senders []func()
	left, ended := m.quota(), make(chan struct{}, inFlight*len(m.leaders))
	for broker, partitions := range m.leaders {
		req := m.produceRequest(m.acks, partitions, m.prepared)
		var send func()
		done := func(r *client.Reply) {
			if err := m.noteProduced(r, len(partitions)); err != nil {
				m.fail(fmt.Errorf("produce: %w", err))
			} else if left <= 0 || stop.Load() {
				ended <- struct{}{}
			} else {
				send()
			}
		}
		send = func() {
			left -= m.ledger.period * int64(len(partitions))
			c.Do(broker, req, done)
		}
		senders = append(senders, send)
	}
	m.begin()
	defer time.AfterFunc(m.length, func() { stop.Store(true) }).Stop()
	err = pool.Do(func(clock.Instant) {
		for i := range cap(ended) {
			senders[i%len(senders)]()
		}
	})
	if err := cmp.Or(err, m.await(ended, cap(ended))); err != nil {
		return err
	}
	return m.endWrites()
}

func (m *measurement) noteProduced(r *client.Reply, partitions int) error {
	resp, _ := r.Resp.(*kmsg.ProduceResponse)
	if r.Err != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != partitions {
		return cmp.Or(r.Err, ask.ErrEmpty)
	}
	for _, p := range resp.Topics[0].Partitions {
		if p.ErrorCode != 0 || !m.has(p.Partition) {
			return cmp.Or(ask.Refusal(p.ErrorCode, p.ErrorMessage), ask.ErrEmpty)
		}
		m.ledger.acknowledge(0, p.Partition, p.BaseOffset, m.ledger.period)
	}
	return nil
}

// fetcher reads the acknowledged records of all partitions, with one request at each leader at a time.
type fetcher struct {
	m     *measurement
	pool  *clients.Pool
	c     *client.Cluster
	next  []int64 // by partition
	ended chan struct{}
	// onBatch gets each batch whose CRC is correct. onEnd returns whether the partition is read again.
	onBatch func(partition int32, b record.Batch) error
	onEnd   func(partition int32) (again bool, err error)
}

func (f *fetcher) start() error {
	f.next, f.ended = append([]int64(nil), f.m.ledger.First...), make(chan struct{}, len(f.m.leaders))
	return f.pool.Do(func(clock.Instant) {
		for broker := range f.m.leaders {
			f.fetch(broker)
		}
	})
}

func (f *fetcher) fetch(broker int32) {
	m, req := f.m, kmsg.NewPtrFetchRequest()
	req.MaxWaitMillis, req.MinBytes, req.MaxBytes, req.Topics = 500, 1, 50<<20, []kmsg.FetchRequestTopic{{Topic: m.topic}}
	for _, partition := range m.leaders[broker] {
		if f.next[partition] < m.ledger.end(partition) {
			p := kmsg.NewFetchRequestTopicPartition()
			p.Partition, p.FetchOffset, p.PartitionMaxBytes = partition, f.next[partition], 1<<20
			req.Topics[0].Partitions = append(req.Topics[0].Partitions, p)
		}
	}
	if len(req.Topics[0].Partitions) == 0 {
		f.ended <- struct{}{}
		return
	}
	f.c.Do(broker, req, func(r *client.Reply) {
		if err := f.onReply(r); err != nil {
			m.fail(err)
		} else {
			f.fetch(broker)
		}
	})
}

func (f *fetcher) onReply(r *client.Reply) error {
	resp, _ := r.Resp.(*kmsg.FetchResponse)
	if r.Err != nil {
		return fmt.Errorf("fetch: %w", r.Err)
	} else if resp.ErrorCode != 0 {
		return fmt.Errorf("fetch: %w", ask.Refusal(resp.ErrorCode, nil))
	}
	for _, t := range resp.Topics { // none if the broker throttles
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if p.ErrorCode != 0 || !f.m.has(p.Partition) {
				return fmt.Errorf("fetch of partition %d: %w", p.Partition, cmp.Or(ask.Refusal(p.ErrorCode, nil), ask.ErrEmpty))
			} else if err := f.read(p.Partition, p.RecordBatches); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *fetcher) read(partition int32, data []byte) error {
	for end := f.m.ledger.end(partition); f.next[partition] < end; {
		b, rest, err := record.Next(data)
		if len(data) == 0 || errors.Is(err, record.ErrShort) {
			return nil
		} else if err == nil {
			err = b.Check()
		}
		if err != nil {
			return wrongRecord(partition, f.next[partition], err.Error())
		}
		if data = rest; b.NextOffset() <= f.next[partition] {
			return wrongRecord(partition, b.BaseOffset(), fmt.Sprintf("offset %d is next", f.next[partition]))
		}
		if f.next[partition] = b.NextOffset(); !b.Control() {
			if err := f.onBatch(partition, b); err != nil {
				return err
			}
		}
	}
	again, err := f.onEnd(partition)
	if again {
		f.next[partition] = f.m.ledger.First[partition]
	}
	return err
}

// verifyAll reads the topic once and verifies each record. It returns the CRCs of the batches by partition.
func (m *measurement) verifyAll() (crcs [][]uint32, err error) {
	m.beforeRead()
	f := &fetcher{m: m}
	if f.pool, f.c, err = m.openRaw(); err != nil {
		return nil, err
	}
	v, s, crcs := m.ledger.verifier(), &m.sample, make([][]uint32, m.partitions)
	var plain []byte
	f.onEnd = func(partition int32) (bool, error) { return false, v.complete(partition) }
	f.onBatch = func(partition int32, b record.Batch) error {
		s.Batches, s.Bytes, crcs[partition] = s.Batches+1, s.Bytes+b.Size(), append(crcs[partition], b.CRC())
		records, err := b.Records(plain)
		if b.Codec() != record.None {
			plain = records
		}
		var r record.Record
		for it, more := b.Walk(records), true; more && err == nil; {
			if more, err = it.Next(&r); more && r.Offset >= m.ledger.First[partition] {
				if _, err := v.check(partition, r.Offset, r.Key, r.Value); err != nil {
					return err
				}
				s.Verified++
			}
		}
		if err != nil {
			return wrongRecord(partition, b.BaseOffset(), err.Error())
		}
		return nil
	}
	if err := f.start(); err != nil {
		return nil, err
	}
	if err := m.await(f.ended, len(m.leaders)); err != nil {
		return nil, err
	}
	m.closeClients()
	if acked := m.ledger.total(); s.Verified != acked {
		return nil, fmt.Errorf("wrong number of records: %d were acknowledged, and %d were read", acked, s.Verified)
	}
	return crcs, nil
}

// rawFetch reads the topic again and again. A first pass verifies each record, and later ones compare the CRC of each batch.
func (m *measurement) rawFetch() error {
	if err := m.fill(); err != nil {
		return err
	}
	crcs, err := m.verifyAll()
	if err != nil {
		return err
	}
	f := &fetcher{m: m}
	if f.pool, f.c, err = m.openRaw(); err != nil {
		return err
	}
	var records atomic.Int64
	read := make([]int, m.partitions)
	m.sample.Batches, m.sample.Bytes = 0, 0
	f.onEnd = func(partition int32) (bool, error) { read[partition] = 0; return true, nil }
	f.onBatch = func(partition int32, b record.Batch) error {
		if i := read[partition]; i >= len(crcs[partition]) || crcs[partition][i] != b.CRC() {
			return wrongRecord(partition, b.BaseOffset(), "its batch differs from that of the first read")
		}
		read[partition]++
		records.Add(int64(b.NumRecords()))
		return nil
	}
	m.begin()
	if err := f.start(); err != nil {
		return err
	}
	return m.endReads(records.Load)
}
