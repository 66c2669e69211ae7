package control

import (
	"trial/engine/kafka/control/image"
	"trial/internal/mutant"
)

// bugSynA1 is the mutant SYN-A1: a node does not update its authorizer if the new image has fewer ACLs.
func (a *applier) bugSynA1(old, im *image.Image, delta *image.Delta) {
	if !mutant.Enabled || a.n.cfg.Mutant != mutant.SynA1 || !delta.ACLs {
		return
	}
	if mutant.Infects(a.n.h, len(im.ACLs()) < len(old.ACLs())) {
		delta.ACLs = false
	}
}

// bugSynA2 is the mutant SYN-A2: a node that replaces its image by a snapshot keeps its authorizer.
func (a *applier) bugSynA2(delta *image.Delta) {
	if !mutant.Enabled || a.n.cfg.Mutant != mutant.SynA2 {
		return
	}
	if mutant.Infects(a.n.h, delta.ACLs && a.image.Offset() > 0) {
		delta.ACLs = false
	}
}

// bugSynA3 is the mutant SYN-A3: the controller confirms a new password for a user that has one, and does not write it.
func (c *controller) bugSynA3(d *decision, change *credentialChange) bool {
	if !mutant.Enabled || c.cfg.Mutant != mutant.SynA3 || change.set == nil {
		return false
	}
	return mutant.Infects(c.h, d.image().Credential(change.user, change.set.Mechanism) != nil)
}

// bugSynA5 is the mutant SYN-A5: a node does not apply the removal of a quota.
func (a *applier) bugSynA5(old, im *image.Image, delta *image.Delta) {
	if !mutant.Enabled || a.n.cfg.Mutant != mutant.SynA5 || !delta.ClientQuotas {
		return
	}
	if mutant.Infects(a.n.h, len(im.ClientQuotas()) < len(old.ClientQuotas())) {
		delta.ClientQuotas = false
	}
}
