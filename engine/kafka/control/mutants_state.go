package control

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/internal/mutant"
)

// bugSyn06 is the mutant SYN-06: the controller stores only in memory that a broker is in a
// controlled shutdown.
func (d *decision) bugSyn06(r image.Record) bool {
	return d.c.bug(mutant.Syn06) && d.ed.Apply(r, d.next()) == nil
}

// bugSyn09 is the mutant SYN-09: the response to an ISR change does not wait until the change is
// committed.
func (c *controller) bugSyn09() bool {
	if !mutant.Enabled || c.cfg.Mutant != mutant.Syn09 {
		return false
	}
	mutant.Infects(c.h, c.workingImage.Offset() > c.committedEnd())
	return true
}

// bugSyn12 is the mutant SYN-12: every new record postpones the next check of the broker sessions.
func (c *controller) bugSyn12() {
	if c.bug(mutant.Syn12) {
		c.arm(&c.staleTimer, c.cfg.SessionTimeout/8)
	}
}

// bugSyn13 is the mutant SYN-13: a fenced broker stays fenced until it has applied all metadata.
func (c *controller) bugSyn13(req *kmsg.BrokerHeartbeatRequest) bool {
	if !mutant.Enabled || c.cfg.Mutant != mutant.Syn13 {
		return false
	}
	return mutant.Infects(c.h, req.CurrentMetadataOffset+1 < c.workingImage.Offset())
}

// bugSyn17 is the mutant SYN-17: a reassignment that adds no replica ends only with the next change of the
// partition.
func (x *partitionChange) bugSyn17() bool {
	return mutant.Enabled && len(x.adding) == 0 && len(x.p.Removing) == 0 && x.c.bug(mutant.Syn17)
}

// bugSyn30 is the mutant SYN-30: a change of a partition drops the members that the ELR already has.
func (x *partitionChange) bugSyn30(elr []int32) []int32 {
	if mutant.Enabled && len(elr) > 0 && x.c.bug(mutant.Syn30) {
		return nil
	}
	return elr
}

// bugSyn31 is the mutant SYN-31: the deletion of a config is confirmed, but no record is written.
func (c *controller) bugSyn31(im *image.Image, key image.ResourceKey, name string) bool {
	if !mutant.Enabled {
		return false
	}
	_, set := im.Config(key.Type, key.Name, name)
	return set && c.bug(mutant.Syn31)
}
