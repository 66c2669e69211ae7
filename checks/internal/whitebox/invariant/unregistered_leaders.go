package invariant

import (
	"slices"

	"trial/checks"
	"trial/engine/kafka/view"
	"trial/internal/weakness"
)

// A broker that restarts within its session leads in its old leader epoch until the controller fences it. Only its coordinators
// write then. If it has lost records, they get the offsets and the leader epoch of the lost ones, so the next leader can't tell that
// this replica differs from its own.

// leadsWithoutRecords excuses W2 for an unregistered leader that lacks committed records.
func (c *Checker) leadsWithoutRecords(p *partition, r *replica) bool {
	return r.unregistered > 0 && r.match < p.trueHW && c.f.Excuse(weakness.UnregisteredLeader, "W2")
}

// onUnregisteredAppend excuses W1 for a batch that replaces one which the leader has lost.
func (c *Checker) onUnregisteredAppend(n int, p *partition, b view.Batch) {
	r, known := p.rep(n), &p.epochLog(b.LeaderEpoch).batches
	if known.Len() == 0 || known.At(known.Len()-1).Last < b.Base || !c.f.Excuse(weakness.UnregisteredLeader, "W1") {
		return
	}
	if !r.diverges() {
		r.overwritten.From = b.Base
	}
	r.overwritten.To = b.Last + 1
	p.twins = append(p.twins, &knownBatch{Batch: b})
	c.note(n, p, checks.Weakness{Kind: weakness.UnregisteredLeader, Ranges: []checks.Range{{From: b.Base, To: b.Last + 1}}})
}

func (l *logModel) twin(b view.Batch) *knownBatch {
	if i := slices.IndexFunc(l.twins, func(o *knownBatch) bool { return o.Batch == b }); i >= 0 {
		return l.twins[i]
	}
	return nil
}

// diverges reports whether a replica has records of an unregistered leader in place of those that it had lost.
func (r *replica) diverges() bool { return r.overwritten.From < r.overwritten.To }

// noteOverwritten excuses W3 for a follower that keeps such records, because its leader has accepted a fetch after them.
func (c *Checker) noteOverwritten(p *partition, r *replica, fetched int64) {
	if to := r.overwritten.To; r.diverges() && r.differed < to && to <= fetched && c.f.Excuse(weakness.UnregisteredLeader, "W3") {
		r.differs(to)
		p.follow(r)
	}
}

// noteOverwrittenLeader handles a new leader with such records. Its coordinator loads a wrong state, unless later records have
// replaced all keys of both versions. That ends an era, and makes the log untrusted.
func (c *Checker) noteOverwrittenLeader(p *partition, r *replica, f *view.BecameLeader) {
	end := checks.EraEnd{Part: p.part(), Epoch: f.LeaderEpoch, Offset: r.overwritten.From, FromSeq: r.lostBy.seq, Ranges: []checks.Range{r.overwritten}}
	c.divergent = append(c.divergent, end) // without a loss case it only lets followers copy these records
	if p.state != checks.Untrusted && !p.supersedes(r.overwritten) {
		c.lower(&p.logModel, checks.Untrusted)
		end.Case, end.Ranges = string(weakness.UnregisteredLeader), nil
		c.corruptLoads = append(c.corruptLoads, end)
	}
}

// supersedes reports whether each record that was ever at some offsets of a compacted log has a committed successor.
func (p *partition) supersedes(offsets checks.Range) bool {
	if p.cleaned == nil {
		return false
	}
	batches := slices.DeleteFunc(slices.Clone(p.twins), func(o *knownBatch) bool { return o.Last < offsets.From || o.Base >= offsets.To })
	for i := p.committedAt(offsets.From); i < p.committed.Len() && p.committed.At(i).Base < offsets.To; i++ {
		batches = append(batches, p.committed.At(i))
	}
	return !slices.ContainsFunc(batches, func(o *knownBatch) bool {
		return o.Control || o.producer.Transactional || slices.ContainsFunc(o.records, func(r keyedRecord) bool {
			same := p.cleaned.byKey[r.key]
			return len(same) == 0 || same[len(same)-1].offset < offsets.To
		})
	})
}
