package client

// As in Java's BufferPool, a batch holds batch.size bytes of buffer.memory from its first message until its
// result, or more if that message is larger. A message that waits for metadata holds its own size.

// HasRoom reports whether buffer.memory has room for a message, so that Send doesn't return ErrBufferFull. If it has
// none, the producer sends its batches without waiting for linger.ms, as Java's does while a send is blocked.
func (p *Producer) HasRoom(m *Message) bool {
	need := p.memoryFor(m)
	if p.tooLarge(m) || p.buffered+need <= p.cfg.BufferMemory {
		p.exhausted = false
		return true
	}
	p.exhausted, p.wanted = true, need
	p.wake(p.h.Now())
	return false
}

// tooLarge reports whether a message can never be sent (KafkaProducer.ensureValidRecordSize).
func (p *Producer) tooLarge(m *Message) bool {
	return m.sizeBound() > min(p.cfg.MaxRequestSize, p.cfg.BufferMemory)
}

// memoryFor returns the additional memory that a message needs. The choice of a custom partitioner isn't known in
// advance, so its messages need room for a new batch.
func (p *Producer) memoryFor(m *Message) int {
	t := p.topic(m.Topic)
	meta := p.topicMeta(t)
	if !placeable(meta, m) || len(t.pending) > 0 {
		return m.sizeBound()
	}
	partition := m.Partition
	if partition < 0 && p.cfg.Partitioner == nil {
		if partition = t.sticky.at; m.Key != nil {
			partition = KeyPartition(m.Key, int32(len(meta.parts)))
		}
	}
	if partition >= 0 && int(partition) < len(t.queues) && t.queues[partition] != nil {
		if b := t.queues[partition].openBatch(); b != nil && p.fits(b, m) {
			return 0
		}
	}
	return p.batchMemory(m)
}

// batchMemory returns the memory of a batch that begins with m.
func (p *Producer) batchMemory(m *Message) int {
	return min(max(p.cfg.BatchSize, m.sizeBound()), p.cfg.BufferMemory)
}

// release frees the memory of a batch.
func (p *Producer) release(b *batch) { p.buffered, b.memory = p.buffered-b.memory, 0 }

// announceSpace calls OnSpace once half of the memory is free again, and enough for the rejected message.
func (p *Producer) announceSpace() {
	if p.wanted == 0 || p.buffered > p.cfg.BufferMemory/2 || p.buffered+p.wanted > p.cfg.BufferMemory {
		return
	}
	p.exhausted, p.wanted = false, 0
	if p.cfg.OnSpace != nil {
		p.cfg.OnSpace()
	}
}
