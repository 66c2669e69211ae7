package group

import "trial/internal/mutant"

// bugBLD21 is the mutant BLD-21 (KAFKA-10401): a coordinator does not load the time at which a classic group
// entered its state. The offsets of an empty group then expire by their commit time.
func (c *Coordinator) bugBLD21(g *classicGroup) {
	if !c.loaded && c.bug(mutant.BLD21, g.phaseStartMs >= 0) {
		g.phaseStartMs = -1
	}
}
