package group

import (
	"trial/engine"
	"trial/internal/mutant"
)

// bugSyn21 is the mutant SYN-21: the session of a loaded member begins only with its next request. A member that
// has failed before is never removed.
func (c *Coordinator) bugSyn21(session *engine.Timer) {
	if c.bug(mutant.Syn21, true) {
		c.env.StopTimer(session)
	}
}
