package client

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/record"
)

func newCompletedFetch(a *assignment, p *kmsg.FetchResponseTopicPartition, fr *responseBuffer, committed bool) *completedFetch {
	fr.refs++
	c := &a.fetched
	a.k.poll.arrivals++
	*c = completedFetch{frame: fr, data: p.RecordBatches, arrival: a.k.poll.arrivals, inTxn: c.inTxn[:0]}
	if committed {
		for _, t := range p.AbortedTransactions {
			c.aborted = append(c.aborted, abortedTxn{t.ProducerID, t.FirstOffset})
		}
		// Brokers send them ordered by first offset. Sort them anyway: skips depends on the order.
		for i := 1; i < len(c.aborted); i++ {
			for j := i; j > 0 && c.aborted[j].first < c.aborted[j-1].first; j-- {
				c.aborted[j], c.aborted[j-1] = c.aborted[j-1], c.aborted[j]
			}
		}
	}
	return c
}

// newResponseBuffer returns a responseBuffer with one reference.
func (k *Consumer) newResponseBuffer() *responseBuffer {
	f := k.freeBuffer
	if k.freeBuffer = nil; f == nil {
		f = new(responseBuffer)
	}
	f.refs = 1
	return f
}

func (k *Consumer) unref(f *responseBuffer) {
	if f.refs--; f.refs > 0 {
		return
	}
	if f.buf != nil {
		k.h.Release(f.buf)
	}
	f.buf, k.freeBuffer = nil, f
}

func (k *Consumer) dropCompleted(a *assignment) {
	if a.completed != nil {
		c := a.completed
		a.completed = nil
		k.unref(c.frame)
	}
}

// deliver hands out at most max.poll.records records. A later event continues with the rest. If the program polls,
// the records wait for EndPoll.
func (k *Consumer) deliver() {
	if k.poll.used {
		if k.poll.ready != nil && k.hasUnread() {
			k.poll.ready()
		}
		k.run()
		return
	}
	budget := k.cfg.MaxPollRecords
	for i := 0; i < len(k.parts) && !k.closed && budget > 0; i++ {
		a := k.parts[i]
		for a.completed != nil && !a.paused && budget > 0 && !k.closed {
			budget -= k.step(a)
		}
	}
	if k.closed {
		return
	}
	if budget <= 0 {
		k.h.SetTimer(&k.deliverTimer, k.h.Now())
	}
	k.run()
}

// step delivers one record, or finishes one batch, and returns how many records that counts as for
// max.poll.records.
func (k *Consumer) step(a *assignment) int {
	c := a.completed
	if c.batch == nil {
		return k.nextBatch(a, c)
	}
	var r record.Record
	ok, err := c.iter.Next(&r)
	if err != nil {
		k.corrupt(a, err)
		return 1
	}
	if !ok { // after compaction the batch may end after its last record
		a.readTo(max(a.offset, c.batch.NextOffset()), c.batch.LeaderEpoch())
		c.batch = nil
		return 0
	}
	if r.Offset < a.offset {
		return 0
	}
	a.readTo(r.Offset+1, c.batch.LeaderEpoch())
	k.record = Record{ // valid during the call, so its memory is reused
		Topic: a.topic, TopicID: a.id, Partition: a.partition, Offset: r.Offset, LeaderEpoch: c.batch.LeaderEpoch(),
		TimestampMs: r.Timestamp, Key: r.Key, Value: r.Value,
	}
	if r.NumHeaders() > 0 {
		k.headers = r.AppendHeaders(k.headers[:0])
		k.record.Headers = k.headers
	}
	k.poll.taken++
	k.cfg.OnRecord(&k.record)
	return 1
}

// nextBatch opens the next batch of the fetched data, or ends the data.
func (k *Consumer) nextBatch(a *assignment, c *completedFetch) int {
	b, rest, err := record.Next(c.data)
	if errors.Is(err, record.ErrShort) { // the broker truncates the last batch at the size limit
		k.dropCompleted(a)
		return 0
	}
	if err == nil {
		err = b.CheckHeader()
	}
	if err == nil && k.cfg.CheckCRCs {
		err = b.Check()
	}
	if err != nil {
		k.corrupt(a, err)
		return 1
	}
	c.data = rest
	if b.NextOffset() <= a.offset {
		return 1
	}
	if skip := c.skips(b); b.Control() || skip {
		if b.Control() {
			c.endTxn(b.ProducerID())
		}
		a.readTo(b.NextOffset(), b.LeaderEpoch())
		return 1
	}
	records, err := b.Records(a.plain)
	if err != nil {
		k.corrupt(a, err)
		return 1
	}
	if b.Codec() != record.None {
		a.plain = records
	}
	c.batch, c.iter = b, b.Walk(records)
	return 0
}

// skips reports whether a transactional batch belongs to an aborted transaction. Such a transaction
// begins at its first offset and ends at the next control batch of its producer.
func (c *completedFetch) skips(b record.Batch) bool {
	for len(c.aborted) > 0 && c.aborted[0].first <= b.LastOffset() {
		c.inTxn = append(c.inTxn, c.aborted[0].producer)
		c.aborted = c.aborted[1:]
	}
	if !b.Transactional() {
		return false
	}
	return slices.Contains(c.inTxn, b.ProducerID())
}

func (c *completedFetch) endTxn(producer int64) {
	for i, id := range c.inTxn {
		if id == producer {
			c.inTxn = append(c.inTxn[:i], c.inTxn[i+1:]...)
			return
		}
	}
}

// corrupt drops corrupt data. The partition is fetched again after a back-off.
func (k *Consumer) corrupt(a *assignment, err error) {
	k.h.Probe("client.fetch.corrupt")
	k.dropCompleted(a)
	k.backOff(a)
	k.report(a, &CorruptError{err})
}
