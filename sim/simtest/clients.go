package simtest

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testconfig"
)

// Producer is a simulated producer. It uses the Java producer's defaults: acks=all, idempotence, and retries for two
// minutes.
type Producer struct {
	c       *Cluster
	p       *scripted.Producer
	sent    []*Sent
	settled int // so many of the first records are known to have an outcome
	due     int // records of SendEvery that are not sent yet

	required int16                           // acks
	txns     *scripted.TransactionalProducer // nil without transactions
}

// ackedAt returns when a record was acknowledged, or the commit of its transaction. ok is false if it was not.
func (p *Producer) ackedAt(s *Sent) (at clock.Instant, ok bool) {
	if p.txns != nil {
		return p.txns.Committed(s.s)
	}
	return s.s.At, s.s.OK()
}

// Sent is one record that was passed to a producer.
type Sent struct {
	Topic, Key, Value string
	by                *Producer
	s                 *scripted.Sent
	at                time.Duration // when it was sent
	txn               *transaction  // nil without a transaction
}

// Producer starts a producer on its own node, which faults can target by name. Options change its
// client.ProducerConfig: use [Acks] or your own function. The test prints a note if you set a field that can have no
// effect. In Run, each record carries 32 extra bytes for the checkers, which count towards size limits.
//
// For a custom partitioner, set cfg.Partitioner = client.PartitionerFunc(f). f must not block. The test fails if f
// panics or returns a partition that doesn't exist.
func (c *Cluster) Producer(name string, change ...func(*client.ProducerConfig)) *Producer {
	defer c.own()()
	c.call("Producer %s", name)
	c.newClient(name)
	made := &Producer{c: c}
	p, err := c.stage.Producer(name, append(watchDurations(c, change), func(cfg *client.ProducerConfig) { made.required = int16(cfg.Acks) })...)
	c.must(err)
	made.p = p
	c.producers = append(c.producers, made)
	return made
}

// Acks is a producer option that sets acks to "all", "1" or "0". The last two also disable idempotence.
func Acks(acks string) func(*client.ProducerConfig) {
	return func(cfg *client.ProducerConfig) {
		switch acks {
		case "all":
			cfg.Acks = client.AcksAll
		case "1":
			cfg.Acks, cfg.EnableIdempotence = client.AcksLeader, false
		case "0":
			cfg.Acks, cfg.EnableIdempotence = client.AcksNone, false
		default:
			cfg.Acks = 2 // invalid value: Validate reports the valid ones
		}
	}
}

// Send queues a record. The result is updated as virtual time passes. The key selects the partition; records with an
// empty key are distributed round-robin. A record waits up to max.block.ms for its topic's metadata and for
// buffer.memory. In a service, Send blocks meanwhile; in the test function it always returns at once.
func (p *Producer) Send(topic, key, value string) *Sent {
	return p.SendTo(topic, -1, key, value)
}

// SendTo is Send with a given partition.
func (p *Producer) SendTo(topic string, partition int, key, value string) *Sent {
	return p.SendRecord(recordTo(topic, partition, key, value))
}

// block makes a service wait as Java's send does, until the producer has the topic's metadata and room for the record.
func (p *Producer) block(m *Sent) *Sent {
	returns := func() bool { return !scripted.SendBlocks(p.p, m.s) }
	for t := p.c.thread; t != nil && !returns(); {
		_ = t.until("", p.c.cfg.Limit, recheck, returns) // max.block.ms ends the wait
	}
	return m
}

func (p *Producer) send(topic string, partition int, key, value string) *Sent {
	return p.add(topic, key, value, p.p.Send(topic, int32(partition), keyBytes(key), p.c.valueBytes(value)))
}

// add notes a record that was passed to the client.
func (p *Producer) add(topic, key, value string, s *scripted.Sent) *Sent {
	at := time.Duration(p.c.stage.Now()) // during an event of the cluster, the clock of the goroutines may be ahead
	p.c.noteStep()
	m := &Sent{Topic: topic, Key: key, Value: value, by: p, at: at, s: s}
	p.sent = append(p.sent, m)
	return m
}

// keyBytes returns nil, a record without a key, for an empty key.
func keyBytes(key string) []byte {
	if key == "" {
		return nil
	}
	return []byte(key)
}

// valueBytes makes a value of the test the run's only copy of it. The caller owns the simulation.
func (c *Cluster) valueBytes(value string) []byte { return run.ValuesOf(c.stage).FromString(value) }

// SendEvery sends n records at a fixed interval in the background, starting now. record returns the key and value of
// record i, counting from 0.
func (p *Producer) SendEvery(every time.Duration, n int, topic string, record func(i int) (key, value string)) {
	records, sum := p.c.generate(n, record)
	if p.c.reversesFeeds() {
		slices.Reverse(records)
	}
	defer p.c.own()()
	at := p.c.stage.Now()
	p.due += n
	f := &feed{p: p, topic: topic, left: records}
	p.c.feeds = append(p.c.feeds, f)
	for i := range records {
		p.c.stage.At(at.Add(clock.Duration(every)*clock.Duration(i)), f.due)
	}
	p.c.call("%s sends %d records to %s, one every %v, sum %08x", p.p.Name(), n, topic, every, sum)
}

// Close waits until every sent record has an outcome, and then closes the producer. Later sends fail.
func (p *Producer) Close() { p.c.closeClient(p.name(), "producer", p.p) }

// closeClient waits until a client is closed. A second call has no effect.
func (c *Cluster) closeClient(name, kind string, which scripted.Closable) {
	closed := c.startClose(name, kind, which)
	c.block("Close of "+name, closed)
}

// closePatience is far above the default timeouts of a client.
const closePatience = 15 * time.Minute

func (c *Cluster) startClose(name, kind string, which scripted.Closable) (closed func() bool) {
	defer c.own()()
	c.call("%s closes its %s", name, kind)
	return scripted.CloseClient(which)
}

// Sent returns the records sent so far, in order.
func (p *Producer) Sent() []*Sent {
	defer p.c.own()()
	return slices.Clone(p.sent)
}

// AckedRecords returns the records acknowledged so far, in the order of sending.
func (p *Producer) AckedRecords() []*Sent {
	defer p.c.own()()
	return xslices.Filter(p.sent, (*Sent).Acked)
}

// Acked holds once n records have been acknowledged.
func (p *Producer) Acked(n int) Condition {
	return Condition{
		what:  fmt.Sprintf("%d records of %s acknowledged", n, p.p.Name()),
		holds: func(*Cluster) bool { return p.p.Acked() >= n },
		state: func(*Cluster) string { return fmt.Sprintf("%d of %d sent", p.p.Acked(), len(p.sent)) },
	}
}

// Settled holds once every record has been sent and is acknowledged, rejected or of unknown outcome.
func (p *Producer) Settled() Condition {
	return Condition{
		what:  "a result for every record of " + p.p.Name(),
		holds: func(*Cluster) bool { return p.due == 0 && p.p.Open() == 0 },
		state: func(*Cluster) string { return fmt.Sprintf("%d open, %d not sent yet", p.p.Open(), p.due) },
	}
}

// Done reports whether the record has its final outcome: acknowledged, rejected (see Refused) or unknown.
func (s *Sent) Done() bool {
	defer s.by.c.own()()
	return s.s.Done()
}

// Acked reports whether the record was acknowledged.
func (s *Sent) Acked() bool {
	defer s.by.c.own()()
	return s.s.OK()
}

// Refused reports whether the record was certainly not written.
func (s *Sent) Refused() bool {
	defer s.by.c.own()()
	return s.s.Outcome == history.Fail
}

// Unknown reports whether the record may or may not have been written, because no
// response arrived.
func (s *Sent) Unknown() bool {
	defer s.by.c.own()()
	return s.s.Outcome == history.Info
}

// Err returns the reason why the record was not acknowledged. It is nil if the record
// was acknowledged or has no outcome yet.
func (s *Sent) Err() error {
	defer s.by.c.own()()
	return s.s.Err
}

// Partition returns the partition of the record; -1 until it is chosen.
func (s *Sent) Partition() int {
	defer s.by.c.own()()
	return int(s.s.Partition)
}

// Offset returns the offset of an acknowledged record; -1 if it is not known.
func (s *Sent) Offset() int64 {
	defer s.by.c.own()()
	return s.s.Offset
}

// Consumer is a simulated consumer without a group, for the test function. After a kill and restart, it reads its
// partitions from the beginning again. A service uses a [StandaloneConsumer].
type Consumer struct {
	c *Cluster
	k *scripted.Consumer
}

// Consumer starts a consumer that belongs to no group, and reads all partitions of the topics from the beginning. It
// runs on its own node, which faults can target by name.
func (c *Cluster) Consumer(name string, topics ...string) *Consumer {
	defer c.own()()
	c.call("Consumer %s of %v", name, topics)
	c.newClient(name)
	k, err := c.stage.Consumer(name)
	c.must(err)
	for _, t := range topics {
		n := c.Partitions(t)
		if n == 0 {
			c.fatal(c.where(), "consumer %s: there is no topic %s", name, t)
		}
		for p := range n {
			k.Assign(t, int32(p), scripted.FromStart)
		}
	}
	return &Consumer{c: c, k: k}
}

// Seek sets the next offset that the consumer reads from a partition. The consumer need not be reading that partition
// yet.
func (k *Consumer) Seek(topic string, partition int, offset int64) {
	defer k.c.own()()
	k.c.call("%s seeks %s-%d@%d", k.k.Name(), topic, partition, offset)
	k.k.Assign(topic, int32(partition), offset)
}

// Records returns the records delivered so far, in order of delivery. Within a
// partition this is the order of offsets.
func (k *Consumer) Records() []Record {
	defer k.c.own()()
	return deliveredRecords(k.k.Records())
}

// deliveredRecords converts records of package cluster.
func deliveredRecords(rs []scripted.Record) []Record {
	return xslices.Map(rs, func(r scripted.Record) Record {
		got := promise.Record{Topic: r.Topic, Partition: int(r.Partition), Offset: r.Offset, At: time.Duration(r.At)}
		return Record(got.With(r.Key, r.Value).WithHeaders(r.Headers))
	})
}

// Delivered holds once n records have been delivered to the consumer.
func (k *Consumer) Delivered(n int) Condition {
	return Condition{
		what:  fmt.Sprintf("%d records delivered to %s", n, k.k.Name()),
		holds: func(*Cluster) bool { return len(k.k.Records()) >= n },
		state: func(*Cluster) string { return fmt.Sprintf("%d are", len(k.k.Records())) },
	}
}

// HasAllOf holds once the consumer has received every record that was acknowledged to p.
func (k *Consumer) HasAllOf(p *Producer) Condition {
	b, next := newBacklog(p), 0
	missing := func() *backlog {
		rs := k.k.Records()
		if next > len(rs) { // the consumer was restarted
			b, next = newBacklog(p), 0
		}
		for ; next < len(rs); next++ {
			b.seen.add(&rs[next])
		}
		return b
	}
	return Condition{
		what:  fmt.Sprintf("all acknowledged records of %s delivered to %s", p.p.Name(), k.k.Name()),
		holds: func(*Cluster) bool { return len(k.k.Records()) >= p.p.Acked() && missing().isEmpty() },
		state: func(*Cluster) string { return fmt.Sprintf("%d are missing", missing().size()) },
	}
}

// watchDurations returns one option that applies those of a client, and notes the tiny durations that they set.
func watchDurations[T any](c *Cluster, options []func(*T)) []func(*T) {
	return []func(*T){func(cfg *T) {
		usual := *cfg
		for _, change := range options {
			change(cfg)
		}
		found := testconfig.TinyDurations("", reflect.ValueOf(*cfg), reflect.ValueOf(usual))
		c.mu.Lock()
		defer c.mu.Unlock()
		c.seen.TinyDurations = xslices.Union(c.seen.TinyDurations, found)
	}}
}
