package client

import "trial/internal/mutant"

// bugEXT15 is the mutant EXT-15 (librdkafka before 1.9.0). A broker that has just started may report a
// topic as unknown. The producer then forgets the sequence numbers of its partitions, and later begins
// at the first one again, in the same producer epoch. A broker can take the new batches for duplicates.
func (p *Producer) bugEXT15(q *sendQueue, t *topicMeta) {
	if !mutant.Enabled || p.cfg.Mutant != mutant.EXT15 || !p.cfg.EnableIdempotence || q.seq.pid < 0 {
		return
	}
	if t == nil || t.known || t.err != codeUnknownTopic || t.id == (TopicID{}) {
		return
	}
	mutant.Infects(p.h, q.seq.next != p.cfg.FirstSequence)
	q.seq = newSequence()
}
