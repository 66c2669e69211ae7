package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
)

// onAppended checks an appended batch: W1 (a leader epoch and an offset identify one batch), W7
// (only one broker appends as leader in a leader epoch) and W16 (its sequence numbers continue).
func (c *Checker) onAppended(n int, f *view.Appended) {
	p := c.part(&f.TP)
	r := p.rep(n)
	c.r.w1.Evaluated++
	if p.cleaned != nil && !f.AsLeader {
		c.checkCopied(n, p, r, f)
	}
	if f.AsLeader && r.unregistered == f.LeaderEpoch+1 { // on a slow disk, the append may end after its leadership
		c.onUnregisteredAppend(n, p, f.Batch)
	}
	o, other := p.register(n, f.Batch)
	if other != nil {
		c.r.w1.Fail(-1, c.now, p.where(f.Base), "n%d appended to %s the batch %s, but another batch has the same leader epoch and offset: %s",
			c.id(n), p.name, show(f.Batch), show(other.Batch))
	} else {
		if !o.known {
			o.producer, o.known = f.Producer, true
		}
		if p.cleaned != nil && f.AsLeader || f.Control && o.content == nil {
			if b, err := bytes.Decode(f.Data); err == nil {
				p.note(o, &b, c.wallMs())
			}
		}
	}
	if f.AsLeader {
		c.r.w7.Evaluated++
		if e := p.epochLog(f.LeaderEpoch); e.appender == 0 {
			e.appender = int32(n) + 1
		} else if e.appender != int32(n)+1 {
			c.r.w7.Fail(-1, c.now, p.where(f.Base), "n%d appended to %s at offset %d as leader in leader epoch %d, but n%d had already appended as leader in this epoch",
				c.id(n), p.name, f.Base, f.LeaderEpoch, c.id(int(e.appender)-1))
		}
	}
	if !r.fits(f.Batch) {
		c.r.w1.Fail(-1, c.now, p.where(f.Base), "n%d appended to %s the batch %s, but its log end offset is already %d",
			c.id(n), p.name, show(f.Batch), r.end)
		p.truncateLog(r, f.Base)
	}
	r.seen, r.open = true, true
	if r.checkPoint {
		r.checkPoint = false
		c.checkAppendPoint(n, p, r, f.Base)
	}
	if f.AsLeader {
		p.expiredReturned = p.expiredReturned || !f.Control && p.expired[f.Producer.ID]
		p.partialLed = p.partialLed || r.partial
		c.checkSequence(n, p, p.producerState(r), f)
		if p.recreated && p.topic.Retention.BySize && c.gone != nil {
			p.retained.add(f.Last+1, int64(len(f.Data)), p.topic.Retention.Bytes)
			c.gone.Allow(p.part(), p.retained.surplus)
		}
	}
	p.push(r, f.Batch)
	if r.producers != nil {
		var s *content
		if o != nil {
			s = o.content
		}
		r.producers.note(f.Batch, &f.Producer, s)
	}
	if f.AsLeader && o != nil && o.content != nil {
		c.checkDeletedGroups(n, p, o)
	}
}

// onTruncated checks W13: a leader does not truncate, and a follower removes no committed record.
// Exceptions: records in or after damage, and records below the leader's log start offset.
func (c *Checker) onTruncated(n int, f *view.Truncated) {
	p := c.part(&f.TP)
	r := p.rep(n)
	r.checkPoint, r.hwGiven, r.storedHW, r.indexed = true, false, storedHW{}, checks.Range{}
	r.unregistered = 0 // all its appends are reported, so what a crash leaves above the new end is old, see noteUnreported
	c.r.w13.Evaluated++
	if f.Leader {
		c.r.w13.Fail(-1, c.now, p.where(f.To), "n%d truncated %s to offset %d, but it is the leader in leader epoch %d", c.id(n), p.name, f.To, f.LeaderEpoch)
	}
	// A follower may delete its whole log in two cases. Either the log ends below the leader's log
	// start offset. Or it is compacted and the replica is not in ISR or ELR: then it may have lost
	// the records that had replaced earlier ones. It cannot know of an unclean election that it has not applied yet.
	electedSince := p.reg.leader == c.id(n) && slices.ContainsFunc(p.uncleanEpochs, func(e int32) bool { return e > f.LeaderEpoch })
	beyond := f.Full && (f.To >= r.end || p.cleaned != nil && (!p.member(c.id(n)) || electedSince))
	if f.Full && f.To > r.end {
		c.checkDeletions(n, p, f.To, c.r.w3)
	}
	committed := r.match
	if f.LeaderEpoch < p.led && !p.member(c.id(n)) { // it still follows a deposed leader, which lacks what later ones have committed
		committed = min(committed, p.committedBefore(f.LeaderEpoch+1))
	}
	kept := max(f.To, r.start, p.leaderStart(f.LeaderEpoch)) // below its start it has nothing
	switch {
	case r.repairs(f.To), f.Full && f.To < r.start && r.repairs(r.start): // a damaged first segment takes the whole log with it
		r.removeDamaged(f.To)
	case committed <= kept || beyond:
	case p.cleaned != nil && len(r.log) == 0: // compaction has left no record below its log end offset
	case c.withoutRestored(p, r, f.LeaderEpoch, committed) <= kept && c.f.Excuse(weakness.RestoredRecords, "W13"):
	default:
		c.r.w13.Fail(-1, c.now, p.where(f.To), "n%d truncated %s from %d to %d and removed committed records from %d on (leader epoch %d)",
			c.id(n), p.name, r.end, f.To, f.To, f.LeaderEpoch)
	}
	if f.Full {
		r.partial, r.damage = false, noDamage
		r.log, r.cleanedBatches, r.groups, r.txns, r.start, r.end = nil, nil, nil, nil, f.To, f.To
		r.producers = nil // the producer state is deleted, too
		r.matchedBeforeLoss = 0
		r.match, r.differed, r.fork, r.wrongEpochs = min(f.To, p.trueHW), 0, checks.Range{}, false
		p.follow(r)
	} else {
		p.truncateLog(r, f.To)
		r.truncateDamage(f.To)
		r.start, r.fork.To = min(r.start, f.To), min(r.fork.To, f.To) // a power failure ends no fork: a copy on another volume may have it
	}
	r.hw = min(r.hw, max(f.To, r.start))
	if r.synced = min(r.synced, f.To); f.Full {
		r.synced = 0 // a power failure may restore a part of the deleted files
	}
	c.epochCache(n, p, r, &epochView{f.Epochs, f.LogStart, "after a truncation"}, -1)
	c.checkComplete(p, n, "a truncation")
}

// leaderStart returns the log start offset of the leader of an epoch. Records below it were deleted, and
// followers delete theirs.
func (p *partition) leaderStart(epoch int32) int64 {
	for i := range p.reps {
		if r := &p.reps[i]; r.leading && r.epoch == epoch {
			return r.start
		}
	}
	return 0
}

// onLeader checks a new leader: W2 for its records, W6 for its high watermark and W19 for its leader epoch cache.
func (c *Checker) onLeader(n int, f *view.BecameLeader) {
	p := c.part(&f.TP)
	r := p.rep(n)
	r.seen, r.open, r.leading, r.hwGiven = true, true, true, false
	r.epoch, r.epochStart, r.hw, r.ledHW = f.LeaderEpoch, f.Start, f.HW, f.HW
	r.tookRole(f.PartitionEpoch)
	c.r.w6.Evaluated++
	if f.HW > f.Start {
		c.r.w6.Fail(-1, c.now, p.where(f.HW), "n%d became leader of %s in leader epoch %d with high watermark %d, but its log end offset is %d",
			c.id(n), p.name, f.LeaderEpoch, f.HW, f.Start)
	}
	if c.beginsFork(p, r, f) {
		return
	}
	c.checkElected(n, p, r, f)
	deposed := f.LeaderEpoch < p.led // it applies its election late, and a later leader decides what stays
	switch {
	case deposed || f.HW <= p.trueHW:
	case r.hasFork() && f.HW <= r.fork.To:
		if !r.leadsUnregistered() { // only now can clients see these records
			c.commit(p, r, f.LeaderEpoch, f.HW)
			p.rematch(r)
		}
	case p.unclean(f.LeaderEpoch) || f.HW <= r.matchedBeforeLoss:
		p.commit(r, f.LeaderEpoch, f.HW) // it restores records that an earlier election had lost, or that it alone had committed
		p.rematch(r)                     // from its log start on
	}
	if p.isComplete() {
		c.checkCovered(n, p, f.HW, "became leader")
	}
	c.noteLostGenerations(n, p)
	c.noteDivergentLeader(p, r, f)
	r.eligibleEarly, r.misplaced = false, ""
	p.led = max(p.led, f.LeaderEpoch)
	c.epochCache(n, p, r, &epochView{f.Epochs, f.LogStart, "when it became leader"}, f.LeaderEpoch)
}

func (c *Checker) broker(id int32) *node {
	return xslices.Find(c.nodes, func(n *node) bool { return n.id == id })
}

func (c *Checker) onFollower(n int, f *view.BecameFollower) {
	p := c.part(&f.TP)
	r := p.rep(n)
	r.seen, r.open, r.leading, r.hwGiven = true, true, false, false
	r.epoch, r.hw = f.LeaderEpoch, f.HW
	r.tookRole(f.PartitionEpoch)
	if p.isComplete() {
		c.checkCovered(n, p, f.HW, "became follower")
	}
}

// memberOf names the list that a member of ISR or ELR is in.
func (p *partition) memberOf(id int32) string {
	if has(p.reg.isr, id) {
		return "ISR"
	}
	return "ELR"
}

// span names the records from the first to the last offset.
func span(first, last int64) *checks.Sentence {
	if first == last {
		return checks.Say("at offset %d", first)
	}
	return checks.Say("%d to %d", first, last)
}

// checkComplete checks W3 for one replica: a member of ISR or ELR has all committed records. Exceptions:
// it has lost records, for which W2 applies if it is elected, or it became eligible too early (case
// N).
func (c *Checker) checkComplete(p *partition, n int, when string) {
	if c.incomplete(p, n) {
		c.failComplete(p, n, checks.Words(when))
	}
}

// incomplete evaluates W3 for one replica and reports whether it is violated.
func (c *Checker) incomplete(p *partition, n int) bool {
	if n >= len(p.reps) {
		return false
	}
	r := &p.reps[n]
	if !r.open || r.lossy || !p.member(c.id(n)) {
		return false
	}
	if p.lastUncleanEpoch() > p.led {
		return false // the leader of an unclean election has not applied it yet; W2 checks it when it does
	}
	c.r.w3.Evaluated++
	return r.match < p.trueHW && !c.f.Excuse(c.whyLagging(p, n), "W3")
}

func (c *Checker) failComplete(p *partition, n int, when *checks.Sentence) {
	from := p.reps[n].match
	c.r.w3.Fail(-1, c.now, p.where(from),
		"n%d is in the %s of %s (partition epoch %d), but it lacks the committed records %s after %s",
		c.id(n), checks.Words(p.memberOf(c.id(n))), p.name, p.reg.partitionEpoch, span(from, p.trueHW-1), when)
}
