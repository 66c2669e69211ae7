package client

import "trial/client/internal/sequence"

// enqueue adds a message to a batch of its partition. It returns false if the topic or the
// partition is not in the metadata yet.
func (p *Producer) enqueue(t *sendTopic, m *Message) bool {
	meta := p.topicMeta(t)
	if !placeable(meta, m) {
		return false
	}
	if m.TimestampMs == 0 {
		m.TimestampMs = p.h.WallMs()
	}
	q, sticky := p.place(t, meta, m)
	if m.Placed != nil {
		m.Placed(m, q.partition)
	}
	b := q.openBatch()
	if b != nil && !p.fits(b, m) {
		b.closed = true
		p.wake(p.h.Now())
		b = nil
	}
	if b == nil && p.cfg.Partitioner != nil && m.Partition < 0 && m.Key == nil {
		p.cfg.Partitioner.NewBatch(t.name)
	}
	size := 0
	if b == nil {
		b = p.newBatch(t, m, p.cfg.BatchSize)
		b.memory = p.batchMemory(m)
		p.buffered += b.memory
		q.waiting = append(q.waiting, b)
		p.wake(b.created.Add(p.cfg.Linger))
	} else {
		size = p.estimate(b)
	}
	b.add(m)
	if p.txn != nil {
		p.txn.addPartition(q)
	}
	if p.estimate(b) >= b.limit {
		b.closed = true
		p.wake(p.h.Now())
	}
	if sticky {
		p.updateSticky(t, meta, q, p.estimate(b)-size)
	}
	return true
}

// placeable reports whether the metadata has the topic and the partition of a message.
func placeable(meta *topicMeta, m *Message) bool {
	return meta != nil && meta.known && len(meta.parts) > 0 && m.Partition < int32(len(meta.parts))
}

func (p *Producer) choose(t *topicMeta, m *Message) int32 {
	n := int32(len(t.parts))
	i := p.cfg.Partitioner.Partition(t.name, m.Key, m.Value, n, t.available())
	if i < 0 || i >= n { // a user's partitioner may return any number: keep it in range
		i = ((i % n) + n) % n
	}
	return i
}

func (p *Producer) queue(t *sendTopic, meta *topicMeta, partition int32) *sendQueue {
	for int(partition) >= len(t.queues) {
		t.queues = append(t.queues, nil)
	}
	if t.queues[partition] == nil {
		q := &sendQueue{topic: t, partition: partition, id: meta.id, seq: sequence.New()}
		t.queues[partition] = q
		p.queues = append(p.queues, q)
	}
	return t.queues[partition]
}

// newBatch makes a batch with room for m and further messages. If the first message is larger than
// limit, the limit grows with it (RecordAccumulator.append).
func (p *Producer) newBatch(t *sendTopic, m *Message, limit int) *batch {
	var b *batch
	if n := len(p.free); n > 0 {
		b = p.free[n-1]
		p.free = p.free[:n-1]
		dst := b.Records.Bytes()[:0]
		if b.msgs == nil {
			b.msgs = b.completed
		}
		*b = batch{Records: b.Records, msgs: b.msgs[:0]}
		b.Records.Reset(dst)
	} else {
		b = &batch{msgs: make([]*Message, 0, 8)}
		b.Records.Reset(make([]byte, 0, min(limit, 1024))) // enough for most batches of a simulated run
	}
	b.created, b.ProducerID = p.h.Now(), -1
	b.limit, b.saved, b.ratio = max(limit, m.sizeBound()), t.saved, ratioOne
	return b
}

// recycle keeps the buffers of a finished batch for the next one.
func (p *Producer) recycle(b *batch) {
	if len(p.free) < 256 {
		p.free = append(p.free, b)
	}
}
