package client

import "slices"

// stickyPartition chooses the partition of messages without partition and key (BuiltInPartitioner,
// KIP-794). After batch.size bytes for one partition it chooses another one at random. Partitions
// with fewer waiting batches are more likely.
type stickyPartition struct {
	at    int32 // -1: none yet
	bytes int   // sent to this partition
	// ids are the partitions to choose from, and weights the running sum of their weights. Without
	// weights all partitions that have a leader are equally likely.
	ids     []int32
	weights []int64
}

// place chooses the partition of a message. sticky reports whether stickyPartition chose it.
func (p *Producer) place(t *sendTopic, meta *topicMeta, m *Message) (q *sendQueue, sticky bool) {
	switch {
	case m.Partition >= 0:
		return p.queue(t, meta, m.Partition), false
	case p.cfg.Partitioner != nil:
		return p.queue(t, meta, p.choose(meta, m)), false
	case m.Key != nil:
		return p.queue(t, meta, KeyPartition(m.Key, int32(len(meta.parts)))), false
	}
	s := &t.sticky
	if s.at < 0 || int(s.at) >= len(meta.parts) {
		p.nextSticky(s, meta)
	}
	q = p.queue(t, meta, s.at)
	if q.openBatch() == nil && s.bytes >= p.batchSize() { // the change had to wait until the batch was full or sent
		p.nextSticky(s, meta)
		q = p.queue(t, meta, s.at)
	}
	return q, true
}

// updateSticky counts the bytes of the sticky partition. After batch.size bytes it chooses another
// partition as soon as the batch is full, and after twice as many bytes at once
// (updatePartitionInfo).
func (p *Producer) updateSticky(t *sendTopic, meta *topicMeta, q *sendQueue, bytes int) {
	s := &t.sticky
	s.bytes += bytes
	if s.bytes >= 2*p.batchSize() || s.bytes >= p.batchSize() && q.openBatch() == nil {
		p.nextSticky(s, meta)
	}
}

func (p *Producer) batchSize() int { return max(p.cfg.BatchSize, 1) }

func (p *Producer) nextSticky(s *stickyPartition, meta *topicMeta) {
	s.bytes = 0
	if n := len(s.weights); n > 0 {
		drawn := p.rng.N(s.weights[n-1])
		s.at = s.ids[slices.IndexFunc(s.weights, func(w int64) bool { return w > drawn })]
		return
	}
	s.at = choose(p.rng, int32(len(meta.parts)), meta.available())
}

// updateWeights computes the weights of the partitions from the numbers of their waiting batches. It
// needs a queue for each partition (RecordAccumulator.partitionReady, updatePartitionLoadStats).
func (p *Producer) updateWeights(t *sendTopic) {
	s, meta := &t.sticky, p.topicMeta(t)
	s.ids, s.weights = s.ids[:0], s.weights[:0]
	if meta == nil || len(meta.parts) < 2 || len(t.queues) < len(meta.parts) || slices.Contains(t.queues, nil) {
		return
	}
	most, equal := 0, true
	for i, q := range t.queues {
		if _, _, led := p.c.Leader(t.name, int32(i)); led {
			s.ids = append(s.ids, int32(i))
			s.weights = append(s.weights, int64(len(q.waiting)))
			most = max(most, len(q.waiting))
			equal = equal && int64(len(q.waiting)) == s.weights[0]
		}
	}
	if len(s.ids) == 0 || equal && len(s.ids) == len(t.queues) {
		s.ids, s.weights = s.ids[:0], s.weights[:0]
		return
	}
	sum := int64(0)
	for i, w := range s.weights {
		sum += int64(most) + 1 - w
		s.weights[i] = sum
	}
}

// available lists the partitions that have a leader.
func (t *topicMeta) available() (list []int32) {
	for i := range t.parts {
		if t.parts[i].leader >= 0 {
			list = append(list, int32(i))
		}
	}
	return list
}
