package invariant

import (
	"fmt"
	"math/bits"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// onAppended checks an appended batch: W1 (a leader epoch and an offset identify one batch), W7
// (only one broker appends as leader in a leader epoch) and W16 (its sequence numbers continue).
func (c *Checker) onAppended(n int, f *view.Appended) {
	p := c.part(&f.TP)
	r := p.rep(n)
	c.r.w1.Evaluated++
	r.touched = true
	if p.cleaned != nil && !f.AsLeader {
		c.checkCopied(n, p, r, f)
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
				p.note(o, &b)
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
		c.checkSequence(n, p, p.producerState(r), f)
		if p.recreated && c.gone != nil {
			c.gone.Appended(p.part(), f.Base, f.Last, len(f.Data))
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
	r.touched, r.checkPoint, r.hwGiven = true, true, false
	c.r.w13.Evaluated++
	if f.Leader {
		c.r.w13.Fail(-1, c.now, p.where(f.To), "n%d truncated %s to offset %d, but it is the leader in leader epoch %d", c.id(n), p.name, f.To, f.LeaderEpoch)
	}
	// A follower may delete its whole log in two cases. Either the log ends below the leader's log
	// start offset. Or it is compacted and the replica is not in ISR or ELR: then it may have lost
	// the records that had replaced earlier ones.
	beyond := f.Full && (f.To >= r.end || p.cleaned != nil && !p.member(c.id(n)))
	if f.Full && f.To > r.end {
		c.checkDeletions(n, p, f.To, c.r.w3)
	}
	committed := r.match
	if f.LeaderEpoch < p.led && !p.member(c.id(n)) { // it still follows a deposed leader, which lacks what later ones have committed
		committed = min(committed, p.committedBefore(f.LeaderEpoch+1))
	}
	if r.differed > 0 && committed <= r.differed { // a crash has restored records that count as equal, but are not
		committed = min(committed, r.differsFrom)
	}
	switch {
	case r.repairs(f.To), f.Full && f.To < r.start && r.repairs(r.start): // a damaged first segment takes the whole log with it
		r.removeDamaged(f.To)
	case committed > max(f.To, r.start, p.leaderStart(f.LeaderEpoch)) && !beyond: // below its start it has nothing
		c.r.w13.Fail(-1, c.now, p.where(f.To), "n%d truncated %s from %d to %d and removed committed records from %d on (leader epoch %d)",
			c.id(n), p.name, r.end, f.To, f.To, f.LeaderEpoch)
	}
	if !f.Full && f.To < r.end && len(r.damages) > 0 {
		r.repair = &repair{slices.Clone(r.damages), slices.Clone(r.log[at(r.log, f.To):])}
	}
	r.truncateDamage(f.To)
	if f.Full {
		r.clearDamage()
		r.beforeDeletion, r.partial, r.endUnsure = r.log, false, true
		r.log, r.cleanedBatches, r.groups, r.start, r.end = nil, nil, nil, f.To, f.To
		r.producers = nil // the producer state is deleted, too
		r.match, r.differed = min(f.To, p.trueHW), 0
		p.follow(r)
	} else {
		p.truncateLog(r, f.To)
		r.start = min(r.start, f.To)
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

// onLeader checks W2: a new leader has everything that leaders of earlier epochs have committed. If
// it does not, and allowedLoss permits that, a new era begins. It also checks W6 for the high watermark
// and W19 for the leader epoch cache.
func (c *Checker) onLeader(n int, f *view.BecameLeader) {
	p := c.part(&f.TP)
	r := p.rep(n)
	r.touched, r.seen, r.open, r.leading, r.hwGiven = true, true, true, true, false
	r.epoch, r.epochStart, r.hw, r.ledSince = f.LeaderEpoch, f.Start, f.HW, c.now
	r.tookRole(f.PartitionEpoch)
	r.fetched, r.due, r.partitionEpoch = r.fetched[:0], due{}, f.PartitionEpoch
	c.r.w6.Evaluated++
	if f.HW > f.Start {
		c.r.w6.Fail(-1, c.now, p.where(f.HW), "n%d became leader of %s in leader epoch %d with high watermark %d, but its log end offset is %d",
			c.id(n), p.name, f.LeaderEpoch, f.HW, f.Start)
	}
	c.r.w2.Evaluated++
	if need := p.committedBefore(f.LeaderEpoch); !p.current(f.LeaderEpoch) {
		// The broker applies this election only now, after the era has ended. No rule says which
		// records it must have.
	} else if need == 0 && f.LeaderEpoch < p.led {
		// The broker applies the first election only now. Later leaders have committed records since.
	} else if need == 0 && r.match < p.trueHW {
		p.endEra(r.match, f.LeaderEpoch) // its disk was replaced, so the log begins at offset 0 again; no record was lost
	} else if r.match < need {
		if why, allowed := c.allowedLoss(n, p, r, f, need); !allowed {
			c.r.w2.Fail(-1, c.now, p.where(r.match),
				"n%d became leader of %s in leader epoch %d with log end offset %d, but its log equals the committed log only below offset %d, not up to %d, and this loss is not allowed: %s",
				c.id(n), p.name, f.LeaderEpoch, f.Start, r.match, need, why)
		}
		p.endEra(r.match, f.LeaderEpoch)
	} else if p.unclean(f.LeaderEpoch) {
		p.endEra(p.trueHW, f.LeaderEpoch) // what the previous leader commits from now on belongs to the ended era
	}
	if p.unclean(f.LeaderEpoch) && f.HW > p.trueHW {
		p.commit(r, f.LeaderEpoch, f.HW) // it restores records that an earlier unclean election had removed
		p.rematch(r)                     // from its log start on
	}
	if p.lossless() {
		c.checkCovered(n, p, f.HW, "became leader")
	} else if p.topic.Name == checks.TxnTopic { // the coordinator may repeat an old decision before it writes a record
		c.disableTxns()
	}
	c.noteLostGenerations(p, r)
	c.noteDivergentLeader(p, r, f)
	r.eligibleEarly = false
	p.led = max(p.led, f.LeaderEpoch)
	c.epochCache(n, p, r, &epochView{f.Epochs, f.LogStart, "when it became leader"}, f.LeaderEpoch)
}

// unclean reports whether there was an unclean election after the latest leader that took over, and up
// to this epoch. The broker that was elected uncleanly may never have applied its election.
func (p *partition) unclean(epoch int32) bool {
	return slices.ContainsFunc(p.uncleanEpochs, func(e int32) bool { return e > p.led && e <= epoch })
}

// lastUncleanEpoch returns the leader epoch of the latest unclean election; -1 if there was none.
func (p *partition) lastUncleanEpoch() int32 {
	if n := len(p.uncleanEpochs); n > 0 {
		return p.uncleanEpochs[n-1]
	}
	return -1
}

// allowedLoss decides whether a new leader may lack committed records, by the metadata log and the
// power failures of the simulation. After an unclean election these are the loss cases D, and C2
// for the last known leader. After a clean one it is case N with ELR, and C1, C3 or E without.
func (c *Checker) allowedLoss(n int, p *partition, r *replica, f *view.BecameLeader, need int64) (why string, allowed bool) {
	if p.unclean(f.LeaderEpoch) {
		c.resolve(p)
		switch {
		case p.lastKnown && !p.topic.Unclean:
			return c.lastKnownLoss(p, r, need)
		case !p.topic.Unclean:
			return "the election was unclean, but the topic does not permit unclean elections", false
		case p.alive >= 0:
			return fmt.Sprintf("the election was unclean, but n%d was alive and in the ISR or ELR", p.alive), false
		}
		return "", true
	}
	switch {
	case c.cfg.ELR:
		return "the election was clean", r.eligibleEarly
	case !r.lossy:
		return "the election was clean, and the broker has lost no records in a power failure", false
	case r.lost > r.match || r.lostEnd < need:
		return "the broker lacks more records than it has lost in power failures", false
	case p.topic.FlushEach && !r.wiped:
		return "every record was flushed before it was acknowledged (flush.messages=1)", false
	case len(f.ISR) != 1 || f.ISR[0] != c.id(n):
		return "the broker has lost records in a power failure, but it was not the last in-sync replica", false
	case p.fewestCopies(r.match) < p.needed():
		return "fewer replicas than min.insync.replicas had the records when they were committed", false
	}
	return "", true
}

// noteEligible notes the replicas that are eligible too early (case N). They are in the ELR by a
// new min.insync.replicas, although the ISR is large enough for the lowest value. The leader has
// not applied all metadata before this change, so it may still commit by the old value, without
// them. They joined the ELR with this change, or stayed in it while the ISR grew
// (PartitionChangeBuilder.maybePopulateTargetElr). A replica in the ISR has all committed records.
func (c *Checker) noteEligible(p *partition, was *registration, offset int64) {
	if !p.topic.MinISRChanges || c.cfg.AwaitedMinISR {
		return
	}
	leader := c.broker(p.reg.leader)
	early := leader != nil && leader.applied < offset && len(p.reg.isr) >= p.needed()
	for _, m := range p.reg.elr {
		if early || !has(was.elr, m) {
			p.rep(c.node(m)).eligibleEarly = early
		}
	}
	for _, m := range p.reg.isr {
		if has(was.isr, m) || m != p.reg.leader { // else it was elected, and W2 checks it when it begins to lead
			p.rep(c.node(m)).eligibleEarly = false
		}
	}
}

// lastKnownLoss is loss case C2: ISR and ELR are empty, and the last known leader leads again.
// The controller cannot distinguish a kill from a power failure, so both remove a replica from the
// ELR, as does damage that the replica has found. The loss is allowed if at least
// min.insync.replicas of the replicas with the records left the ELR in this way, and the leader
// itself has lost the records.
func (c *Checker) lastKnownLoss(p *partition, r *replica, need int64) (why string, allowed bool) {
	if !r.lossy || r.lost > r.match || r.lostEnd < need {
		return "the broker is the last known leader, but it has not lost the missing records in a power failure", false
	}
	crashed := uint64(0)
	for i := range p.reps {
		if o := &p.reps[i]; o.crashed || o.lossy && o.wiped {
			crashed |= 1 << i
		}
	}
	for i := p.committedAt(r.match); i < p.committed.Len(); i++ {
		copies := p.committed.At(i).copies
		if o := p.origin(p.committed.At(i).Batch); o != nil {
			copies = o.copies // also replicas that got the batch after it was committed
		}
		if n := bits.OnesCount64(copies & crashed); n < p.needed() {
			return fmt.Sprintf("the broker is the last known leader, but only %d of the replicas with the records have crashed, and at least %d must", n, p.needed()), false
		}
	}
	return "", true
}

// resolve determines two things after the metadata batch of an unclean election was applied: whether a
// member of the previous ISR or ELR was alive, and whether any member was left. A broker that
// registered in this batch after an unclean shutdown was removed from both.
func (c *Checker) resolve(p *partition) {
	if !p.unresolved {
		return
	}
	p.unresolved, p.alive = false, -1
	for _, m := range p.before {
		if has(p.electable, m) && c.mayLead(p, m) {
			p.alive = m
		}
		n := c.node(m)
		if b := &c.nodes[n]; !b.doubtful || p.rep(n).admitted == b.epoch {
			p.lastKnown = false
		}
	}
}

// mayLead reports whether the controller can elect a broker as leader.
func (c *Checker) mayLead(p *partition, id int32) bool {
	b := c.broker(id)
	return b != nil && has(p.reg.replicas, id) && b.registered && !b.fenced && !b.stopping && !b.lacks(&p.reg)
}

// lacks reports whether the log directory with the broker's replica has failed. Then it cannot lead
// (KIP-858).
func (b *node) lacks(reg *registration) bool {
	i := slices.Index(reg.replicas, b.id)
	if i < 0 || i >= len(reg.dirs) || len(b.dirs) == 0 {
		return false
	}
	dir := reg.dirs[i]
	if unassigned := dir == [16]byte{}; unassigned {
		return false
	}
	return !slices.Contains(b.dirs, dir)
}

func (c *Checker) broker(id int32) *node {
	for i := range c.nodes {
		if c.nodes[i].id == id {
			return &c.nodes[i]
		}
	}
	return nil
}

func (c *Checker) onFollower(n int, f *view.BecameFollower) {
	p := c.part(&f.TP)
	r := p.rep(n)
	r.touched, r.seen, r.open, r.leading, r.hwGiven = true, true, true, false, false
	r.epoch, r.hw = f.LeaderEpoch, f.HW
	r.tookRole(f.PartitionEpoch)
	r.fetched, r.due = r.fetched[:0], due{}
	if p.lossless() {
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
func span(first, last int64) string {
	if first == last {
		return fmt.Sprintf("at offset %d", first)
	}
	return fmt.Sprintf("%d to %d", first, last)
}

// checkComplete checks W3 for one replica: a member of ISR or ELR has all committed records. Exceptions:
// it has lost records, for which W2 applies if it is elected, or it became eligible too early (case
// N).
func (c *Checker) checkComplete(p *partition, n int, when string) {
	if c.incomplete(p, n) {
		c.failComplete(p, n, when)
	}
}

// incomplete evaluates W3 for one replica and reports whether it is violated.
func (c *Checker) incomplete(p *partition, n int) bool {
	if n >= len(p.reps) {
		return false
	}
	r := &p.reps[n]
	if !r.open || r.lossy || r.eligibleEarly || !p.member(c.id(n)) {
		return false
	}
	if p.lastUncleanEpoch() > p.led {
		return false // the leader of an unclean election has not applied it yet; W2 checks it when it does
	}
	c.r.w3.Evaluated++
	return r.match < p.trueHW
}

func (c *Checker) failComplete(p *partition, n int, when string) {
	from := p.reps[n].match
	c.r.w3.Fail(-1, c.now, p.where(from),
		"n%d is in the %s of %s (partition epoch %d), but it lacks the committed records %s after %s",
		c.id(n), p.memberOf(c.id(n)), p.name, p.reg.partitionEpoch, span(from, p.trueHW-1), when)
}
