package group

import "trial/internal/mutant"

// bugBLD22 is the mutant BLD-22 (KAFKA-19233): a member that the group still has cannot join again with epoch 0.
// lost says that epoch 0 is its previous epoch.
func (c *Coordinator) bugBLD22(m *consumerMember, lost bool) bool {
	fenced := m.epoch > 0 && !lost
	return c.bug(mutant.BLD22, fenced) && fenced
}
