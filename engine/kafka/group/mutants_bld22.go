package group

import "trial/internal/mutant"

// bugBLD22 is the mutant BLD-22 (KAFKA-19233): the coordinator fences a known member that rejoins with epoch 0.
// lostResponse is true if 0 is the previous epoch of the member, which the coordinator still accepts.
func (c *Coordinator) bugBLD22(m *consumerMember, lostResponse bool) bool {
	fenced := m.epoch > 0 && !lostResponse
	return c.bug(mutant.BLD22, fenced) && fenced
}
