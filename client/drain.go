package client

// A request to a broker contains the first batch of each of its partitions. It is sent as soon as
// one of them is ready (RecordAccumulator.ready, drainBatchesForOneNode).

// sendable reports whether the first batch of q is ready, so that a request is sent
// (RecordAccumulator.batchReady).
func (p *Producer) sendable(q *sendQueue) bool {
	if len(q.waiting) == 0 || p.muted(q) || p.backsOff(q, q.waiting[0]) {
		return false
	}
	b := q.waiting[0]
	return len(q.waiting) > 1 || b.closed || p.flushing || p.exhausted || p.txn != nil && p.txn.ending != nil ||
		!p.h.Now().Before(b.created.Add(p.cfg.Linger))
}

// muted reports whether the partition must wait for the response to its last batch. This is so with
// one request in flight (guaranteeMessageOrder).
func (p *Producer) muted(q *sendQueue) bool { return p.cfg.MaxInFlight == 1 && len(q.sent) > 0 }

func (p *Producer) backsOff(q *sendQueue, b *batch) bool {
	return b.Attempts > 0 && p.h.Now().Before(b.retryAt) && !p.leaderMoved(q, b)
}

// leaderMoved reports whether the metadata has a newer leader than the one that rejected the batch.
// Then the batch does not wait for its back-off (KIP-951).
func (p *Producer) leaderMoved(q *sendQueue, b *batch) bool {
	_, epoch, ok := p.leaderOf(q)
	return ok && epoch > b.EpochAt
}

// head returns the batch of q to send now, nil if there is none. If stop is true, the request gets
// no batches of the partitions after q either. That is a weakness of Java's client: a partition
// that waits for its sequence numbers delays the other partitions of its leader.
func (p *Producer) head(q *sendQueue) (b *batch, stop bool) {
	if len(q.waiting) == 0 || p.muted(q) {
		return nil, false
	}
	b = q.waiting[0]
	if p.backsOff(q, b) || p.txn != nil && !p.txn.maySend(q) {
		return nil, false
	}
	switch {
	case !p.cfg.EnableIdempotence:
		return b, false
	case p.cfg.Careful:
		if !p.maySendCarefully(q, b) {
			return nil, false
		}
	case !p.maySend(q, b):
		return nil, true
	}
	return b, false
}
