package invariant

import (
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// OnFault handles a fault of the simulation. A power failure comes with the bytes that it removed.
func (c *Checker) OnFault(e *checks.FaultEvent) {
	if c.followed.p != nil {
		c.endFollowed()
	}
	c.now = e.At
	if c.firstFault.kind == 0 && e.Disturbs() {
		c.firstFault = faultOf(e)
	}
	c.subject = subject{node: e.Node}
	defer func() { c.subject = subject{} }()
	c.pace.OnFault(e)
	c.jumps.OnFault(e)
	c.departures.OnFault(e)
	if c.gone != nil {
		c.gone.SetJumps(c.jumps)
	}
	if e.Node != 0 {
		c.nodes[c.node(e.Node)].noteDiskFault(e)
	}
	switch e.Kind {
	case checks.Kill:
		n := c.node(e.Node)
		c.nodes[n].crashed = true
		c.down(n)
	case checks.Stop:
		c.nodes[c.node(e.Node)].stopped = true
	case checks.PowerFail:
		n := c.node(e.Node)
		c.nodes[n].crashed = true
		for _, p := range c.parts {
			if r := p.rep(n); r.mayHaveOldFiles() {
				r.revertedBy = faultOf(e)
			}
		}
		c.removeLost(n, e)
		c.down(n)
	case checks.Wipe:
		c.onWipe(c.node(e.Node), e)
	case checks.Corrupt:
		c.onCorrupt(c.node(e.Node), e)
	case checks.Restart:
		c.onRestart(c.node(e.Node))
	}
}

// onRestart reads the damage that the recovery of a new incarnation may find.
func (c *Checker) onRestart(n int) {
	c.down(n) // no fault event reports the end of a clean shutdown
	c.readDamage(n, &c.meta.logModel)
	for _, p := range c.parts {
		c.readDamage(n, &p.logModel)
	}
	node := &c.nodes[n]
	node.up = true
	if node.stopped || node.unopened { // its last incarnation may have ended cleanly, even if it was killed at the end
		node.stopped, node.crashed, node.unopened = false, false, true
	}
}

// removeLost notes, for each log of the node, the first offset whose bytes are gone.
func (c *Checker) removeLost(n int, e *checks.FaultEvent) {
	for i := range e.Lost {
		dir, base, ok := bytes.SplitPath(e.Lost[i].Path)
		if !ok {
			continue
		}
		p, l := c.nodes[n].dirOf[dir], &e.Lost[i]
		from, any := firstLost(base, l)
		if e.Kind == checks.Wipe { // all is gone, also the log start offset
			from, any = 0, true
		}
		if dir == bytes.MetadataDir && any {
			c.meta.removeLost(c.meta.rep(n), from, e)
		}
		if p == nil {
			continue
		}
		r := p.rep(n)
		switch ofCopy := r.volume > 0 && r.volume != l.Volume+1; {
		case ofCopy && e.Kind == checks.Wipe && c.disk != nil: // the copy may have replaced the log, or had records that the log has lost
			own := bytes.Segments(oneVolume{c.disk, r.volume - 1}, c.id(n), dir)
			from = bytes.ReadableEnd(own)
			if len(own) > 0 && from >= r.end && !r.lossy {
				continue // the log is whole. The other directory may even be of a deleted topic
			}
		case ofCopy:
			continue // the replica does not use it yet, or no longer
		case e.Kind == checks.PowerFail && c.disk != nil && (p.cleaned != nil || r.undeleted(l) || len(l.Before) == 0 && c.hasTwin(n, p)):
			// If the power failure has undone the last step of a move, the original had another name, too.
			from = bytes.ReadableEnd(c.segments(n, p))
		case !any:
			continue
		}
		if e.Kind == checks.PowerFail && !r.undeleted(l) { // else the synced records were deleted with the replica
			c.checkDurable(n, p, from)
		}
		if e.Kind == checks.Wipe { // another fault may come before the broker has opened a new log
			r.synced = min(r.synced, from)
		}
		p.removeLost(r, from, e)
	}
}

// undeleted reports whether a power failure may have undone the deletion of a replica that a reassignment had
// removed. The files had other names before, so only their content shows what was lost. They may replace the empty
// file of a new replica.
func (r *replica) undeleted(l *checks.FileLoss) bool {
	return r.dismissed > r.begun && len(l.Before) == 0
}

// onLogSynced checks W5 for the log of a partition: its durable end decreases only by truncation.
func (c *Checker) onLogSynced(n int, f *view.LogSynced) {
	p := c.part(&f.TP)
	r := p.rep(n)
	c.r.w5.Evaluated++
	if f.End < r.synced {
		c.r.w5.Fail(-1, c.now, p.where(f.End), "the durable end of n%d's log of %s decreased from %d to %d", c.id(n), p.name, r.synced, f.End)
	}
	r.synced = f.End
}

// checkDurable checks W18 at a power failure: it removes nothing that was synced. What recovery has kept
// counts as synced, even if a sync had failed in an earlier incarnation and left the records only
// in the page cache.
func (c *Checker) checkDurable(n int, p *partition, from int64) {
	r := p.rep(n)
	c.r.w18.Evaluated++
	if from < r.synced {
		c.r.w18.Fail(-1, c.now, p.where(from), "a power failure removed the records from offset %d on from n%d's log of %s, but the broker had synced the log up to offset %d",
			from, c.id(n), p.name, r.synced)
	}
}

// hitsMetadata reports whether a fault removed or changed files of the metadata log.
func hitsMetadata(e *checks.FaultEvent) bool {
	return slices.ContainsFunc(e.Lost, func(f checks.FileLoss) bool { return strings.HasPrefix(f.Path, bytes.MetadataDir+"/") })
}

// removeLost removes from a replica's reference log what a power failure has removed.
func (l *logModel) removeLost(r *replica, from int64, e *checks.FaultEvent) {
	r.pending = min(r.pending, from)
	if from >= r.end {
		return // the bytes were written, but the broker had not reported the append
	}
	r.lose(from, faultOf(e))
	l.truncateLog(r, from)
}

// firstLost returns the first offset of a segment that could be read before a loss, and cannot be
// read after it. any is false if nothing readable was lost.
func firstLost(base int64, l *checks.FileLoss) (from int64, any bool) {
	before := bytes.DecodeLog([]bytes.Segment{{Base: base, Data: l.Before}}).Batches
	var after []bytes.Batch
	if !l.Gone {
		after = bytes.DecodeLog([]bytes.Segment{{Base: base, Data: l.After}}).Batches
	}
	for i := range before {
		if i >= len(after) || !before[i].Same(&after[i]) {
			return before[i].Base, true
		}
	}
	return 0, false
}

// onOpening notes that the directory of a deleted topic's log now belongs to a new topic of the same name.
func (c *Checker) onOpening(n int, f *view.LogOpening) {
	if p := c.part(&f.TP); c.nodes[n].dirOf[p.name] != p {
		delete(c.nodes[n].dirOf, p.name)
	}
}

// onOpened checks a log that a broker has opened: W18 and W1 for its batches, W6 for its high
// watermark, W19 for its leader epoch cache, and W3 for its completeness.
func (c *Checker) onOpened(n int, f *view.LogOpened) {
	p := c.part(&f.TP)
	c.nodes[n].dirOf[p.name], c.nodes[n].unopened = p, false
	r := p.rep(n)
	if f.Start == p.topic.FirstOffset && p.committed.Len() == 0 && p.isComplete() {
		p.trueHW = max(p.trueHW, f.Start) // not in a partition that was created during the run: it begins at offset 0
	}
	c.noteLeftBehind(n, p, f)
	if f.End == 0 {
		if r.dismissed > r.begun { // a reassignment removed the old replica, and this is a new one
			old := *r
			*r = noReplica()
			r.readded, r.misplaced = old.end > 0 || old.readded, old.misplaced
			if old.misplaced != "" { // it has stayed eligible, so an earlier unclean shutdown doesn't count again
				r.admitted = old.admitted
			}
			if old.lossy && old.wiped {
				// The broker may have kept its log, because it became a replica again at once. Then the disk has lost it.
				r.lossy, r.wiped, r.lost, r.lostEnd = true, true, old.lost, old.lostEnd
				r.lostBy = old.lostBy
			}
		}
		c.noteAbandonedLog(n, p, f.Volume)
		r.begun = c.nodes[n].applied
	}
	c.noteUnreported(n, p)
	var cut []cleanedBatch
	c.placed(n, p, f)
	if p.cleaned != nil && c.disk != nil {
		found := c.readCompacted(n, p, f.Start, "recovered")
		f.Batches, cut = found.log, found.cleanedBatches
	} else {
		f.Batches = c.readLog(n, p, f)
	}
	r.partial = f.Start > 0 && (r.partial || r.mayHaveOldFiles())
	c.checkGaps(n, p, f.Batches)
	c.recovered(n, &p.logModel, r, f.Start, f.End, f.Batches, f.Clean, c.r.w1)
	c.readProducers(n, p, f.Batches)
	c.r.w6.Evaluated++
	if f.HW > f.End {
		c.r.w6.Fail(-1, c.now, p.where(f.HW), "n%d opened %s with high watermark %d, but its log end offset is %d", c.id(n), p.name, f.HW, f.End)
	}
	r.checkPoint = true
	r.hw, r.synced, r.cleanedBatches, r.groups, r.txns = f.HW, f.End, cut, nil, nil // recovery syncs what it keeps
	if p.isComplete() {
		c.checkCovered(n, p, f.HW, "opened its log")
	}
	c.checkDeletions(n, p, f.Start, c.r.w18)
	c.epochCache(n, p, r, &epochView{f.Epochs, f.Start, "after recovery"}, -1)
	c.checkComplete(p, n, "recovery")
}

// checkGaps checks W18: a recovered log has no gap, except by compaction or after damage.
func (c *Checker) checkGaps(n int, p *partition, found []view.Batch) {
	c.r.w18.Evaluated++
	for i := 1; i < len(found) && !p.topic.Compacted; i++ {
		if end := found[i-1].Last + 1; found[i].Base != end && end < p.rep(n).damage.from {
			c.r.w18.Fail(-1, c.now, p.where(end), "n%d recovered %s with a gap: the offset after %d is %d", c.id(n), p.name, end-1, found[i].Base)
			return
		}
	}
}

// recovered checks W18: recovery keeps a prefix of what was written, with everything that no power
// failure or damage has removed. Then the recovered log becomes the reference log.
func (c *Checker) recovered(n int, l *logModel, r *replica, start, end int64, found []view.Batch, clean bool, clash *checks.Rule) {
	if r.seen {
		c.r.w18.Evaluated++
		c.compareRecovered(n, l, r, start, found, clean)
		if least := min(r.end, r.pending, r.damage.keeps); end < least && !r.mayHaveOldFiles() {
			c.r.w18.Fail(-1, c.now, l.where(end), "n%d recovered %s with log end offset %d, but no record below offset %d was lost", c.id(n), l.name, end, least)
		}
	}
	if r.revertedBy.kind != 0 && end < r.end { // no record is gone, but the log ends earlier
		r.lose(end, r.revertedBy)
	}
	if r.damage.from < r.end && end < r.end {
		r.removeDamaged(end)
	}
	older := r.older(start, found)
	*r = replica{
		wrongEpochs: r.wrongEpochs, misplaced: r.misplaced, announced: r.announced, fork: r.fork,
		readded: r.readded, eligibleEarly: r.eligibleEarly, withdrawn: r.withdrawn, begun: r.begun, dismissed: r.dismissed, dismissedEpoch: r.dismissedEpoch, partial: r.partial, differed: min(r.differed, end), differsFrom: r.differsFrom,
		lostBy: r.lostBy, corruptedBy: r.corruptedBy, damage: noDamage, matchedBeforeLoss: min(r.matchedBeforeLoss, end),
		seen: true, open: true, start: start, end: end, log: append(append(r.log[:0:0], older...), found[at(found, start):]...), pending: never, epoch: -1,
		lossy: r.lossy, lost: r.lost, lostEnd: r.lostEnd, wiped: r.wiped, volume: r.volume, admitted: r.admitted, admittedEarly: r.admittedEarly, synced: min(r.synced, end),
	}
	for _, b := range found {
		clash.Evaluated++
		if _, other := l.register(n, b); other != nil {
			clash.Fail(-1, c.now, l.where(b.Base), "n%d recovered in %s the batch %s, but another batch has the same leader epoch and offset: %s",
				c.id(n), l.name, show(b), show(other.Batch))
		}
	}
	c.readDamage(n, l) // the damage that recovery has not noticed
	l.rematch(r)
}

// compareRecovered compares the recovered batches with the reference log, batch by batch.
func (c *Checker) compareRecovered(n int, l *logModel, r *replica, start int64, found []view.Batch, clean bool) {
	fail := func(o int64, format string, args ...any) {
		args = append([]any{c.id(n), l.name}, args...)
		c.r.w18.Fail(-1, c.now, l.where(o), "n%d recovered %s "+format, args...)
	}
	pending := r.pending
	if clean && pending != never && !r.onNewDisk { // a broker can stop cleanly on a new disk before it has created the log there
		fail(pending, "as after a clean shutdown, but a power failure had removed the records from offset %d on", pending)
		return
	}
	k := 0
	for i := range r.log {
		b := r.log[i]
		if b.Base < start {
			continue // the log start offset has increased
		}
		for k < len(found) && found[k].Last < b.Base {
			k++
		}
		if b.Base < r.start && (k >= len(found) || found[k].Base > b.Base) {
			continue // it was deleted from the front of the log, but the log start offset was lost with the disk
		}
		if b.Last >= min(pending, r.damage.keeps) {
			break
		}
		if o := l.origin(b); l.cleaned != nil && k < len(found) && found[k].Base > b.Last && o != nil {
			if !c.mayLackBatch(n, l, o, "recovered") {
				return
			}
			continue
		}
		if k >= len(found) || found[k] != b {
			fail(b.Base, "without the batch %s, which the broker had written; power failures removed %s",
				show(b), limit(pending))
			return
		}
		k++
	}
	for ; k < len(found); k++ {
		b := found[k]
		switch {
		case b.Base >= r.end && (clean || r.epoch < 0 && r.pending == never): // a replica writes only in a role
			fail(b.Base, "with the batch %s above its log end offset %d, but nothing was written since the last recovery or shutdown", show(b), r.end)
			return
		case b.Base < r.end && l.origin(b) == nil:
			fail(b.Base, "with the batch %s, but no broker has ever written it", show(b))
			return
		}
	}
}

func limit(o int64) *checks.Sentence {
	if o == never {
		return checks.Say("no records")
	}
	return checks.Say("only the records from offset %d on", o)
}
