package client

// This file has the rules of ProducerConfig.Careful: a batch that the broker may have keeps its
// sequence number as long as a retry can find out whether the broker has it.

// resolveSequencesCarefully starts a new producer epoch where a partition needs one. It waits until no batch
// of the partition is in flight, because a response may still show what the broker has. A batch
// before the gap whose outcome is unknown is sent again first, with its old sequence number: with a
// new one the broker could not recognize a duplicate.
func (p *Producer) resolveSequencesCarefully() {
	for _, q := range p.queues {
		if len(q.sent) > 0 {
			continue
		}
		if _, some := q.outstanding(); !some {
			q.seq.Renumber = q.seq.Resolve() || q.seq.Renumber
		}
		if q.seq.Renumber && p.txn != nil {
			p.txn.bump = true // the coordinator raises the epoch after the abort
			p.txn.mustAbort()
			continue
		}
		if !q.seq.Renumber || len(q.waiting) > 0 && q.seq.InDoubt(&q.waiting[0].Batch) {
			continue
		}
		if q.seq.ProducerID == p.pid && q.seq.Epoch == p.epoch && p.pid >= 0 {
			p.bumpEpoch()
		}
		if p.pid >= 0 {
			q.restart(p.pid, p.epoch, q.retries())
		}
	}
}

// maySendCarefully reports whether the sequence rules allow sending b now.
func (p *Producer) maySendCarefully(q *sendQueue, b *batch) bool {
	s := &q.seq
	if s.Renumber {
		return len(q.sent) == 0 && s.InDoubt(&b.Batch)
	}
	if b.Sequenced {
		return q.isFirstInFlight(b) // batches are sent again one by one, in order
	}
	oldest, some := q.outstanding()
	if s.ProducerID != p.pid || s.Epoch != p.epoch {
		if some || s.Unresolved >= 0 || len(q.sent) > 0 {
			return false
		}
		p.startSequence(s)
	}
	if s.Unresolved >= 0 {
		return false
	}
	if !some {
		return true
	}
	// The broker recognizes only the last five batches of a producer. A limit on the batches in
	// flight, as in Java's client, is not enough: while one batch is retried, later batches that are
	// acknowledged at once would remove it from those five.
	return q.numbered-oldest < rememberedBatches && (!p.cfg.FirstBatchAlone || s.LastAcked >= 0)
}
