package group

import "trial/internal/mutant"

// bugSynG11 is the mutant SYN-G11: during an upgrade, a static member of the classic protocol keeps its instance id from its
// successor.
func (d *draft) bugSynG11(replaces bool) bool {
	return replaces && d.upgrades && d.c.bug(mutant.SynG11, true)
}

// bugSynR7 is the mutant SYN-R7: a SyncGroup for an outdated assignment gets INCONSISTENT_GROUP_PROTOCOL.
func (c *Coordinator) bugSynR7(code int16) int16 {
	if c.bug(mutant.SynR7, true) {
		return inconsistentGroupProtocol
	}
	return code
}
