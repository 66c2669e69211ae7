package quorum

import "trial/internal/mutant"

// bugReached reports whether the mutant id is active.
func (m *Member) bugReached(id string) bool {
	if !mutant.Enabled || m.cfg.Mutant != id {
		return false
	}
	m.h.Probe("mutant.reached")
	return true
}

// bug is bugReached for a mutant that changes the result whenever it is reached.
func (m *Member) bug(id string) bool {
	if !m.bugReached(id) {
		return false
	}
	m.h.Probe("mutant.infected")
	return true
}

// bugCTL06 is the mutant CTL-06 (the behaviour before KIP-996): without pre-votes, a voter that has
// lost contact starts one election after another.
func (m *Member) bugCTL06() bool { return m.bug(mutant.CTL06) }

// bugCTL12 is the mutant CTL-12: it ignores the directory id, so that a replica on a new disk is
// taken for the replica that the same node had on another disk.
func (m *Member) bugCTL12(old, now ReplicaKey) bool { return old.ID == now.ID && m.bug(mutant.CTL12) }

// bugCTL03 is the mutant CTL-03 (KAFKA-12619): records of earlier epochs that a majority has count
// as committed before a majority has a record of this epoch.
func (m *Member) bugCTL03(hw int64) bool { return hw > m.hw && m.bug(mutant.CTL03) }

// bugSynW14 is the mutant SYN-W14: how many voters may lack a committed record is computed at the
// start of the epoch and not updated when the voters change. right is the number without the bug.
func (m *Member) bugSynW14(voters, right int) int {
	if !mutant.Enabled || m.cfg.Mutant != mutant.SynW14 {
		return right
	}
	first, _ := m.history.valuesBefore(m.leading.start)
	if len(first) == 0 || len(first)/2 == right {
		return right
	}
	mutant.Infects(m.h, len(first) < voters)
	return min(len(first)/2, voters-1)
}

// bugCTL01 is the mutant CTL-01: records count before they are synced. For the high watermark, the
// log of the leader ends at its last record. synced is the correct end.
func (m *Member) bugCTL01(synced int64) int64 {
	if mutant.Enabled && m.cfg.Mutant == mutant.CTL01 {
		return m.log.End()
	}
	return synced
}

// bugCTL01Lead updates the high watermark of a leader after an append, before the sync.
func (m *Member) bugCTL01Lead() {
	if m.bugReached(mutant.CTL01) {
		m.updateHW()
	}
}

// bugCTL01Settle lets a follower fetch again before its log is synced.
func (m *Member) bugCTL01Settle() bool { return m.bugReached(mutant.CTL01) }

// bugCTL01Fetch is the offset from which a follower fetches, which tells the leader what it has.
func (m *Member) bugCTL01Fetch(synced int64) int64 {
	if !mutant.Enabled || m.cfg.Mutant != mutant.CTL01 {
		return synced
	}
	if synced != m.log.End() {
		m.h.Probe("mutant.infected")
	}
	return m.log.End()
}

// bugCTL02 is the mutant CTL-02: a node that was the leader before its restart continues to lead in
// the same epoch.
func (m *Member) bugCTL02() bool { return m.bugReached(mutant.CTL02) }

// bugCTL04 is the mutant CTL-04: the file with epoch and vote is not synced, and nothing waits
// until it is durable.
func (s *store) bugCTL04() bool { return mutant.Enabled && s.mutant == mutant.CTL04 }

// bugCTL04Wait is CTL-04 where a change of role waits.
func (m *Member) bugCTL04Wait() bool { return m.bugReached(mutant.CTL04) }

// bugCTL04Vote is CTL-04 where the response to a granted vote waits.
func (m *Member) bugCTL04Vote() bool { return m.bug(mutant.CTL04) }

// bugCTL05 is the mutant CTL-05: a leader does not resign when no majority fetches from it.
func (m *Member) bugCTL05() bool { return m.bugReached(mutant.CTL05) }

// bugCTL09 is the mutant CTL-09: records are applied before they are committed.
func (m *Member) bugCTL09() {
	if mutant.Enabled && m.cfg.Mutant == mutant.CTL09 {
		m.OnCommit()
	}
}

// bugSynV10 is the mutant SYN-V10: the timeout for the fetches of a majority does not restart, so
// the leader resigns although a majority fetches.
func (m *Member) bugSynV10() bool { return m.bug(mutant.SynV10) }
