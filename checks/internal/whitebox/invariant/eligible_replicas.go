package invariant

import (
	"trial/checks"
	"trial/engine/kafka/view"
)

// checkEligible checks W29 for two successive records of a partition. While the ISR is smaller than min.insync.replicas,
// the high watermark stays. So a replica that leaves the ISR then has all committed records, and is in the ELR until it
// may have lost some (KIP-966). No other replica is in the ELR.
func (c *Checker) checkEligible(p *partition, was *registration, f *view.PartitionRegistered) {
	if !c.cfg.ELR || f.PartitionEpoch != was.partitionEpoch+1 {
		return
	}
	c.r.w29.Evaluated++
	for _, m := range f.ELR {
		if has(f.ISR, m) || !has(was.isr, m) && !has(was.elr, m) {
			c.r.w29.Fail(-1, c.now, &checks.Subject{Partition: p.name, Node: m}, "n%d is in the ELR of %s in partition epoch %d, but the ISR is %v, and before that the ISR was %v and the ELR %v",
				m, p.name, f.PartitionEpoch, f.ISR, was.isr, was.elr)
		}
	}
	if p.topic.MinISRChanges || f.Unclean || f.Recovering || len(f.ISR) >= min(p.needed(), len(was.replicas)) || c.minISRChanged(p) {
		return
	}
	for _, m := range f.Replicas {
		if (has(was.isr, m) || has(was.elr, m)) && !has(f.ISR, m) && !has(f.ELR, m) && !c.mayHaveLost(p, m) {
			c.r.w29.Fail(-1, c.now, &checks.Subject{Partition: p.name, Node: m}, "n%d is not in the ELR %v of %s in partition epoch %d, although it has all committed records and the ISR %v is smaller than min.insync.replicas",
				m, f.ELR, p.name, f.PartitionEpoch, f.ISR)
		}
	}
}

// mayHaveLost reports whether a replica may have lost records, because its broker has crashed or its disk had a fault.
// The controller may then remove it from the ELR.
func (c *Checker) mayHaveLost(p *partition, id int32) bool {
	return c.departures.MayRegisterUnclean(id) || p.rep(c.node(id)).wiped
}

// minISRChanged reports whether min.insync.replicas of the topic or of a broker has changed since the partition was
// created. Such a change clears the ELR.
func (c *Checker) minISRChanged(p *partition) bool {
	for k, versions := range c.configs { // unordered: any one is enough
		if k.name == "min.insync.replicas" && (!k.topic || k.resource == p.topic.Name) && versions[len(versions)-1].offset > p.regs[0].offset {
			return true
		}
	}
	return false
}
