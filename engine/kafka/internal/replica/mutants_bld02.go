package replica

import "trial/internal/mutant"

// bugBLD02 is the mutant BLD-02 (KAFKA-5522): the high watermark, not the last stable offset, is the upper
// bound for an offset query by timestamp of a `read_committed` consumer. bound is the correct one.
func (p *Partition) bugBLD02(bound int64, committed bool) int64 {
	if !committed || !p.bugReached(mutant.BLD02) {
		return bound
	}
	if bound < p.hw {
		p.h.Probe("mutant.infected")
	}
	return p.hw
}
