package quorum

import (
	"cmp"
	"slices"
)

// Inconsistency describes an invariant that a member breaks between two events, or returns "". Most of them say that
// each step is in progress or has a timer. Otherwise only the next election would repair it.
func Inconsistency(m *Member) string {
	l := &m.leading
	switch {
	case !m.running || m.ended:
		return ""
	case m.appending < 0 || m.appending == 0 && !m.syncing && m.log.Next() != m.log.End():
		return "the appends are miscounted"
	case m.appending == 0 && !m.syncing && m.log.Synced() < m.log.End():
		return "records are not durable, and no sync is in progress"
	case m.store.isDurable() && len(m.durable)+len(m.pendingVotes) > 0:
		return "work waits for an election state that is durable"
	case m.role != Leader && (l.active || len(l.waitingFetches) > 0 || l.voterRequest != nil):
		return "requests wait at a former leader"
	case !slices.IsSortedFunc(m.snaps, func(a, b Snapshot) int { return cmp.Compare(a.End, b.End) }):
		return "the snapshots are not in order"
	}
	switch m.role {
	case Leader:
		return m.inconsistentLeader()
	case Prospective, Candidate:
		return m.inconsistentBallot()
	case Resigned:
		r := m.resigning.resignation
		if !m.timer.Armed() || !m.resigning.retry.Armed() && count(r.accepted)+count(r.asked) != len(r.voters) {
			return "a resigned leader does not tell every voter, or has no timeout"
		}
		if !slices.IsSortedFunc(r.successors, func(a, b *replicaState) int { return cmp.Compare(b.end, a.end) }) {
			return "a resigned leader does not prefer the longest logs"
		}
	case Follower:
		f := &m.following
		busy := f.inFlight || f.retry.Armed() || f.download != nil || m.appending > 0 || m.syncing || !m.store.isDurable()
		if !m.timer.Armed() || !busy && !f.leaderResigned {
			return "a follower does not fetch, or has no timeout"
		}
	case Unattached:
		if m.canBecomeCandidate() && !m.timer.Armed() && !m.syncing { // the voters of a fetched snapshot count when it is applied
			return "a voter without a leader has no election timeout"
		}
	}
	return ""
}

func (m *Member) inconsistentLeader() string {
	switch l := &m.leading; {
	case !slices.EqualFunc(l.voters, m.voters(), func(r *replicaState, v voter) bool { return r.ReplicaKey == v.ReplicaKey }):
		return "the leader counts other replicas than the voters"
	case m.needsOtherVoters() && (!l.checkQuorumTimer.Armed() || !l.beginTimer.Armed()):
		return "the leader does not watch the other voters"
	case l.written <= l.start || l.written > m.log.Next():
		return "the records of the leader end outside its epoch"
	case slices.ContainsFunc(l.waitingFetches, func(w *waitingFetch) bool { return !w.timer.Armed() }):
		return "a fetch waits without a timeout"
	}
	return ""
}

func (m *Member) inconsistentBallot() string {
	b := &m.ballot
	if b.won || !m.store.isDurable() {
		return ""
	}
	if !m.timer.Armed() {
		return "an election has no timeout"
	}
	for i := range b.voters {
		if n := count([]bool{b.granted[i], b.rejected[i], b.asked[i]}); n > 1 || n == 0 && !b.retry.Armed() {
			return "a voter is not asked for its vote, or is asked again"
		}
	}
	return ""
}
