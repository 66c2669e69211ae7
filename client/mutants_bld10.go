package client

import "trial/internal/mutant"

// bugBLD10 is the mutant BLD-10 (KAFKA-10793): if not only the member but also a commit waits for a lookup
// of the coordinator, and the lookup fails, it counts as in progress permanently. So the member never finds
// the coordinator.
func (m *Member) bugBLD10() bool {
	if !mutant.Enabled || m.k.cfg.Mutant != mutant.BLD10 {
		return false
	}
	return mutant.Infects(m.h, len(m.commits) > 0)
}
