package kafka

import "trial/internal/mutant"

// bugBLD23 is the mutant BLD-23 (KAFKA-16297): the directory of a replica fails during a move, after the controller
// has got the new directory. The broker does not correct the assignment.
func (a *assignments) bugBLD23(p *hosted) bool {
	if !mutant.Enabled || a.b.cfg.Mutant != mutant.BLD23 || p.phase != failed || p.vol == nowhere {
		return false
	}
	a.b.h.Probe("mutant.reached")
	v := a.b.volumeOf(a.b.assignedDir(p.reg))
	moved := v != nil && v.id != p.vol && !v.offline
	if moved {
		a.b.h.Probe("mutant.infected")
	}
	return moved
}
