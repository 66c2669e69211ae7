package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/host/clients"
)

// consumer reads assigned partitions, without a group, and verifies each record.
type consumer struct {
	m          *measurement
	pool       *clients.Pool
	c          *client.Consumer
	partitions []int32
	verifier   *verifier
	records    int64
}

// openConsumer connects one of the consumers of the workload. then may be nil; it is called after each correct record.
func (m *measurement) openConsumer(index int, then func(c *consumer, r *client.Record, number int64)) (c *consumer, err error) {
	c = &consumer{m: m, verifier: m.ledger.verifier()}
	for p := int32(index); p < m.partitions; p += int32(m.consumers) {
		c.partitions = append(c.partitions, p)
	}
	c.pool, err = m.open("consumer", func(h engine.Host, common client.Config) (*client.Cluster, error) {
		cfg := client.DefaultConsumerConfig()
		cfg.Config, cfg.AutoOffsetReset = common, client.ResetNone
		cfg.OnRecord = func(r *client.Record) {
			number, err := c.verifier.check(r.Partition, r.Offset, r.Key, r.Value)
			if err != nil {
				m.fail(err)
			} else if c.records++; then != nil {
				then(c, r, number)
			}
		}
		cfg.OnError = func(_ string, partition int32, offset int64, err error) {
			m.fail(fmt.Errorf("fetch at offset %d of partition %d: %w", offset, partition, err))
		}
		var err error
		if c.c, err = client.NewConsumer(h, cfg); err != nil {
			return nil, err
		}
		return c.c.Cluster(), nil
	})
	return c, err
}

func (c *consumer) start() error {
	return c.pool.Do(func(clock.Instant) {
		for _, p := range c.partitions {
			c.c.Assign(c.m.topic, p, c.m.ledger.First[p])
		}
	})
}

// awaitAll waits until the only consumer has all acknowledged records. The producers have ended.
func (c *consumer) awaitAll() error {
	var read int64
	acked := c.m.ledger.total()
	err := c.m.retry(func() error {
		if err := c.pool.Do(func(clock.Instant) { read = c.records }); err != nil || read >= acked {
			return err
		}
		return errors.New("the consumer is behind")
	})
	if err != nil {
		return fmt.Errorf("the consumer has %d of %d acknowledged records", read, acked)
	}
	return nil
}

// fillRate times the length of a measurement is the number of records that a workload of readers has in its topic.
const fillRate = 250_000

// fill writes the records for readers. All targets get the same number.
func (m *measurement) fill() error {
	g, err := m.openProducers(min(m.quota(), int64(fillRate*m.length.Seconds())), linger)
	if err != nil {
		return err
	}
	if err := g.run(longest * m.length); err != nil {
		return err
	}
	m.closeClients()
	return m.awaitReplicas()
}

// sleep waits for the length of the measurement.
func (m *measurement) sleep() error {
	over := make(chan struct{}, 1)
	defer time.AfterFunc(m.length, func() { over <- struct{}{} }).Stop()
	return m.await(over, 1)
}

// consume measures consumers.
func (m *measurement) consume() error {
	if err := m.fill(); err != nil {
		return err
	}
	return m.readAgain()
}

// readAgain lets the consumers read the topic for the length of the measurement. At the end of a partition they begin again.
func (m *measurement) readAgain() error {
	m.beforeRead()
	ends := make([]int64, m.partitions)
	for p := range m.partitions {
		ends[p] = m.ledger.end(p)
	}
	again := func(c *consumer, r *client.Record, _ int64) {
		if p := r.Partition; r.Offset+1 >= ends[p] {
			if err := c.verifier.complete(p); err != nil {
				m.fail(err)
			}
			c.c.Seek(m.topic, p, m.ledger.First[p])
		}
	}
	var all []*consumer
	for i := range m.consumers {
		c, err := m.openConsumer(i, again)
		if err != nil {
			return err
		}
		all = append(all, c)
	}
	m.begin()
	for _, c := range all {
		if err := c.start(); err != nil {
			return err
		}
	}
	return m.endReads(func() (records int64) {
		for _, c := range all {
			_ = c.pool.Do(func(clock.Instant) { records += c.records }) // without records the measurement times out
		}
		return records
	})
}

// endReads waits for the length of the measurement, and for its first record. Then it stops the clocks.
func (m *measurement) endReads(count func() int64) error {
	var records int64
	if err := m.sleep(); err != nil {
		return err
	}
	if err := poll(m.ctx, func() bool { records = count(); return records > 0 }); err != nil {
		return err
	}
	m.stopClock(records)
	m.stopCPU()
	m.sample.Verified = records
	m.closeClients()
	return context.Cause(m.ctx)
}
