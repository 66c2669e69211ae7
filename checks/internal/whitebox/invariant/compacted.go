package invariant

import (
	"cmp"
	"math"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// cleaned is the state of a partition whose topic is compacted. Which records may be missing from a
// log is decided by the records and by virtual time, never by reports of the cleaner. A record may
// be missing when a later one of its key is committed, or when it is a tombstone older than
// delete.retention.ms. The last batch of each producer and the last batch of the log must stay.
type cleaned struct {
	// missedMarkers lists the markers that compaction removed before a replica with their records had fetched them.
	// On that replica the producer's next marker ends the transaction, so its cleaner may keep other records.
	missedMarkers []missedMarker
	missedKeys    []uint64 // of the records of those transactions
	// replicas is Untrusted if the same has happened to a tombstone, so that a replica may keep a deleted record.
	replicas checks.LogState
	reached  int64 // the highest offset up to which a replica was compacted
	topic    checks.Topic
	byKey    map[uint64][]keyedRecord // committed records
	last     map[int64]lastData
}

// missedMarker is the offset of a marker, and the index of a node that lacks it.
type missedMarker struct {
	offset int64
	node   int
}

// lastData is the last data batch that any leader appended for a producer. It is deleted when a
// marker begins a new producer epoch, because the old sequence numbers are not needed any more.
type lastData struct {
	offset      int64
	epoch       int16
	leaderEpoch int32 // a deposed leader may append another batch at that offset
}

// keyedRecord is the part of a record that matters for compaction.
type keyedRecord struct {
	offset    int64
	key, sum  uint64 // hashes of the key, 0 without one, and of everything else
	ms        int64  // its timestamp
	tombstone bool   // a tombstone
}

func newCleaned(t checks.Topic) *cleaned {
	if !t.Compacted {
		return nil
	}
	return &cleaned{topic: t, byKey: map[uint64][]keyedRecord{}, last: map[int64]lastData{}}
}

// keyedRecords returns the records of a batch; nil if it cannot be decoded, which other rules check.
func keyedRecords(b *bytes.Batch) []keyedRecord {
	list := make([]keyedRecord, 0, b.NumRecords)
	err := b.Each(func(r bytes.Record) {
		w := keyedRecord{offset: r.Offset, ms: r.Timestamp, tombstone: r.Value == nil, key: history.HashKey(r.Key)}
		w.sum = history.HashKey(r.Value) ^ 31*history.HashKey(r.Identity)
		list = append(list, w)
	})
	if err != nil {
		return nil
	}
	return list
}

// note stores the records of a batch that a leader has appended.
func (c *cleaned) note(o *knownBatch, b *bytes.Batch, nowMs int64) {
	o.writtenMs = cmp.Or(o.writtenMs, nowMs)
	if o.records == nil && !o.Control {
		o.records = keyedRecords(b)
	}
	last := c.last[o.producer.ID]
	switch {
	case o.producer.ID < 0:
	case !o.Control:
		c.last[o.producer.ID] = lastData{max(last.offset, o.Last), o.producer.Epoch, o.LeaderEpoch}
	case o.producer.Epoch > last.epoch:
		delete(c.last, o.producer.ID)
	}
}

// committed registers records that can replace earlier ones. Those of a transaction are registered
// by its commit marker.
func (c *cleaned) committed(o *knownBatch) {
	if !o.producer.Transactional {
		c.replace(o)
	}
}

func (c *cleaned) replace(o *knownBatch) {
	for _, r := range o.records {
		c.byKey[r.key] = append(c.byKey[r.key], r)
	}
}

// wallMs returns the time of a correct wall clock. The topics' durations allow for the errors of the brokers' clocks.
func (c *Checker) wallMs() int64 { return c.cfg.EpochMs + c.jumps.Wall(c.now).Ms() }

// whyKept returns why a record of a batch must still be there; "" if it may be missing. The cleaner counts
// delete.retention.ms from its first cleaning and by its own clock, so a timestamp only delays that by min.compaction.lag.ms.
func (c *Checker) whyKept(log *cleaned, o *knownBatch, r *keyedRecord) *checks.Sentence {
	if c.now < log.topic.CompactedFrom {
		return checks.Say("the record at offset %d, but the topic was not compacted yet", r.offset)
	}
	now, kept := c.wallMs(), log.topic.DeleteRetention.Ms()
	old := func(ms int64) bool { return log.topic.MinLag == 0 || ms+log.topic.MinLag.Ms() <= now }
	expired := o.writtenMs+kept <= now && (log.topic.MinLag == 0 || r.ms <= now-kept-log.topic.MinLag.Ms())
	same := log.byKey[r.key]
	for i := len(same) - 1; i >= 0; i-- {
		if same[i].offset > r.offset && old(same[i].ms) {
			return nil
		}
	}
	switch {
	case r.key == 0, r.tombstone && expired, slices.Contains(log.missedKeys, r.key) && c.f.Excuse(weakness.CompactedMarker, "W17"):
		return nil
	case !r.tombstone:
		return checks.Say("the record at offset %d, but min.compaction.lag.ms has not passed for any later record with its key", r.offset)
	}
	return checks.Say("the tombstone at offset %d, but delete.retention.ms has not passed", r.offset)
}

// whyMarkerKept returns why the marker of a transaction must still be there; "" if it may be missing.
// Its timestamp is no evidence, because the clock of its leader may have been ahead.
func (c *Checker) whyMarkerKept(log *cleaned, o *knownBatch) *checks.Sentence {
	if o.content == nil || o.content.end == nil || o.writtenMs+log.topic.DeleteRetention.Ms() <= c.wallMs() {
		return nil
	}
	return checks.Say("the transaction marker at offset %d, but delete.retention.ms has not passed", o.Base)
}

// mayLackBatch checks W17 and W16 for a batch that is missing from a compacted log, and reports whether
// it may be missing. After an allowed loss it always may: the later record or the marker that permitted
// the removal may be lost.
func (c *Checker) mayLackBatch(n int, l *logModel, o *knownBatch, what string) bool {
	if !l.isComplete() {
		return true
	}
	c.r.w17.Evaluated++
	if why := c.whyMarkerKept(l.cleaned, o); why != nil {
		c.r.w17.Fail(-1, c.now, l.where(o.Base), "n%d %s %s without %s", c.id(n), checks.Words(what), l.name, why)
		return false
	}
	for i := 0; i < len(o.records) && !o.aborted; i++ {
		if why := c.whyKept(l.cleaned, o, &o.records[i]); why != nil {
			c.r.w17.Fail(-1, c.now, l.where(o.records[i].offset), "n%d %s %s without %s", c.id(n), checks.Words(what), l.name, why)
			return false
		}
	}
	c.r.w16.Evaluated++
	p := o.producer
	if last, lasts := l.cleaned.last[p.ID]; lasts && o.known && !o.Control && last == (lastData{o.Last, p.Epoch, o.LeaderEpoch}) && !l.expired[p.ID] {
		c.r.w16.Fail(-1, c.now, l.where(o.Last), "n%d %s %s without the batch %s, the last one of %v: a replica built from this log would accept sequence number %d again",
			c.id(n), checks.Words(what), l.name, show(o.Batch), checks.ProducerID(p.ID), p.Last)
		return false
	}
	return true
}

// original checks W17 for a batch that differs from the one that a leader appended at this offset:
// a cleaner may have removed records, and nothing else may differ. It returns the leader's batch.
func (c *Checker) original(n int, l *logModel, b view.Batch, data *bytes.Batch, what string) view.Batch {
	o := l.compactedFrom(n, b)
	if o == nil || o.CRC == b.CRC || o.Last != b.Last || o.Control != b.Control || o.records == nil && !o.Control || data == nil {
		return b
	}
	if o.Control {
		return c.sameMarker(n, l, o, b, data, what)
	}
	c.r.w17.Evaluated++
	fail := func(at int64, why *checks.Sentence) {
		c.r.w17.Fail(-1, c.now, l.where(at), "n%d %s %s with the batch %s, but compaction cannot have made it from the batch %s: it %s",
			c.id(n), checks.Words(what), l.name, show(b), show(o.Batch), why)
	}
	left := keyedRecords(data)
	for i := range o.records {
		r := &o.records[i]
		if len(left) > 0 && left[0].offset == r.offset {
			if left[0] != *r {
				fail(r.offset, checks.Say("has another record at offset %d", r.offset))
				return o.Batch
			}
			left = left[1:]
			continue
		}
		if why := c.whyKept(l.cleaned, o, r); why != nil && !o.aborted && l.isComplete() {
			fail(r.offset, checks.Say("lacks %v", why))
			return o.Batch
		}
	}
	if len(left) > 0 {
		fail(left[0].offset, checks.Say("has a record at offset %d, where the original batch has none", left[0].offset))
	}
	return o.Batch
}

// sameMarker is like original, for the marker of a transaction. When no record of the transaction is
// left, the cleaner writes the delete horizon into the marker's batch. After that time it deletes the
// marker. Both change the checksum.
func (c *Checker) sameMarker(n int, l *logModel, o *knownBatch, b view.Batch, data *bytes.Batch, what string) view.Batch {
	m, there := bytes.DecodeEndTxn(data)
	switch {
	case o.content == nil || o.content.end == nil || there && m != *o.content.end:
		return b
	case !there:
		if why := c.whyMarkerKept(l.cleaned, o); why != nil {
			c.r.w17.Fail(-1, c.now, l.where(o.Base), "n%d %s %s without %s", c.id(n), checks.Words(what), l.name, why)
		}
	}
	c.r.w17.Evaluated++
	return o.Batch
}

// checkCopied checks a batch that a follower appends to a compacted log, and the committed batches that
// the follower skips. It replaces the batch in the fact by the original batch of the leader.
func (c *Checker) checkCopied(n int, p *partition, r *replica, f *view.Appended) {
	if b, err := bytes.Decode(f.Data); err == nil {
		full := c.original(n, &p.logModel, f.Batch, &b, "copied")
		r.noteCleaned(full, f.Batch, &b)
		if o := p.origin(full); o != nil && full != f.Batch {
			p.cleaned.noteMissedTombstones(r, o, func(offset int64) bool { return r.lacks(o, offset) })
		}
		if _, there := bytes.DecodeEndTxn(&b); full.Control && !there {
			c.noteMissedMarker(n, p, p.origin(full))
		}
		f.Batch = full
	}
	if f.Base <= r.end || !r.seen {
		return // no batch was skipped, or the replica is new
	}
	for k := p.committedAt(r.end); k < p.committed.Len() && p.committed.At(k).Last < f.Base; k++ {
		o := p.committed.At(k)
		if now := p.origin(o.Batch); now != nil { // committed has a copy, in which aborted may be out of date
			o = now
		}
		if !c.mayLackBatch(n, &p.logModel, o, "copied") {
			return
		}
		c.noteMissedMarker(n, p, o)
		p.cleaned.noteMissedTombstones(r, o, func(int64) bool { return true })
	}
}

// noteMissedTombstones notes whether a replica does not get a tombstone of a batch, but has got a record of its key.
func (c *cleaned) noteMissedTombstones(r *replica, o *knownBatch, missed func(offset int64) bool) {
	for _, t := range o.records {
		kept := func(old keyedRecord) bool {
			_, got := batchAt(r.log, old.offset)
			return got && !old.tombstone && old.offset < t.offset
		}
		if c.replicas != checks.Untrusted && t.tombstone && missed(t.offset) && slices.ContainsFunc(c.byKey[t.key], kept) {
			c.replicas = checks.Untrusted
		}
	}
}

// noteMissedMarker handles a batch that a replica does not get, because the cleaner has removed it. If it is the marker
// of records that the replica has, the next marker of their producer ends them on this replica (case T).
func (c *Checker) noteMissedMarker(n int, p *partition, marker *knownBatch) {
	if marker == nil || !marker.Control {
		return
	}
	r := p.rep(n)
	var ranges []checks.Range
	for _, b := range slices.Backward(r.log) {
		o := p.origin(b)
		if o == nil || o.producer.ID != marker.producer.ID {
			continue
		}
		if o.marker != marker.Base {
			break
		}
		if x := r.cleanedAt(b.Base); x == nil || len(x.left) > 0 {
			ranges = append(ranges, checks.Range{From: b.Base, To: b.Last + 1})
			for _, record := range o.records {
				p.cleaned.missedKeys = append(p.cleaned.missedKeys, record.key)
			}
		}
	}
	if len(ranges) > 0 {
		slices.Reverse(ranges)
		p.cleaned.missedMarkers = append(p.cleaned.missedMarkers, missedMarker{marker.Base, n})
		c.unmarked = append(c.unmarked, endedTxn{Weakness: c.place(p, checks.Weakness{Kind: weakness.CompactedMarker, Node: c.id(n), Ranges: ranges})})
	}
}

// cleanedBatch describes a batch from which compaction has removed records in one replica. The
// reference log still contains the complete batch.
type cleanedBatch struct {
	base int64
	left []int64 // offsets of the remaining records
}

// noteCleaned notes that a replica has a batch without some of its records.
func (r *replica) noteCleaned(full, stored view.Batch, data *bytes.Batch) {
	if full == stored {
		return
	}
	x := cleanedBatch{base: full.Base}
	for _, w := range keyedRecords(data) {
		x.left = append(x.left, w.offset)
	}
	r.cleanedBatches, r.groups, r.txns = append(r.cleanedBatches, x), nil, nil
}

func (r *replica) cleanedAt(base int64) *cleanedBatch {
	if i := slices.IndexFunc(r.cleanedBatches, func(x cleanedBatch) bool { return x.base == base }); i >= 0 {
		return &r.cleanedBatches[i]
	}
	return nil
}

// lacks reports whether a replica has a batch without the record at an offset.
func (r *replica) lacks(o *knownBatch, offset int64) bool {
	x := r.cleanedAt(o.Base)
	return x != nil && !slices.Contains(x.left, offset)
}

// readCompacted reads a compacted log from the disk and checks it. The engine's facts describe batches
// only, which is not enough to check the work of a cleaner.
func (c *Checker) readCompacted(n int, p *partition, start int64, what string) replica {
	var all replica
	log := bytes.DecodeLog(c.segments(n, p))
	for i := range log.Batches {
		b := &log.Batches[i]
		if b.Last >= start {
			v := seen(b)
			full := c.original(n, &p.logModel, v, b, what)
			all.log = append(all.log, full)
			all.noteCleaned(full, v, b)
		}
	}
	if p.isComplete() {
		c.checkTombstones(n, p, &log, start, what)
		c.checkMarkers(n, p, &log, start, what)
	}
	return all
}

// checkTombstones checks W17 for each tombstone that compaction has removed from a replica: the records
// that it deletes must be gone, too, or lie below the log start offset. The cleaner reads no keys below that offset
// (LogCleanerManager.cleanableOffsets), so a tombstone there deletes nothing, and a crash can restore its records (case S).
func (c *Checker) checkTombstones(n int, p *partition, log *bytes.Log, start int64, what string) {
	there, last := map[int64]bool{}, map[uint64]int64{}
	for i := range log.Batches {
		b := &log.Batches[i]
		o := p.origin(seen(b))
		records := []keyedRecord(nil)
		if o != nil && o.CRC == b.CRC && o.records != nil {
			records = o.records // no cleaner has changed the batch
		} else if !seen(b).Control { // the key of a marker is its type, and no tombstone deletes it
			records = keyedRecords(b)
		}
		for _, r := range records {
			if there[r.offset] = true; r.offset >= start && (o == nil || !o.aborted) {
				last[r.key] = r.offset
			}
		}
	}
	for _, b := range p.rep(n).log {
		o := p.origin(b)
		for i := 0; o != nil && !o.aborted && b.Last < log.End(0) && p.rep(n).cleanedAt(b.Base) == nil && i < len(o.records); i++ {
			r := &o.records[i]
			if old, known := last[r.key]; r.tombstone && !there[r.offset] && known && old < r.offset && (r.offset >= p.highestStart || !c.f.Excuse(weakness.RestoredRecords, "W17")) {
				c.r.w17.Fail(-1, c.now, p.where(r.offset), "n%d %s %s without the tombstone at offset %d, but with the record at offset %d that it deletes",
					c.id(n), checks.Words(what), p.name, r.offset, old)
				return
			}
		}
	}
}

// checkMarkers checks W17 for each transaction marker that compaction has removed from a replica: all
// records of the transaction must be gone, too, or lie below the log start offset. Otherwise the
// transaction stays open forever in a replica that is built from this log.
func (c *Checker) checkMarkers(n int, p *partition, log *bytes.Log, start int64, what string) {
	ends := map[int64]bool{}
	for i := range log.Batches {
		if _, there := bytes.DecodeEndTxn(&log.Batches[i]); there {
			ends[log.Batches[i].Base] = true
		}
	}
	r := p.rep(n)
	for i := range log.Batches {
		o := p.origin(seen(&log.Batches[i]))
		if o == nil || o.marker == 0 || o.Last < start || ends[o.marker] || o.marker >= log.End(0) {
			continue
		}
		if had, found := batchAt(r.log, o.marker); found && had.Control && had.Base == o.marker && r.cleanedAt(o.marker) == nil {
			c.r.w17.Fail(-1, c.now, p.where(o.marker), "n%d %s %s without the transaction marker at offset %d, but with the batch %s of this transaction",
				c.id(n), checks.Words(what), p.name, o.marker, show(o.Batch))
			return
		}
	}
}

// checkCompactedDeletions is checkDeletions for a compacted log. Compaction is a third reason why a record
// may be missing. Retention deletes a segment by the timestamps of the records that are left in it.
func (c *Checker) checkCompactedDeletions(n int, p *partition, key checks.Part, start int64, rule *checks.Rule) {
	for from := int64(0); from < start; from++ {
		o, found := c.gone.FirstRequired(key, p.topic.Retention, from, start, math.MaxInt64, c.now)
		if !found {
			return
		}
		from = o
		k := p.committedAt(o)
		if k == p.committed.Len() {
			return
		}
		i := slices.IndexFunc(p.committed.At(k).records, func(r keyedRecord) bool { return r.offset == o })
		if b := p.origin(p.committed.At(k).Batch); i < 0 || b != nil && b.aborted { // compaction removes aborted records
			continue
		}
		if why := c.whyKept(p.cleaned, p.committed.At(k), &p.committed.At(k).records[i]); why != nil {
			rule.Fail(-1, c.now, p.where(o), "n%d has %s only from offset %d on, without %s, and neither retention nor DeleteRecords permits its deletion", c.id(n), p.name, start, why)
			return
		}
	}
}

// AtEnd checks the compacted logs of all running brokers on their disks.
func (c *Checker) AtEnd(at clock.Instant) {
	c.now = at
	for _, p := range c.parts {
		for n := range p.reps {
			r := &p.reps[n]
			if p.cleaned == nil || c.disk == nil || c.muted || !r.open || !c.nodes[n].up {
				continue
			}
			if p.reg.removed || p.reg.known && !has(p.reg.replicas, c.id(n)) {
				continue // a deletion or a reassignment has removed the replica, and the broker deletes its log
			}
			c.subject = subject{node: c.id(n)}
			c.checkRemaining(n, &p.logModel, r, c.readCompacted(n, p, r.start, "has").log, "has")
		}
	}
}

// checkRemaining compares a log on the disk with its reference log: a batch may be missing only if
// compaction allows it, and never the last one.
func (c *Checker) checkRemaining(n int, l *logModel, r *replica, found []view.Batch, what string) {
	end := int64(0)
	if len(found) > 0 {
		end = found[len(found)-1].Last + 1
	}
	k := 0
	for _, b := range r.log {
		for k < len(found) && found[k].Last < b.Base {
			k++
		}
		switch o := l.origin(b); {
		case b.Base < r.start: // the batch begins below the log start offset, so it may be deleted
		case k < len(found) && found[k] == b: // the disk has the batch
		case o == nil: // the checker does not know the batch, so it cannot tell whether compaction may remove it
		case b.Last >= end:
			c.r.w17.Fail(-1, c.now, l.where(b.Last), "n%d %s %s without the batch %s, the last one: a replica built from this log would assign its offsets again",
				c.id(n), checks.Words(what), l.name, show(b))
			return
		case k < len(found) && found[k].Base <= b.Last:
			c.r.w17.Fail(-1, c.now, l.where(b.Base), "n%d %s %s with the batch %s instead of the batch %s", c.id(n), checks.Words(what), l.name, show(found[k]), show(b))
			return
		case !c.mayLackBatch(n, l, o, what):
			return
		}
	}
}
