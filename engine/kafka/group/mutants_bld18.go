package group

import "trial/internal/mutant"

// bugBLD18 is the mutant BLD-18 (KAFKA-19163): an empty group is deleted when all its committed offsets have
// expired, although an open transaction contains offsets for other partitions.
func (c *Coordinator) bugBLD18(g group, offsets groupOffsets, numExpired int) bool {
	if !c.bug(mutant.BLD18, false) || !g.empty() {
		return false
	}
	numCommitted := 0
	for _, po := range offsets { // unordered: they are counted
		if po.committed != nil {
			numCommitted++
		}
	}
	return numCommitted == numExpired && c.bug(mutant.BLD18, true)
}
