package client

import "trial/internal/mutant"

// bugEXT22 is the mutant EXT-22 (KAFKA-3949): at the end of a rebalance the group leader forgets that its metadata have
// changed since it computed the assignment.
func (m *classicMember) bugEXT22() {
	if !mutant.Enabled || m.k.cfg.Mutant != mutant.EXT22 {
		return
	}
	if mutant.Infects(m.h, m.topicsChanged()) {
		m.partitionCounts = m.counts()
	}
}
