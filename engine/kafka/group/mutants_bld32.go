package group

import "trial/internal/mutant"

// bugBLD32 is the mutant BLD-32 (Kafka PR 451): the response to a waiting SyncGroup does not start a new
// session. The timeout of a waiting member is ignored, so a member that has failed meanwhile is never removed.
func (c *Coordinator) bugBLD32(m *classicMember) bool {
	expired := !m.timer.Armed()
	return c.bug(mutant.BLD32, expired) && expired
}
