package kafka

import "trial/internal/mutant"

// bugEXT01 is the mutant EXT-01 (KAFKA-13194): only an open transaction limits the compaction, not the
// high watermark. right is the correct limit.
func (c *cleaner) bugEXT01(p *hosted, right int64) int64 {
	if !mutant.Enabled || c.b.cfg.Mutant != mutant.EXT01 {
		return right
	}
	limit := p.log.Stable(p.log.End())
	mutant.Infects(c.b.h, limit > right)
	return limit
}
