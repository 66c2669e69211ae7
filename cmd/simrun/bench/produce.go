package bench

import (
	"cmp"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/host/clients"
)

// producer keeps a fixed number of records waiting or in flight: each acknowledgement makes room for the next record.
type producer struct {
	m     *measurement
	index int
	pool  *clients.Pool
	c     *client.Producer
	ended chan<- struct{}
	stop  *atomic.Bool

	free    []*client.Message
	window  int
	run     int64   // records that go to one partition before the next one
	numbers []int64 // by partition
	sent    int64
	allowed int64 // how many may be sent now
	quota   int64
	acked   int64
	marks   []mark

	inTransaction int // records; -1 while one ends
	finished      bool
}

// mark is the time at which a number of records were acknowledged.
type mark struct {
	at      time.Time
	records int64
}

const markEvery = 1 << 12

// producers is the producers of a measurement.
type producers struct {
	m     *measurement
	all   []*producer
	ended chan struct{}
	stop  atomic.Bool
}

// openProducers connects producers that send up to quota records together. With a positive linger they fill batches.
func (m *measurement) openProducers(quota int64, linger clock.Duration) (*producers, error) {
	g := &producers{m: m, ended: make(chan struct{}, m.producers)}
	for i := range m.producers {
		p := &producer{m: m, index: i, ended: g.ended, stop: &g.stop, run: 1, numbers: make([]int64, m.partitions), quota: max(1, quota/int64(m.producers))}
		p.allowed, p.window = p.quota, (inFlight+3)*int(m.partitions)*m.perBatch()
		if m.many {
			p.window = max(p.window/3, 1000)
		} else if linger > 0 {
			p.run = int64(m.perBatch())
		}
		if m.codec != 0 { // more records fit into a batch
			p.window *= 2
		}
		if err := p.open(linger); err != nil {
			return nil, err
		}
		g.all = append(g.all, p)
	}
	return g, nil
}

func (p *producer) open(linger clock.Duration) (err error) {
	m := p.m
	values, messages, done := make([]byte, p.window*m.size), make([]client.Message, p.window), p.onResult
	for i := range messages {
		messages[i] = client.Message{Topic: m.topic, Value: values[i*m.size:][:m.size], Done: done}
		p.free = append(p.free, &messages[i])
	}
	initialized := make(chan struct{}, 1)
	p.pool, err = m.open("producer", func(h engine.Host, common client.Config) (*client.Cluster, error) {
		cfg := client.DefaultProducerConfig()
		cfg.Config, cfg.Acks, cfg.BatchSize, cfg.Linger, cfg.Compression = common, m.acks, m.batch, linger, m.codec
		cfg.BufferMemory, cfg.MaxInFlight = 1<<30, inFlight // the window is the limit
		if cfg.EnableIdempotence = m.acks == client.AcksAll; !cfg.EnableIdempotence {
			cfg.Retries = 0 // a retry may repeat or reorder records, and the verifier would blame the broker
		}
		if m.transaction > 0 {
			cfg.TransactionalID = m.o.Prefix + "producer"
		}
		var err error
		if p.c, err = client.NewProducer(h, cfg); err != nil {
			return nil, err
		}
		if m.transaction == 0 {
			initialized <- struct{}{}
		} else {
			p.c.InitTransactions(func(r client.TxnResult) { p.check("InitProducerId", r.Outcome, r.Err); initialized <- struct{}{} })
		}
		return p.c.Cluster(), nil
	})
	if err != nil {
		return err
	}
	return m.await(initialized, 1)
}

// check ends the measurement unless an operation has succeeded.
func (p *producer) check(what string, outcome history.Outcome, err error) bool {
	if outcome != history.OK {
		p.finished = true
		p.m.fail(fmt.Errorf("%s: %w", what, cmp.Or(err, errors.New("its outcome is unknown"))))
	}
	return outcome == history.OK
}

// send sends records while there is room.
func (p *producer) send() {
	m := p.m
	for len(p.free) > 0 && p.sent < p.allowed && !p.finished && !p.stop.Load() && p.roomInTransaction() {
		message := p.free[len(p.free)-1]
		p.free = p.free[:len(p.free)-1]
		partition := int32((p.sent/p.run + int64(2*p.index)) % int64(m.partitions))
		m.ledger.fill(message.Value, p.index, partition, p.numbers[partition])
		message.Partition, message.TimestampMs = partition, 0
		if err := p.c.Send(message); err != nil {
			p.check("produce", history.Fail, err)
		}
		p.numbers[partition]++
		p.sent++
	}
	last := p.sent == p.quota || p.stop.Load()
	switch {
	case p.finished:
	case p.inTransaction > 0 && (last || p.inTransaction == m.transaction):
		p.inTransaction = -1
		p.c.EndTransaction(true, func(r client.TxnResult) {
			if p.inTransaction = 0; p.check("commit", r.Outcome, r.Err) {
				p.send()
			}
		})
	case last && p.inTransaction == 0 && len(p.free) == p.window:
		p.finished = true
		p.ended <- struct{}{}
	}
}

// roomInTransaction counts one more record in the open transaction, or begins one.
func (p *producer) roomInTransaction() bool {
	switch {
	case p.m.transaction == 0:
		return true
	case p.inTransaction < 0 || p.inTransaction == p.m.transaction:
		return false
	case p.inTransaction == 0:
		if err := p.c.BeginTransaction(); err != nil {
			return p.check("begin", history.Fail, err)
		}
	}
	p.inTransaction++
	return true
}

func (p *producer) onResult(message *client.Message, r client.Result) {
	if !p.check("produce", r.Outcome, r.Err) {
		return
	}
	p.m.ledger.acknowledge(p.index, r.Partition, r.Offset, 1)
	if p.acked++; p.acked%markEvery == 0 {
		p.marks = append(p.marks, mark{time.Now(), p.acked})
	}
	p.free = append(p.free, message)
	p.send()
}

// run sends for a time or up to the quota, and waits for all acknowledgements.
func (g *producers) run(length time.Duration) error {
	for _, p := range g.all {
		if err := p.pool.Do(func(clock.Instant) { p.send() }); err != nil {
			return err
		}
	}
	defer time.AfterFunc(length, func() { g.stop.Store(true) }).Stop()
	return g.m.await(g.ended, len(g.all))
}

// linger is linger.ms, as in Kafka 4.
const linger = 5 * clock.Millisecond

// produce measures producers. With a consumer, the time ends when that has all records.
func (m *measurement) produce() error {
	g, err := m.openProducers(m.quota(), linger)
	if err != nil {
		return err
	}
	var c *consumer
	if m.consumers > 0 {
		if c, err = m.openConsumer(0, nil); err != nil {
			return err
		}
		err = c.start()
	}
	m.begin()
	if err := cmp.Or(err, g.run(m.length)); err != nil {
		return err
	}
	if c != nil {
		if err := c.awaitAll(); err != nil {
			return err
		}
	}
	return m.endWrites()
}

// endWrites stops the clocks and verifies the topic. The CPU time includes the work of followers after the last acknowledgement.
func (m *measurement) endWrites() error {
	m.stopClock(m.ledger.total())
	if err := m.awaitReplicas(); err != nil {
		return err
	}
	m.stopCPU()
	m.closeClients()
	_, err := m.verifyAll()
	return err
}

// growthPoints is the number of parts into which the workload growth is divided.
const growthPoints = 12

// grow measures how the rate changes with the size of the log.
func (m *measurement) grow() error {
	g, err := m.openProducers(m.quota(), linger)
	if err != nil {
		return err
	}
	m.begin()
	if err := g.run(longest * m.length); err != nil {
		return err
	}
	if err := m.endWrites(); err != nil {
		return err
	}
	marks, from := g.all[0].marks, mark{m.began, 0}
	for i, n := 1, min(growthPoints, len(marks)); i <= n; i++ {
		to := marks[i*len(marks)/n-1]
		bytes := float64(to.records) * float64(m.sample.Bytes) / float64(m.sample.Verified)
		m.sample.Growth = append(m.sample.Growth, Point{bytes, float64(to.records-from.records) / max(to.at.Sub(from.at).Seconds(), 1e-9)})
		from = to
	}
	return nil
}
