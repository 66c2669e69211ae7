package replica

import "trial/internal/mutant"

// bugSynW5 is the mutant SYN-W5: the high watermark of a leader follows the
// progress of its in-sync replicas, even if it falls.
func (p *Partition) bugSynW5(to int64) bool {
	if !mutant.Enabled || p.mutant != mutant.SynW5 {
		return false
	}
	p.h.Probe("mutant.reached")
	if to = max(to, p.log.Start()); to == p.hw {
		return false
	}
	p.h.Probe("mutant.infected")
	return true
}

// bugSynL5 is the mutant SYN-L5: as soon as too few replicas are in sync,
// waiting produces get the error for records that were not appended.
func (p *Partition) bugSynL5() {
	if !mutant.Enabled || p.mutant != mutant.SynL5 {
		return
	}
	if mutant.Infects(p.h, !p.waiting.empty()) {
		p.failWaiting(codeNotEnoughReplicas)
	}
}

// bugREP01 is the mutant REP-01 (Kafka before KIP-101): a new follower truncates its log to its
// high watermark. That lags, so the truncation removes committed records.
func (p *Partition) bugREP01() {
	if mutant.Enabled && p.mutant == mutant.REP01 {
		p.mutantState.truncHW = true
		if p.ops == 0 {
			p.bugREP01Truncate()
		}
	}
}

// bugREP01Truncate is the truncation of REP-01, if one is due.
func (p *Partition) bugREP01Truncate() bool {
	if !mutant.Enabled || !p.mutantState.truncHW || p.role != RoleFollower {
		return false
	}
	p.mutantState.truncHW = false
	mutant.Infects(p.h, p.hw < p.log.End())
	p.truncate(p.hw)
	return true
}

// bugREP31 is the mutant REP-31: when a leader becomes a follower, its waiting produces do not
// fail.
func (p *Partition) bugREP31() bool {
	if !p.bugReached(mutant.REP31) {
		return false
	}
	if !p.waiting.empty() {
		p.h.Probe("mutant.infected")
	}
	return true
}

// bugREP31Complete is the second part of REP-31: the high watermark of the follower completes these
// produces.
func (p *Partition) bugREP31Complete() bool { return mutant.Enabled && p.mutant == mutant.REP31 }

// bugREP04 is the mutant REP-04 (KAFKA-7128): a follower may join the ISR before it has reached the
// start of the leader epoch.
func (p *Partition) bugREP04() bool { return p.bug(mutant.REP04) }

// bugREP06 is the mutant REP-06: the high watermark does not wait for a replica that is being added
// to the ISR.
func (p *Partition) bugREP06() bool {
	return p.isr.proposed != nil && p.isr.proposed.added >= 0 && p.bugReached(mutant.REP06)
}

// bugREP09 is the mutant REP-09: fenced replicas, and those in controlled shutdown, may join the
// ISR.
func (p *Partition) bugREP09(eligible bool) bool {
	if !p.bugReached(mutant.REP09) {
		return eligible
	}
	if !eligible {
		p.h.Probe("mutant.infected")
	}
	return true
}

// bugREP21 is the mutant REP-21: produces with acks=all succeed although the ISR has fewer members
// than min.insync.replicas.
func (p *Partition) bugREP21() bool { return p.bug(mutant.REP21) }

// bugREP21After is REP-21 for a produce whose records are already appended.
func (p *Partition) bugREP21After() bool { return mutant.Enabled && p.mutant == mutant.REP21 }

// bugIDM04 is the mutant IDM-04 in a partition: see plog.Log.BugIDM04.
func (p *Partition) bugIDM04(code int16, data []byte) {
	if code == codeNotEnoughReplicas && p.bug(mutant.IDM04) {
		p.log.BugIDM04(data)
	}
}

// bugSynL11 is the mutant SYN-L11: deletions count before they are on the disk, whatever the
// setting is.
func (p *Partition) bugSynL11() bool { return p.bugReached(mutant.SynL11) }

// bugSynR4 is the mutant SYN-R4: NOT_ENOUGH_REPLICAS lasts until all replicas are in sync.
func (p *Partition) bugSynR4(acks int16) bool {
	return acks == acksAll && len(p.isr.committed) < len(p.replicas) && p.bug(mutant.SynR4)
}
