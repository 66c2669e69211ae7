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
			q.seq.renumber = q.seq.resolve() || q.seq.renumber
		}
		if q.seq.renumber && p.txn != nil {
			p.txn.bump = true // the coordinator raises the epoch after the abort
			p.txn.mustAbort()
			continue
		}
		if !q.seq.renumber || len(q.waiting) > 0 && q.seq.inDoubt(q.waiting[0]) {
			continue
		}
		if q.seq.pid == p.pid && q.seq.epoch == p.epoch && p.pid >= 0 {
			p.bumpEpoch()
		}
		if p.pid >= 0 {
			q.seq.restart(p.pid, p.epoch, q.retries())
		}
	}
}

// inDoubt reports whether b may be in the log and a retry can still find out. That needs the next
// sequence number: the broker then appends the batch or recognizes it.
func (s *sequence) inDoubt(b *batch) bool {
	return b.sequenced && b.unknown && !b.refused && b.pid == s.pid && b.epoch == s.epoch && s.isNext(b.seq)
}

// maySendCarefully reports whether the sequence rules allow sending b now.
func (p *Producer) maySendCarefully(q *sendQueue, b *batch) bool {
	s := &q.seq
	if s.renumber {
		return len(q.sent) == 0 && s.inDoubt(b)
	}
	if b.sequenced {
		return q.isFirstInFlight(b) // batches are sent again one by one, in order
	}
	oldest, some := q.outstanding()
	if s.pid != p.pid || s.epoch != p.epoch {
		if some || s.unresolved >= 0 || len(q.sent) > 0 {
			return false
		}
		p.startSequence(s)
	}
	if s.unresolved >= 0 {
		return false
	}
	if !some {
		return true
	}
	// The broker recognizes only the last five batches of a producer. A limit on the batches in
	// flight, as in Java's client, is not enough: while one batch is retried, later batches that are
	// acknowledged at once would remove it from those five.
	return q.numbered-oldest < rememberedBatches && (!p.cfg.FirstBatchAlone || s.lastAcked >= 0)
}

// retryCarefully handles an error about sequence numbers. It returns whether b is sent again, and
// notes whether the partition needs a new producer epoch.
func (s *sequence) retryCarefully(b *batch, code int16, logStart int64) bool {
	if b.pid != s.pid || b.epoch != s.epoch {
		return false
	}
	switch code {
	case codeUnknownProducerID:
		// The broker lost the state of the producer. Without a log start offset in the response the
		// reason is unknown: send again.
		s.renumber = s.renumber || logStart >= 0
		return true
	case codeOutOfOrderSequence:
		if s.lastAcked >= 0 && seqBefore(b.seq, s.lastAcked) {
			// A log without any batch of the producer accepts any first sequence number, so a batch
			// after this one was appended. This one can now only fail as out of order. (Java's client
			// stops retrying when delivery.timeout.ms has passed.)
			return false
		}
		if s.unresolved < 0 && !s.isNext(b.seq) {
			return true // an earlier batch has not been appended yet
		}
		if s.unresolved < 0 || s.unresolved == b.seq {
			s.renumber = true // a real gap in the sequence numbers
		}
		return true
	}
	return false
}

// onFailed notes that b's messages were completed without an acknowledgement. If certain, no attempt
// had an effect, so its sequence number is a gap. Otherwise only the responses to later batches
// show whether there is a gap.
func (s *sequence) onFailed(b *batch, certain bool) {
	switch {
	case b.pid != s.pid || b.epoch != s.epoch:
	case certain:
		s.renumber = true
	default:
		s.expired(b)
	}
}
