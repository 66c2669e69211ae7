package replica

import (
	"slices"

	"trial/internal/mutant"
)

// mutantState is state that only mutants use.
type mutantState struct {
	epoch     bool       // REP-12, REP-14: fetch requests do not contain the leader epoch at the end of the log
	followers []follower // REP-05: state from the last leadership of this replica
	truncHW   bool       // REP-01: truncate to the high watermark when no operation of the log is in progress
	hwFile    int64      // LOG-11: base offset of the active segment when the high watermark changed
	acks1End  int64      // REP-25: end of the last batch produced with acks=1
}

// bugReached reports whether the mutant id is active.
func (p *Partition) bugReached(id string) bool {
	if !mutant.Enabled || p.mutant != id {
		return false
	}
	p.h.Probe("mutant.reached")
	return true
}

// bug is bugReached for a mutant that changes the result whenever it is reached.
func (p *Partition) bug(id string) bool {
	if !p.bugReached(id) {
		return false
	}
	p.h.Probe("mutant.infected")
	return true
}

// bugREP05Keep and bugREP05 are the mutant REP-05 (KIP-966): a leader keeps the
// state of its followers for its next leader epoch.
func (p *Partition) bugREP05Keep() {
	if mutant.Enabled && p.mutant == mutant.REP05 && len(p.followers) > 0 {
		p.mutantState.followers = slices.Clone(p.followers)
	}
}

func (p *Partition) bugREP05() {
	if len(p.mutantState.followers) == 0 || !p.bugReached(mutant.REP05) {
		return
	}
	for i := range p.followers {
		for _, old := range p.mutantState.followers {
			if old.id == p.followers[i].id && old.leo >= 0 {
				p.h.Probe("mutant.infected")
				p.followers[i] = old
			}
		}
	}
}

// bugREP12 is the mutant REP-12 (KAFKA-15510): a response without records deletes
// the epoch of the last fetched records, so that the next divergence is not detected.
func (p *Partition) bugREP12() {
	if p.bug(mutant.REP12) {
		p.mutantState.epoch = true
	}
}

// bugREP14 is the mutant REP-14 (KAFKA-7164): if the leader is the same as before, the
// follower does not compare epochs. But this leader may have followed another one
// meanwhile.
func (p *Partition) bugREP14(leader int32, newEpoch bool) {
	if newEpoch && p.role == RoleFollower && leader == p.leaderID && p.bug(mutant.REP14) {
		p.mutantState.epoch = true
	}
}

// bugREP13 is the mutant REP-13 (KAFKA-7415): a leader epoch is added to the epoch
// cache only with its first record.
func (p *Partition) bugREP13() bool { return p.bug(mutant.REP13) }

// bugREP16 is the mutant REP-16 (KAFKA-9491): a log that restarts at another offset keeps
// its high watermark.
func (p *Partition) bugREP16() bool { return p.bug(mutant.REP16) }

// bugREP20 is the mutant REP-20 (KAFKA-15021): the high watermark waits for
// followers that may not join the ISR, if they were caught up recently.
func (p *Partition) bugREP20() bool { return p.bug(mutant.REP20) }

// bugREP30 is the mutant REP-30 (KAFKA-10301): while the followers of a new
// assignment are being set, the high watermark is computed without any.
func (p *Partition) bugREP30(replicas []int32) {
	if slices.Equal(replicas, p.replicas) || !p.bugReached(mutant.REP30) {
		return
	}
	known, hw := p.followers, p.hw
	p.followers = nil
	p.advanceHW()
	p.followers = known
	if p.hw > hw {
		p.h.Probe("mutant.infected")
	}
}

// bugREP32 is the mutant REP-32 (KAFKA-15583), and a part of REP-21: the high
// watermark rises although the ISR has fewer members than min.insync.replicas.
func (p *Partition) bugREP32() bool {
	return p.bug(mutant.REP32) || p.bugReached(mutant.REP21)
}
