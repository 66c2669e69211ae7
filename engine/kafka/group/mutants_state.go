package group

import "trial/internal/mutant"

// bugSyn01 is SYN-01: a query of a committed offset restarts its retention time, but only in the
// memory of this coordinator.
func (c *Coordinator) bugSyn01(o *offset) {
	if now := c.env.WallMs(); o != nil && c.bug(mutant.Syn01, o.commitMs != now) {
		o.commitMs = now
	}
}

// bugSyn03 is SYN-03: the response to a member of a consumer group (KIP-848) does not wait until
// its new state is committed.
func (c *Coordinator) bugSyn03() bool { return c.bug(mutant.Syn03, true) }

// bugSyn10 is SYN-10: an offset that was committed in a transaction is returned without its leader
// epoch.
func (c *Coordinator) bugSyn10(o *offset) int32 {
	if o.producerID >= 0 && c.bug(mutant.Syn10, o.leaderEpoch >= 0) {
		return -1
	}
	return o.leaderEpoch
}

// bugSyn19 is SYN-19: the offsets of a group that never had members do not expire.
func (c *Coordinator) bugSyn19(g group) bool {
	classic, ok := g.(*classicGroup)
	return ok && classic.protocolType == "" && c.bug(mutant.Syn19, true)
}

// bugSyn20 is SYN-20: a group with members keeps the offsets of deleted topics.
func (c *Coordinator) bugSyn20(group string) bool {
	return !c.groups[group].empty() && c.bug(mutant.Syn20, len(c.offsets.byGroup[group]) > 0)
}

// bugSyn28 is SYN-28: a changed subscription has no effect until the next target assignment.
func (c *Coordinator) bugSyn28() bool { return c.bug(mutant.Syn28, true) }
