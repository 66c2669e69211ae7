package client

// splitBatch divides a batch that a broker rejected with MESSAGE_TOO_LARGE and queues the parts
// (RecordAccumulator.splitAndReenqueue, ProducerBatch.split). The parts keep the creation time and
// the sequence numbers of the batch. As in Java's client, the first split goes down to batch.size;
// parts that are rejected again are halved.
func (p *Producer) splitBatch(q *sendQueue, b *batch) {
	p.h.Probe("client.batch.split")
	t := q.topic
	t.saved = ratioOne - max(ratioOne, b.ratio)
	limit := p.cfg.BatchSize
	if b.split {
		limit = max(b.largest, b.Records.Len()/2)
	}
	parts := p.divide(t, b, limit)
	seq := b.Seq
	for _, part := range parts {
		part.closed, part.split, part.created = true, true, b.created
		part.SplitFrom(&b.Batch)
		if b.Sequenced {
			part.SetSequence(b.ProducerID, b.Epoch, seq)
			part.ordinal, seq = b.ordinal, part.NextSeq()
			if p.txn != nil {
				part.Records.SetTransactional()
			}
		}
	}
	for i := len(parts) - 1; i >= 0; i-- {
		q.requeue(parts[i])
	}
	b.msgs = b.msgs[:0]
	p.release(b)
	p.recycle(b)
}

// divide puts the messages of b into new batches of at most limit bytes each. Each batch has at
// least one message.
func (p *Producer) divide(t *sendTopic, b *batch, limit int) (parts []*batch) {
	var part *batch
	for _, m := range b.msgs {
		if part == nil || !p.fits(part, m) {
			part = p.newBatch(t, m, limit)
			parts = append(parts, part)
		}
		part.add(m)
	}
	return parts
}
