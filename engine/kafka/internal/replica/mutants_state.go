package replica

import "trial/internal/mutant"

// bugSyn18 is the mutant SYN-18: a follower that has not fetched in the current leader epoch stays in the ISR.
func (p *Partition) bugSyn18(f *follower) bool {
	return f != nil && f.fetchedAt == never && p.bug(mutant.Syn18)
}
