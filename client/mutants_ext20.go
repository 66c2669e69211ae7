package client

import "trial/internal/mutant"

// bugEXT20 is the mutant EXT-20 (KAFKA-5443): the end of a batch does not move the position, only a record
// does. If compaction has removed the last records of a batch, or if it has none for the program, the
// consumer fetches it again. next is the offset after the batch.
func (k *Consumer) bugEXT20(a *assignment, next int64) bool {
	if !mutant.Enabled || k.cfg.Mutant != mutant.EXT20 {
		return false
	}
	mutant.Infects(k.h, a.offset < next)
	return true
}
