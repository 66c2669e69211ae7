package replica

import "trial/internal/mutant"

// bugBLD19 is the mutant BLD-19 (KAFKA-2143): after OFFSET_OUT_OF_RANGE a follower whose log is not longer than the
// leader's deletes its whole log, although the leader still has the records after its end.
func (p *Partition) bugBLD19() bool { return p.bug(mutant.BLD19) }
