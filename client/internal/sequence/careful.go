package sequence

// This file has the rules that only a producer with client.ProducerConfig.Careful follows.

// InDoubt reports whether b may be in the log and a retry can still find out. That needs the next
// sequence number: the broker then appends the batch or recognizes it.
func (s *State) InDoubt(b *Batch) bool {
	return b.Sequenced && b.Unknown && !b.Refused && b.ProducerID == s.ProducerID && b.Epoch == s.Epoch && s.IsNext(b.Seq)
}

// RetryCarefully handles an error about sequence numbers. It returns whether b is sent again, and
// notes whether the partition needs a new producer epoch.
func (s *State) RetryCarefully(b *Batch, code int16, logStart int64) bool {
	if b.ProducerID != s.ProducerID || b.Epoch != s.Epoch {
		return false
	}
	switch code {
	case codeUnknownProducerID:
		// The broker lost the state of the producer. Without a log start offset in the response the
		// reason is unknown: send again.
		s.Renumber = s.Renumber || logStart >= 0
		return true
	case codeOutOfOrderSequence:
		if s.LastAcked >= 0 && Before(b.Seq, s.LastAcked) {
			// A log without any batch of the producer accepts any first sequence number, so a batch
			// after this one was appended. This one can now only fail as out of order. (Java's client
			// stops retrying when delivery.timeout.ms has passed.)
			return false
		}
		if s.Unresolved < 0 && !s.IsNext(b.Seq) {
			return true // an earlier batch has not been appended yet
		}
		if s.Unresolved < 0 || s.Unresolved == b.Seq {
			s.Renumber = true // a real gap in the sequence numbers
		}
		return true
	}
	return false
}

// OnFailed notes that b's messages were completed without an acknowledgement. If certain, no attempt
// had an effect, so its sequence number is a gap. Otherwise only the responses to later batches
// show whether there is a gap.
func (s *State) OnFailed(b *Batch, certain bool) {
	switch {
	case b.ProducerID != s.ProducerID || b.Epoch != s.Epoch:
	case certain:
		s.Renumber = true
	default:
		s.Expired(b)
	}
}
