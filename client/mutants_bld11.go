package client

import "trial/internal/mutant"

// bugBLD11 is the mutant BLD-11 (KAFKA-16639): a member that leaves while a heartbeat is in flight does not
// send its last one. Its partitions have no owner until its session expires.
func (m *consumerMember) bugBLD11() bool {
	if !mutant.Enabled || m.k.cfg.Mutant != mutant.BLD11 {
		return false
	}
	return mutant.Infects(m.h, m.heartbeatInFlight)
}
