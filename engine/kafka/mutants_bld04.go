package kafka

import (
	"trial/engine/kafka/internal/replica"
	"trial/internal/mutant"
)

// bugBLD04 is the mutant BLD-04 (KAFKA-14296): a broker in a controlled shutdown ignores that it has to
// follow another leader. So it acts as the leader until it ends. Only the coordinators stop.
func (b *Broker) bugBLD04(p *hosted) bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.BLD04 || !b.stopping || p.reg.Leader == b.cfg.NodeID {
		return false
	}
	mutant.Infects(b.h, p.part.Role() == replica.RoleLeader)
	b.updateCoordinator(p)
	return true
}
