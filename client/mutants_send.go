package client

import "trial/internal/mutant"

// bugCLI03 is the mutant CLI-03 (KAFKA-3197). With one request in flight, the partition is not
// muted while its first batch waits for a retry, so the second batch is sent before it.
func (p *Producer) bugCLI03(q *sendQueue) bool {
	if !mutant.Enabled || p.cfg.Mutant != mutant.CLI03 || p.cfg.EnableIdempotence || p.cfg.MaxInFlight != 1 {
		return false
	}
	if q.waiting[0].attempts == 0 || !p.h.Now().Before(q.waiting[0].retryAt) {
		return false
	}
	return mutant.Infects(p.h, len(q.waiting) >= 2)
}

// bugIDM08 is the mutant IDM-08 (KAFKA-14359). A broker without state of the producer accepts
// any first sequence number, as Kafka's does. The mutant sends more batches before the first one is
// acknowledged.
func (p *Producer) bugIDM08() bool { return p.bug(mutant.IDM08) }

// bug reports whether a mutant is enabled. It is for mutants that have an effect whenever their code runs.
func (p *Producer) bug(id string) bool {
	if !mutant.Enabled || p.cfg.Mutant != id {
		return false
	}
	return mutant.Infects(p.h, true)
}

// bugSynV8 is the mutant SYN-V8: a batch that expires while it waits for a retry is dropped without
// a callback.
func (p *Producer) bugSynV8(b *batch) bool {
	if !mutant.Enabled || p.cfg.Mutant != mutant.SynV8 || b.attempts == 0 {
		return false
	}
	return mutant.Infects(p.h, true)
}
