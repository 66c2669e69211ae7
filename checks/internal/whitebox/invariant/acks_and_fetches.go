package invariant

import (
	"cmp"
	"math/bits"

	"trial/engine/kafka/view"
)

// onAcked checks W12: when a leader acknowledges a batch with acks=all, the batch is in its log,
// committed, and on at least min.insync.replicas replicas. Leaders of an ended era are not checked.
func (c *Checker) onAcked(n int, f *view.ProduceAcked) {
	p := c.part(&f.TP)
	r := p.rep(n)
	if f.Acks != -1 || !p.current(f.LeaderEpoch) {
		return
	}
	c.r.w12.Evaluated++
	fail := func(format string, args ...any) {
		args = append([]any{c.id(n), f.LeaderEpoch, p.name, f.Batch.Base}, args...)
		c.r.w12.Fail(-1, c.now, p.where(f.Batch.Base), "n%d (leader epoch %d) acknowledged the batch in %s at offset %d with acks=all, but "+format, args...)
	}
	// Kafka caps min.insync.replicas at the number of replicas. After a reassignment has raised that, a leader may not know it yet,
	// or acknowledge a retry of an earlier batch.
	needed := min(p.needed(), cmp.Or(p.fewestReplicas, p.needed()))
	mine, there := p.batchOrCleaned(r, f.Batch.Base, f.Batch.Last)
	if f.Batch.Base < r.start {
		return // a retry of a batch that retention or DeleteRecords has removed
	}
	switch {
	case f.Duplicate && !f.StillThere && !c.txnsComplete():
		// A coordinator may have given one producer epoch to two producers. The response has the offset of the other one's batch.
	case f.Duplicate && !f.StillThere && there && (p.topic.CompressionChanges || c.external) && mine.Base == f.Batch.Base && mine.Last == f.Batch.Last:
		// The checksum of the retry differs from that of the original. W16 has compared their sequence numbers.
	case f.Duplicate && !f.StillThere && there && p.mustAbort(mine):
		// onMarker checks this when the transaction ends.
	case !f.StillThere:
		fail("the batch is no longer there")
	case !there || mine.Base != f.Batch.Base || mine.Last != f.Batch.Last:
		fail("its log has no such batch (log end offset %d)", r.end)
	case !f.Duplicate && mine.CRC != f.Batch.CRC:
		fail("its log has the batch %s there", show(mine))
	case f.HW <= f.Batch.Last:
		fail("its high watermark is only %d", f.HW)
	case p.trueHW <= f.Batch.Last:
		fail("only records below offset %d are committed", p.trueHW)
	case len(f.MaximalISR) < needed:
		fail("the ISR is %v and %d in-sync replicas are required", f.MaximalISR, needed)
	default:
		i := p.committedAt(f.Batch.Base)
		if i == p.committed.Len() {
			fail("no batch is committed there")
		} else if p.committed.At(i).Batch != mine {
			fail("the committed batch there is %s", show(p.committed.At(i).Batch))
		} else if copies := bits.OnesCount64(p.committed.At(i).copies); copies < needed {
			fail("only %d replicas have ever had it and %d are required", copies, needed)
		}
	}
}

// onServed checks W6 and the white-box part of L7 for a fetch response with records: a follower
// gets records up to the log end offset at most, a consumer up to the high watermark.
func (c *Checker) onServed(n int, f *view.FetchServed) {
	p := c.part(&f.TP)
	r := p.rep(n)
	c.checkPosition(n, p, f)
	c.checkRole(n, p, f)
	c.r.w6.Evaluated++
	if f.Follower >= 0 {
		if f.End > f.LEO || r.seen && f.End > r.end {
			c.r.w6.Fail(-1, c.now, p.where(f.End), "n%d returned records of %s to follower n%d up to offset %d, but its log end offset is %d",
				c.id(n), p.name, f.Follower, f.End, min(f.LEO, r.end))
		}
		return
	}
	if f.End == f.From && f.End <= f.HW {
		return
	}
	if f.Committed {
		c.servedCommitted(n, p, r, f)
	}
	hw := min(f.HW, f.Bound)
	if r.open {
		hw = min(hw, r.hw)
	}
	switch {
	case f.End > hw:
		c.r.w6.Fail(-1, c.now, p.where(f.End), "n%d (leader epoch %d) returned records of %s to a consumer up to offset %d, but its high watermark is %d",
			c.id(n), f.LeaderEpoch, p.name, f.End, hw)
	case !p.isComplete() && !r.leading && !r.hwGiven:
		// The high watermark of this follower is from the time before the loss. Kafka's follower keeps it until its
		// first fetch response, too.
	case p.current(f.LeaderEpoch) && f.End > p.trueHW:
		c.r.w6.Fail(-1, c.now, p.where(f.End), "n%d (leader epoch %d) returned records of %s to a consumer up to offset %d, but only the records below offset %d are committed",
			c.id(n), f.LeaderEpoch, p.name, f.End, p.trueHW)
	}
}

// onApplied checks W21: a replica uses a fetch response only if its leader epoch and its fetch
// offset are still those of the request.
func (c *Checker) onApplied(n int, f *view.FetchApplied) {
	c.r.w21.Evaluated++
	if f.AskedEpoch != f.NowEpoch || f.AskedOffset != f.NowOffset {
		p := c.part(&f.TP)
		c.r.w21.Fail(-1, c.now, p.where(f.NowOffset),
			"n%d applied a fetch response for %s that it had requested at offset %d in leader epoch %d, but it is now at offset %d in leader epoch %d",
			c.id(n), p.name, f.AskedOffset, f.AskedEpoch, f.NowOffset, f.NowEpoch)
	}
}
