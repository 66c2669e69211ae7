package simtest

import (
	"hash/crc32"
	"math"

	"trial/client"
	"trial/sim/cluster/scripted"
)

// ProducerRecord is a record for SendRecord.
type ProducerRecord struct {
	Topic      string
	Partition  *int // such as new(2); with nil the key selects the partition, as in Send
	Key, Value string
	Tombstone  bool // the value is null; see [Producer.SendTombstone]
	Headers    []RecordHeader
}

// RecordHeader is a header of a record. Keys may repeat.
type RecordHeader struct{ Key, Value string }

// SendRecord is Send for a record with headers or a given partition.
func (p *Producer) SendRecord(r ProducerRecord) *Sent {
	defer p.c.own()()
	partition, key, value, headers := p.encode(r)
	return p.block(p.add(r.Topic, r.Key, r.Value, p.p.SendSkewed(r.Topic, partition, key, value, headers, 0)))
}

// SendRecord sends a record in the open transaction; see [Producer.SendRecord].
func (t *TransactionalProducer) SendRecord(r ProducerRecord) *Sent {
	defer t.p.c.own()()
	partition, key, value, headers := t.p.encode(r)
	s, err := scripted.SendInTransaction(t.t, r.Topic, partition, key, value, headers, 0)
	t.use("Send", err)
	m := t.p.add(r.Topic, r.Key, r.Value, s)
	m.txn = t.latest
	return t.p.block(m)
}

// encode checks a record, and returns its parts for the client.
func (p *Producer) encode(r ProducerRecord) (partition int32, key, value []byte, headers []client.Header) {
	c := p.c
	if c.thread == nil { // a service's Send blocks when its buffer is full
		c.must(c.fed.addSend(c.stage.Now(), len(r.Key)+len(r.Value)))
	}
	partition, key = client.AnyPartition, keyBytes(r.Key)
	if r.Partition != nil {
		if *r.Partition < 0 || *r.Partition > math.MaxInt32 {
			c.misuse("%s sends to partition %d, which can't exist", p.name(), *r.Partition)
		}
		partition = int32(*r.Partition)
	}
	if !r.Tombstone {
		value = c.valueBytes(r.Value)
	} else if r.Key == "" || r.Value != "" {
		c.misuse("SendTombstone of %s: a tombstone needs a key, and has no value", p.name())
	}
	for _, h := range r.Headers {
		headers = append(headers, client.Header{Key: h.Key, Value: []byte(h.Value)})
	}
	c.call("%s sends to %s %d: key %q, value of %d bytes, sum %08x, tombstone %v, headers %q",
		p.name(), r.Topic, partition, r.Key, len(value), crc32.ChecksumIEEE(value), r.Tombstone, r.Headers)
	return partition, key, value, headers
}

// recordTo returns a record for SendTo, in which a negative partition stands for none.
func recordTo(topic string, partition int, key, value string) ProducerRecord {
	r := ProducerRecord{Topic: topic, Key: key, Value: value}
	if partition >= 0 {
		r.Partition = &partition
	}
	return r
}

// Flush sends the records so far without waiting for linger.ms, and blocks until each has an outcome. As in Java, it
// reports no error, so check each [Sent].
func (p *Producer) Flush() {
	c := p.c
	leave := c.own()
	c.call("%s flushes", p.name())
	scripted.Flush(p.p)
	end := len(p.sent)
	leave()
	c.block("Flush of "+p.name(), func() bool {
		for p.settled < end && p.sent[p.settled].s.Done() {
			p.settled++
		}
		return p.settled >= end
	})
}

// Flush is [Producer.Flush]. It doesn't end the transaction.
func (t *TransactionalProducer) Flush() { t.p.Flush() }
