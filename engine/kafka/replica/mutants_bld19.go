package replica

import "trial/internal/mutant"

// bugBLD19 is the mutant BLD-19 (KAFKA-2143): after OFFSET_OUT_OF_RANGE a follower whose log is not longer than the
// leader's deletes its whole log, although the leader still has the records after its end.
func (f *Fetcher) bugBLD19(p *Partition) bool {
	if !mutant.Enabled || !p.bugReached(mutant.BLD19) {
		return false
	}
	f.h.Probe("mutant.infected")
	return true
}
