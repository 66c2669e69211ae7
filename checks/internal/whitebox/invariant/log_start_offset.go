package invariant

import (
	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// Removals is a *removal.Account. The interface hides its generic types, which each importer of Checker would compile again.
type Removals interface {
	SetJumps(jumps checks.Jumps)
	Allow(key checks.Part, surplus int64)
	FirstRequired(key checks.Part, keep checks.Retention, from, to, before int64, at clock.Instant) (offset int64, found bool)
	RequiredBelow(key checks.Part, keep checks.Retention, start int64, at clock.Instant) (offset int64, found bool)
}

// Follow tells the checker which records may be deleted from the front of a log.
func (c *Checker) Follow(a Removals) { c.gone = a }

// retained has the latest batches of leaders, as far as retention.bytes must keep them.
type retained struct {
	batches []retainedBatch
	bytes   int64
	surplus int64 // see checks.KnownPartition
}

type retainedBatch struct{ end, bytes int64 }

func (r *retained) add(end, bytes, limit int64) {
	r.batches, r.bytes = append(r.batches, retainedBatch{end, bytes}), r.bytes+bytes
	for len(r.batches) > 0 && r.bytes-r.batches[0].bytes >= limit {
		first := r.batches[0]
		r.batches, r.bytes, r.surplus = r.batches[1:], r.bytes-first.bytes, max(r.surplus, first.end)
	}
}

// onStart checks a log start offset that increases: it is not above the high watermark (W6), and
// the records below it may be deleted (W3).
func (c *Checker) onStart(n int, f *view.LogStartMoved) {
	p := c.part(&f.TP)
	r := p.rep(n)
	c.r.w6.Evaluated++
	if f.To > r.hw {
		c.r.w6.Fail(-1, c.now, p.where(f.To), "n%d moved the log start offset of %s to %d, but its high watermark is %d", c.id(n), p.name, f.To, r.hw)
	}
	c.checkDeletions(n, p, f.To, c.r.w3)
	if !r.leading && r.match < f.To {
		r.differs(f.To)
	}
	r.start, p.highestStart = max(r.start, f.To), max(p.highestStart, f.To)
	if c.justCopied(r) {
		r.partial, r.producers = true, nil
	}
	p.follow(r)
	if c.followed.p != nil {
		c.endFollowed()
	}
}

// checkDeletions checks that retention or DeleteRecords permits the deletion of every record below a
// log start offset. Otherwise the replica lacks committed records. After an allowed loss there is no
// check, because other records may have the same offsets.
func (c *Checker) checkDeletions(n int, p *partition, start int64, rule *checks.Rule) {
	if c.gone == nil || start == 0 || !p.isComplete() {
		return
	}
	rule.Evaluated++
	key := p.part()
	if p.cleaned != nil {
		c.checkCompactedDeletions(n, p, key, start, rule)
		return
	}
	if o, found := c.gone.RequiredBelow(key, p.topic.Retention, start, c.now); found {
		rule.Fail(-1, c.now, p.where(o), "n%d has %s only from offset %d on, but neither retention nor DeleteRecords permits the deletion of the record at offset %d",
			c.id(n), p.name, start, o)
	}
}

// older returns the batches below the start offset with which a log was opened. The reference log keeps
// them, because the producer state still covers them. It returns nil if a power failure has removed the
// whole log. The same holds for damage: recovery removes all later records, and if the log then ends
// below its start offset, it restarts there, empty.
func (r *replica) older(start int64, found []view.Batch) []view.Batch {
	if r.pending < start || r.damage.from < start && len(found) == 0 {
		return nil
	}
	return r.log[:at(r.log, start)]
}

// DivergedBelow returns the offset below which the replicas of a partition may differ permanently, or 0. A follower
// does not truncate divergent records that are below the log start offset of its leader.
func (c *Checker) DivergedBelow(k checks.Part) (offset int64) {
	if p := c.index[partKey{view.TopicID(k.Topic), k.Partition}]; p != nil {
		for i := range p.reps {
			r := &p.reps[i]
			if offset = max(offset, r.differed); r.hasFork() && c.f.Excuse(weakness.UnregisteredLeader, "C1") {
				offset = max(offset, r.fork.To)
			}
		}
	}
	return offset
}

// noteDivergentLeader notes a new leader that has such divergent records: it has not deleted them yet, or a crash has restored them.
// It returns other records than the committed ones in that range (case S).
// Recovery rebuilds the leader epoch cache from the restored batches. An epoch starts too late in it if compaction has
// removed its first batches. The leader cannot detect divergence in that gap (case S, too). Kafka doesn't rebuild the cache
// (LogSegment.recover), so its gap covers all restored records.
// If its first batch is corrupt, it may lack the first leader epochs, and cannot see whether followers diverge there (case F).
func (c *Checker) noteDivergentLeader(p *partition, r *replica, f *view.BecameLeader) {
	note := func(from, to int64, why string) {
		c.divergent = append(c.divergent, checks.EraEnd{Part: p.part(), Epoch: f.LeaderEpoch, Offset: from, Ranges: []checks.Range{{From: from, To: to}}, Case: why})
	}
	if r.differed > f.LogStart && r.hasFork() {
		c.noteForkElected(p, r, f.LeaderEpoch)
	} else if r.differed > f.LogStart {
		note(r.differsFrom, r.differed, checks.CaseRestoredRecords)
	}
	for _, e := range f.Epochs {
		restored := min(e.Start, p.highestStart)
		if p.cleaned == nil || restored <= f.LogStart {
			continue
		}
		if written := &p.epochLog(e.Epoch).batches; written.Len() > 0 && written.At(0).Base < restored {
			note(written.At(0).Base, restored, checks.CaseRestoredRecords)
		}
	}
	if len(f.Epochs) > 0 && f.Epochs[0].Start > max(f.LogStart, r.damage.from) {
		note(f.LogStart, f.Epochs[0].Start, checks.CaseCorruption)
	}
}

// followDivergent notes a follower of such a leader that differs from the committed log in the same range. It copies these
// records, or keeps them because they equal those of its leader.
func (c *Checker) followDivergent(p *partition, r *replica, leaderEpoch int32) {
	for i := range c.divergent {
		d := &c.divergent[i]
		from := r.match
		if k := at(r.log, from); k < len(r.log) { // compaction may have removed the batches in between
			from = max(from, r.log[k].Base)
		}
		if to := min(d.Ranges[0].To, r.end); d.Part == p.part() && d.Epoch == leaderEpoch && d.Offset <= from && from < to {
			r.differs(to)
			p.follow(r)
		}
	}
}

// withoutRestored returns how many of a follower's committed records it can keep. If they end among the divergent records
// that a crash has restored on it or its leader, it must truncate to where those begin. All of them had been deleted (case S).
func (c *Checker) withoutRestored(p *partition, r *replica, leaderEpoch int32, committed int64) int64 {
	if r.differed > 0 && committed <= r.differed {
		committed = min(committed, r.differsFrom)
	}
	for _, d := range c.divergent {
		if d.Part == p.part() && d.Epoch == leaderEpoch && d.Case == checks.CaseRestoredRecords && committed <= d.Ranges[0].To {
			committed = min(committed, d.Offset)
		}
	}
	return committed
}

// noteUndetectable notes the divergent records of a follower that has caught up at its leader's log start offset. The
// leader can't detect them (LeaderEpochFileCache.endOffsetFor). So the follower may join the ISR, and be elected, before
// the fetch response makes it delete them (case S).
func (p *partition) noteUndetectable(r *replica, start int64) {
	if r.match < start && start <= r.end {
		r.differs(start)
		p.follow(r)
	}
}

// differs notes that the records from match up to an offset are not the committed ones, and that no leader will notice it.
func (r *replica) differs(to int64) {
	if r.differed == 0 {
		r.differsFrom = r.match
	}
	r.differed = to
}
