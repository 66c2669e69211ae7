package invariant

import (
	"trial/checks"
	"trial/engine"
	"trial/engine/kafka/view"
)

// followedHW is a high watermark of a follower that is checked with the next fact.
type followedHW struct {
	p    *partition // nil: there is none
	node int
	fact view.HWMoved
}

// checkFollowed checks W22 for a follower that has increased its high watermark. A leader cannot detect
// that the follower's log differs below the leader's log start offset. The follower deletes these records
// when it applies the same fetch response, just after it has moved its high watermark
// (ReplicaFetcherThread.processPartitionData). In this case the check waits for the next fact.
func (c *Checker) checkFollowed(n int, p *partition, f *view.HWMoved) {
	c.followDivergent(p, p.rep(n), f.LeaderEpoch)
	if r := p.rep(n); r.match < f.To && r.match < p.highestStart {
		c.followed = followedHW{p, n, *f}
		return
	}
	c.checkCovered(n, p, f.To, "moved its high watermark")
}

// endFollowed does the check that waits. If the next fact is the expected deletion, it must be applied first.
func (c *Checker) endFollowed() {
	w, was := c.followed, c.subject
	c.followed, c.subject = followedHW{}, subject{node: c.id(w.node), fact: w.fact}
	c.checkCovered(w.node, w.p, w.fact.To, "moved its high watermark")
	c.subject = was
}

// deletes reports whether a fact of a node is the deletion that the check waits for, or the change of the last stable
// offset that comes before it.
func (c *Checker) deletes(id engine.NodeID, f engine.Fact) bool {
	var tp view.TP
	switch f := f.(type) {
	case view.LogStartMoved:
		tp = f.TP
	case view.LastStableOffsetMoved:
		tp = f.TP
	default:
		return false
	}
	return int32(id) == c.id(c.followed.node) && c.part(&tp) == c.followed.p
}

// checkCovered checks W22 for a replica that has this high watermark after an event: the records below
// it are those of the committed log. Otherwise the replica may return uncommitted records to consumers,
// as a follower (KIP-392) or when it becomes leader.
func (c *Checker) checkCovered(n int, p *partition, hw int64, event string) {
	r := p.rep(n)
	c.r.w22.Evaluated++
	if hw <= r.end && hw > max(r.match, r.start) { // W6 checks that it is within the log
		c.r.w22.Fail(-1, c.now, p.where(r.match), "n%d %s: its high watermark in %s is %d, but its log equals the committed log only below offset %d, and %d is the end of the committed log",
			c.id(n), checks.Words(event), p.name, hw, r.match, p.trueHW)
	}
}
