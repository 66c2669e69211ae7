package control

import "trial/internal/mutant"

// bugEXT10 is the mutant EXT-10 (KAFKA-13959): a broker is unfenced only when it has applied the last
// committed record, and not already when it has applied its registration. at is the offset that the
// broker has applied, registered that of its registration.
func (c *controller) bugEXT10(at, registered int64) int64 {
	if !mutant.Enabled || c.cfg.Mutant != mutant.EXT10 {
		return registered
	}
	last := max(c.n.q.HW()-1, registered)
	mutant.Infects(c.h, at >= registered && at < last)
	return last
}
