package state

import "trial/internal/mutant"

// bug reports whether the mutant id is active. differs is whether it has an effect in this case.
func (c *Coordinator) bug(id string, differs bool) bool {
	if !mutant.Enabled || c.settings.Mutant != id {
		return false
	}
	mutant.Infects(c.env, differs)
	return true
}

// bugSHR06 is SHR-06 (KAFKA-17796): the leader epoch of a read is kept only in memory.
func (c *Coordinator) bugSHR06(e *entry, leaderEpoch int32) bool {
	if !c.bug(mutant.SHR06, true) {
		return false
	}
	e.fence = leaderEpoch
	return true
}

// bugSynS5 is SYN-S5: a snapshot has only the batches of the write that causes it.
func (c *Coordinator) bugSynS5(earlier []Batch) []Batch {
	if c.bug(mutant.SynS5, len(earlier) > 0) {
		return nil
	}
	return earlier
}
