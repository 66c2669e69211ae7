package client

import "trial/internal/mutant"

// bugEXT21 is the mutant EXT-21 (KAFKA-7703): the response to an offset query sets the position of a partition that waits
// for one, although the application has since requested the other end of the log.
func (k *Consumer) bugEXT21(q positionQuery) bool {
	if !mutant.Enabled || k.cfg.Mutant != mutant.EXT21 || k.closed {
		return false
	}
	return mutant.Infects(k.h, q.a.state == needsOffset && q.asked != q.a.query)
}
