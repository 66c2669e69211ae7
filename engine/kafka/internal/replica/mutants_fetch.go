package replica

import "trial/internal/mutant"

// bugREP17 is the mutant REP-17 (KAFKA-8400): the leader stores the progress of a follower
// even if the read has failed and all its offsets are -1.
func (p *Partition) bugREP17(a *FetchArgs) {
	if !mutant.Enabled || p.mutant != mutant.REP17 || p.role != RoleLeader || p.Offline() || a.ReadOnly {
		return
	}
	if f := p.follower(a.Follower); f != nil {
		mutant.Infects(p.h, true)
		failed := *a
		failed.Offset = -1
		p.updateFetchState(f, &failed, -1)
		p.finish()
	}
}

// bugREP24 is the mutant REP-24: a follower serves records up to its log end.
func (p *Partition) bugREP24(a *FetchArgs) bool {
	if !mutant.Enabled || p.mutant != mutant.REP24 || a.Follower >= 0 || p.role != RoleFollower {
		return false
	}
	p.h.Probe("mutant.reached")
	return true
}

// bugREP03 is the mutant REP-03: fetches are not fenced by the leader epoch. With REP-19 this is so
// if the fetch session has not stored the epoch. epoch is the one in the request.
func (p *Partition) bugREP03(a *FetchArgs, epoch int32) int32 {
	if mutant.Enabled && a.Unfenced {
		return -1
	}
	if epoch < 0 || !p.bugReached(mutant.REP03) {
		return epoch
	}
	if epoch != p.leaderEpoch {
		p.h.Probe("mutant.infected")
	}
	return -1
}

// bugREP11 is the mutant REP-11: the leader stores the progress of a follower before it checks
// whether the follower must truncate.
func (p *Partition) bugREP11() bool { return p.bugReached(mutant.REP11) }

// bugREP02 is the mutant REP-02: the leader returns the end offset of a leader epoch without the
// epoch, as if that were always the requested one.
func (p *Partition) bugREP02(found, asked int32) int32 {
	if !p.bugReached(mutant.REP02) {
		return found
	}
	if found < asked {
		p.h.Probe("mutant.infected")
	}
	return asked
}

// bugREP02NoEpoch is the rest of REP-02: OffsetForLeaderEpoch, and the truncation of a follower.
func (p *Partition) bugREP02NoEpoch() bool { return p.bugReached(mutant.REP02) }

// bugREP18 is the mutant REP-18: a new leader returns its high watermark as the latest offset,
// although it may be lower than that of earlier leaders.
func (p *Partition) bugREP18() bool { return p.bug(mutant.REP18) }

// bugBound has the mutants that let a fetch read too far. bound is the correct limit, end the end
// of the log.
func (p *Partition) bugBound(a *FetchArgs, bound, end int64) int64 {
	if !mutant.Enabled || a.Follower >= 0 {
		return bound
	}
	if a.Committed {
		bound = p.bugTXN07(a, bound)
	}
	if p.bugReached(mutant.REP25) { // consumers read records that were produced with acks=1 and are not replicated
		if early := min(p.mutantState.acks1End, end); early > bound {
			p.h.Probe("mutant.infected")
			return early
		}
	}
	if p.bugREP24(a) || p.bugLOG10(a) || p.bugLOG11(a, bound) {
		if end > bound {
			p.h.Probe("mutant.infected")
		}
		return end
	}
	return bound
}

// bugREP25Note stores the end of a batch for REP-25.
func (p *Partition) bugREP25Note(acks int16, end int64) {
	if mutant.Enabled && acks == acksLeader {
		p.mutantState.acks1End = max(p.mutantState.acks1End, end)
	}
}

// bugLOG10 is the mutant LOG-10 (KAFKA-9835): if the high watermark is the end of the log, the read
// uses the end as its limit. It reads the end again after a concurrent append.
func (p *Partition) bugLOG10(a *FetchArgs) bool { return a.ToEnd && p.bugReached(mutant.LOG10) }

// bugLOG11 is the mutant LOG-11 (KAFKA-9196): the high watermark was the end of the log when a
// segment was rolled. Its file position is the end of the old segment, which does not limit a read
// of the new one.
func (p *Partition) bugLOG11(a *FetchArgs, bound int64) bool {
	return a.Offset == bound && p.log.SegmentBase(p.log.Next()) == bound && p.mutantState.hwFile < bound && p.bugReached(mutant.LOG11)
}

// bugLOG11Note stores the segment of the high watermark for LOG-11.
func (p *Partition) bugLOG11Note() {
	if mutant.Enabled {
		p.mutantState.hwFile = p.log.SegmentBase(p.log.Next())
	}
}

// bugREP27 is the mutant REP-27: a follower applies a response although its state has changed since
// the request.
func (f *Fetcher) bugREP27(p *Partition) bool {
	if !mutant.Enabled || f.cfg.Mutant != mutant.REP27 {
		return false
	}
	f.h.Probe("mutant.reached")
	if p.role != RoleFollower || p.ops > 0 || p.Gone() {
		return false // impossible even with the bug: there is no follower state
	}
	f.h.Probe("mutant.infected")
	return true
}

// bugREP28 is the mutant REP-28: corrupt records in a response end the fetcher, and with it the
// replication of all its partitions.
func (f *Fetcher) bugREP28() {
	if mutant.Enabled && f.cfg.Mutant == mutant.REP28 {
		mutant.Infects(f.h, true)
		f.dead = true
	}
}

// bugREP28Dead reports whether REP-28 has ended the fetcher.
func (f *Fetcher) bugREP28Dead() bool { return mutant.Enabled && f.dead }

// bugSynV17 is the mutant SYN-V17: a follower outside the ISR can be the preferred read replica.
func (p *Partition) bugSynV17() bool { return p.bug(mutant.SynV17) }
