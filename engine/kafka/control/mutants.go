package control

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/internal/mutant"
)

// bugREP23 is the mutant REP-23 (KAFKA-15586, KAFKA-18106): after an unclean shutdown a
// broker stays in the ELR, although it may have lost records.
func (c *controller) bugREP23(id int32) bool {
	if !mutant.Enabled || c.cfg.Mutant != mutant.REP23 {
		return false
	}
	c.h.Probe("mutant.reached")
	for _, t := range c.workingImage.Topics() {
		for _, p := range t.Partitions {
			if slices.Contains(p.ELR, id) || slices.Contains(p.ISR, id) {
				c.h.Probe("mutant.infected")
			}
		}
	}
	return true
}

// bugSynV2 is the mutant SYN-V2: a broker whose session has expired is unfenced only after
// it registers again, and it has no reason to do that.
func (c *controller) bugSynV2(s *session) bool {
	if !mutant.Enabled || c.cfg.Mutant != mutant.SynV2 {
		return false
	}
	return mutant.Infects(c.h, s.expired)
}

// bugSynV3 is the mutant SYN-V3: when a broker returns, the controller elects no leader
// for partitions without one.
func (c *controller) bugSynV3() bool {
	if !mutant.Enabled || c.cfg.Mutant != mutant.SynV3 {
		return false
	}
	mutant.Infects(c.h, c.leadsAny(image.NoLeader))
	return true
}

// bugSynC3 is the mutant SYN-C3: a node that is not the active controller does not pass on an
// image that differs from the last one only in its offset.
func (a *applier) bugSynC3(delta *image.Delta) bool {
	if !mutant.Enabled || a.n.cfg.Mutant != mutant.SynC3 || a.n.c.active || !delta.Empty() {
		return false
	}
	return mutant.Infects(a.n.h, true)
}

// bugCTL11 is the mutant CTL-11 (KAFKA-14275): applying a record fails on a standby controller,
// here at every 64th offset; the node logs the error and continues.
func (a *applier) bugCTL11(offset int64) bool {
	if !mutant.Enabled || a.n.cfg.Mutant != mutant.CTL11 || a.n.c.active || offset%64 != 63 {
		return false
	}
	mutant.Infects(a.n.h, true)
	a.n.h.Logf(engine.Warn, "error while applying the record at offset %d", offset)
	return true
}

// bugREP07 is the mutant REP-07: the controller accepts an ISR change for an earlier partition
// epoch.
func (c *controller) bugREP07() bool { return c.bug(mutant.REP07) }

// bug reports whether the mutant id is active, which changes the result at every call.
func (c *controller) bug(id string) bool {
	if !mutant.Enabled || c.cfg.Mutant != id {
		return false
	}
	return mutant.Infects(c.h, true)
}

// bugREP09 is the mutant REP-09: the controller adds fenced brokers, and those in controlled
// shutdown, to the ISR.
func (c *controller) bugREP09(eligible bool) bool {
	if !mutant.Enabled || c.cfg.Mutant != mutant.REP09 {
		return eligible
	}
	mutant.Infects(c.h, !eligible)
	return true
}

// bugCTL10 is the mutant CTL-10 (KAFKA-7235, KAFKA-16952): any process of a registered broker
// counts as the registered one, and gets the broker epoch of an earlier process.
func (c *controller) bugCTL10(same bool) bool {
	if !mutant.Enabled || c.cfg.Mutant != mutant.CTL10 {
		return same
	}
	mutant.Infects(c.h, !same)
	return true
}

// bugCTL14 is the mutant CTL-14 (KAFKA-14154): a node that is not the active controller returns an
// error after which the leader of a partition never retries its ISR change.
func (c *controller) bugCTL14(req kmsg.Request) bool {
	_, alters := req.(*kmsg.AlterPartitionRequest)
	return (alters || req == nil) && c.bug(mutant.CTL14)
}

// bugREP22 is the mutant REP-22: any live replica may become leader when the ISR is empty, although
// unclean leader election is disabled.
func (x *partitionChange) bugREP22() bool { return mutant.Enabled && x.c.cfg.Mutant == mutant.REP22 }

// bugREP22Elected reports an election that only REP-22 allows.
func (x *partitionChange) bugREP22Elected(unclean bool) {
	if unclean && x.elect != electUnclean {
		x.c.bug(mutant.REP22)
	}
}

// bugCTL13 is the mutant CTL-13 (KAFKA-15665): a reassignment completes as soon as one new replica
// is in sync.
func (x *partitionChange) bugCTL13(isr []int32) bool {
	return mutant.Enabled && slices.ContainsFunc(x.adding, func(r int32) bool { return slices.Contains(isr, r) }) && x.c.bug(mutant.CTL13)
}

// bugCTL09 is the mutant CTL-09: records are applied before they are committed. hw is the correct
// limit.
func (a *applier) bugCTL09(hw int64) int64 {
	if !mutant.Enabled || a.n.cfg.Mutant != mutant.CTL09 {
		return hw
	}
	mutant.Infects(a.n.h, a.n.log.End() > hw)
	return a.n.log.End()
}

// bugCTL09Apply lets CTL-09 continue after a record that does not fit the image. The image is wrong
// already, and continuing shows that.
func (a *applier) bugCTL09Apply(err error) error {
	if mutant.Enabled && a.n.cfg.Mutant == mutant.CTL09 && errors.Is(err, image.ErrBadRecord) {
		return nil
	}
	return err
}

// bugLocate reports whether the log may lack records that the applier needs next. Only mutants
// cause this.
func (a *applier) bugLocate() bool { return mutant.Enabled }
