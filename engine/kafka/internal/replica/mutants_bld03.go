package replica

import "trial/internal/mutant"

// bugBLD03 is the mutant BLD-03 (Redpanda PR 315): the log end offset of a follower never falls on the
// leader, although the follower may have lost records. It returns the new value.
func (p *Partition) bugBLD03(known, fetched int64) int64 {
	if !p.bugReached(mutant.BLD03) || known <= fetched {
		return fetched
	}
	p.h.Probe("mutant.infected")
	return known
}
