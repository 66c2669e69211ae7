package kafka

import "trial/internal/mutant"

// bugEXT02 is the mutant EXT-02 (Redpanda PR 10492): a truncation does not lower the stored recovery
// point. After a crash, recovery trusts the segments below it, although they were written again since.
// higher reports whether the offset in the file is too high.
func (b *Broker) bugEXT02(p *hosted, c *checkpoint, higher bool) bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.EXT02 || c != &b.volumes[p.vol].checkpoints.recovery {
		return higher
	}
	mutant.Infects(b.h, higher)
	return false
}
