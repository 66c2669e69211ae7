package invariant

import (
	"slices"

	"trial/checks"
	"trial/engine/kafka/view"
)

// onHW checks a new high watermark: it lies within the log (W6) and does not go back (W5). Exception to
// W5: after a role change, a truncation or a restart, the high watermark of a follower may go back
// until the follower has received that of the leader.
func (c *Checker) onHW(n int, f *view.HWMoved) {
	p := c.part(&f.TP)
	r := p.rep(n)
	c.r.w6.Evaluated++
	if f.To > f.End || f.To > r.end && r.seen {
		c.r.w6.Fail(-1, c.now, p.where(f.To), "n%d moved the high watermark of %s to %d, but its log end offset is %d", c.id(n), p.name, f.To, min(f.End, max(r.end, 0)))
	}
	if f.To < r.start {
		c.r.w6.Fail(-1, c.now, p.where(f.To), "n%d moved the high watermark of %s to %d, but its log start offset is %d", c.id(n), p.name, f.To, r.start)
	}
	c.r.w5.Evaluated++
	switch {
	case f.Leader && (f.To < f.From || f.To < r.hw):
		c.r.w5.Fail(-1, c.now, p.where(f.To), "n%d, leader of %s in leader epoch %d, decreased its high watermark from %d to %d",
			c.id(n), p.name, f.LeaderEpoch, max(f.From, r.hw), f.To)
	case !f.Leader && f.To < f.From && r.hwGiven:
		c.r.w5.Fail(-1, c.now, p.where(f.To), "n%d, follower of %s in leader epoch %d, decreased its high watermark from %d to %d without a new leader epoch, truncation or restart",
			c.id(n), p.name, f.LeaderEpoch, f.From, f.To)
	}
	if r.hw, r.storedHW.offset = f.To, min(r.storedHW.offset, f.To); f.Leader {
		r.ledHW = f.To
	}
	if !f.Leader && f.To > f.From && p.leaderHas(f.LeaderEpoch, f.To) {
		r.hwGiven = true // from now on it follows the leader's high watermark, which never goes back
	}
	if !f.Leader && f.To > f.From && p.current(f.LeaderEpoch) {
		c.checkFollowed(n, p, f)
	}
	if !f.Leader || f.To <= f.From {
		return
	}
	if r.leadsFork() {
		r.extendFork(min(r.match, f.To), f.To)
		return
	}
	// After a move to another volume a leader restores its high watermark, and may commit more at once.
	if !c.justCopied(r) || p.current(f.LeaderEpoch) && f.To > p.trueHW {
		c.advanced(n, p, r, f)
	}
}

// leaderHas reports whether the leader of this epoch has reached the high watermark hw. If not, the
// follower got hw in a response of the previous leader, whose records it was still writing.
func (p *partition) leaderHas(epoch int32, hw int64) bool {
	for i := range p.reps {
		if l := &p.reps[i]; l.leading && l.epoch == epoch {
			return l.hw >= hw
		}
	}
	return false
}

// advanced checks a leader that increases its high watermark: W4, W2 and W3.
func (c *Checker) advanced(n int, p *partition, r *replica, f *view.HWMoved) {
	c.quorumSuperset(n, p, f)
	if f.To <= p.trueHW || !p.current(f.LeaderEpoch) && !p.inherited(r, f.To) {
		return // nothing new is committed, or the leader is still in an ended era
	}
	c.r.w2.Evaluated++
	if r.match < p.trueHW {
		c.r.w2.Fail(-1, c.now, p.where(r.match),
			"n%d, leader of %s in leader epoch %d, moved its high watermark to %d, but its log equals the committed log only below offset %d, not up to %d",
			c.id(n), p.name, f.LeaderEpoch, f.To, r.match, p.trueHW)
		c.shorten(p, r.match, f.LeaderEpoch)
	}
	c.commit(p, r, f.LeaderEpoch, f.To)
	for _, m := range f.MaximalISR {
		p.rep(c.node(m)).withdrawn = false
	}
	for i := range p.reps {
		if i != n && c.incomplete(p, i) {
			c.failComplete(p, i, checks.Say("n%d moved the high watermark", c.id(n)))
		}
	}
}

// commit commits a leader's records up to an offset, and checks their content.
func (c *Checker) commit(p *partition, r *replica, epoch int32, to int64) {
	from := p.trueHW
	p.commit(r, epoch, to)
	if !c.muted {
		c.onCommitted(p, from)
	}
}

// inherited reports whether the latest leader has the records of a deposed one up to an offset, and no election has lost
// any. A late fetch can then commit them on the deposed leader, as after a clean election.
func (p *partition) inherited(deposed *replica, end int64) bool {
	last, there := batchAt(deposed.log, end-1)
	return there && p.isComplete() && slices.ContainsFunc(p.reps, func(r replica) bool {
		own, _ := batchAt(r.log, end-1)
		return r.leading && r.epoch == p.led && own == last
	})
}

// quorumSuperset checks the part of W4 that no leader can know: its maximal ISR contains the controller's ISR and ELR,
// except replicas that became eligible too early (case N).
func (c *Checker) quorumSuperset(n int, p *partition, f *view.HWMoved) {
	c.r.w4.Evaluated++
	if p.reg.leader != c.id(n) || p.reg.leaderEpoch != f.LeaderEpoch || len(p.reg.isr) < p.needed() {
		return
	}
	for _, list := range [2][]int32{p.reg.isr, p.reg.elr} {
		for _, m := range list {
			if !has(f.MaximalISR, m) && p.member(m) && !c.f.Excuse(c.whyLagging(p, c.node(m)), "W4") {
				c.r.w4.Fail(-1, c.now, p.where(f.To),
					"n%d moved the high watermark of %s to %d with the maximal ISR %v, but the controller's ISR or ELR (partition epoch %d) includes n%d",
					c.id(n), p.name, f.To, f.MaximalISR, p.reg.partitionEpoch, m)
			}
		}
	}
}

// onFetched notes for W9 that a follower has caught up.
func (c *Checker) onFetched(n int, f *view.FollowerFetched) {
	p := c.part(&f.TP)
	r := p.rep(n)
	if !r.leading || r.epoch != f.LeaderEpoch {
		return
	}
	m := c.node(f.Follower)
	follower := p.rep(m)
	r = p.rep(n) // rep may have moved the replicas
	if f.Offset >= r.hw && f.Offset >= r.epochStart {
		e := f.BrokerEpoch
		if e < 0 {
			e, follower.admittedEarly = c.nodes[m].epoch, c.nodes[m].incarnation
		}
		// A paused leader may process an old fetch that an earlier incarnation of the follower sent.
		p.rep(m).admitted = max(p.rep(m).admitted, e)
		if f.Offset <= r.start && p.current(f.LeaderEpoch) {
			p.noteUndetectable(p.rep(m), f.Offset)
		}
	}
}
