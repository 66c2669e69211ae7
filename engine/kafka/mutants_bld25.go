package kafka

import "trial/internal/mutant"

// bugBLD25 is the mutant BLD-25 (KAFKA-3330): a truncation does not lower the offset at which the next
// compaction starts. New records below it count as clean, so their keys never get into the offset map.
// right is the correct offset.
func (b *Broker) bugBLD25(p *hosted, right int64) int64 {
	if !mutant.Enabled || b.cfg.Mutant != mutant.BLD25 {
		return right
	}
	mutant.Infects(b.h, p.cleaned != right)
	return p.cleaned
}
