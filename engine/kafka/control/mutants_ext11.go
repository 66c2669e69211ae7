package control

import "trial/internal/mutant"

// bugEXT11 is the mutant EXT-11 (KAFKA-14618): the id of a snapshot has the offset of the last record
// that it contains, not the one after it. end is the correct offset.
func (e *emitter) bugEXT11(end int64) int64 {
	if !mutant.Enabled || e.n.cfg.Mutant != mutant.EXT11 || end < 2 {
		return end
	}
	mutant.Infects(e.n.h, true)
	return end - 1
}
