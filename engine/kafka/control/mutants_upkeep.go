package control

import (
	"trial/engine/kafka/control/image"
	"trial/internal/mutant"
)

// bugSyn23 is the mutant SYN-23: a metadata snapshot lacks the configs.
func (e *emitter) bugSyn23(r image.Record) bool {
	if !mutant.Enabled || e.n.cfg.Mutant != mutant.Syn23 {
		return false
	}
	_, config := r.(*image.ConfigRecord)
	return mutant.Infects(e.n.h, config)
}

// bugSyn24 is the mutant SYN-24: after a failover the active controller elects no preferred leaders.
func (c *controller) bugSyn24() bool {
	return mutant.Enabled && c.cfg.Mutant == mutant.Syn24 && len(c.n.apply.image.Topics()) > 0 && c.bug(mutant.Syn24)
}
