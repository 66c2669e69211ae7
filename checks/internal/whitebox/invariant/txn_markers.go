package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// partitionTxns are the transactions of one partition, by the committed batches of its log.
type partitionTxns struct {
	open   map[int64]*openTxn      // by producer id
	marked map[int64]marked        // latest marker, by producer id
	left   map[int64]omittedMarker // omitted markers, by producer id, until the next marker of the producer
}

func (o *partitionTxns) make() {
	if o.open == nil {
		*o = partitionTxns{map[int64]*openTxn{}, map[int64]marked{}, map[int64]omittedMarker{}}
	}
}

// openTxn is a transaction with records and without a marker.
type openTxn struct {
	first    int64
	epoch    int16
	reported bool // a violation was reported: no coordinator will end it
	// unmarked is set if the marker that should end it is missing. The next transaction of the producer continues in it.
	unmarked *checks.Weakness
	doubt    *doubt // the cause of that, if it may still turn out harmless
	// lacksRecords: it must be aborted, see mustAbort.
	lacksRecords bool
	ranges       []checks.Range     // offsets of its records
	commits      map[string][]int64 // see checks.Weakness
	groups       []string           // of these commits

	batches []view.Batch // only for a compacted topic
}

// marked is the latest marker of a producer.
type marked struct {
	order       int64 // txnStates.order when it was committed
	offset      int64
	epoch       int16
	commit      bool
	coordinator int32
	mixed       bool // the log has both an abort and a commit marker with this epoch
}

// repeatedBy reports whether the log already has a marker with this producer epoch and result.
func (m marked) repeatedBy(epoch int16, commit bool) bool {
	return m.epoch == epoch && (m.commit == commit || m.mixed)
}

// onTxnBatch handles a committed batch: records open a transaction, a marker ends it.
func (c *Checker) onTxnBatch(p *partition, o *knownBatch) {
	p.txns.make()
	id := o.producer.ID
	switch {
	case !o.known || id < 0:
	case o.content != nil && o.content.end != nil:
		c.onMarker(p, o)
	case !o.producer.Transactional || o.Control:
	case p.txns.open[id] != nil:
		c.checkContinued(p, o, p.txns.open[id])
	default:
		t := &openTxn{first: o.Base, epoch: o.producer.Epoch}
		p.txns.open[id] = t
		if l, left := p.txns.left[id]; left && (o.LeaderEpoch < l.leaderEpoch || t.epoch <= l.epoch && c.whyHanging(p, id, t) != nil) {
			// The records were appended or verified before the partition lost its leader. So they belong to the
			// transaction whose marker was omitted.
			c.excuseOpen(p, id, t, weakness.MissingMarker)
		} else if p.appendedUnverified(o) && c.whyHanging(p, id, t) != nil {
			c.excuseOpen(p, id, t, weakness.CompactedMarker)
		} else if p.isComplete() && c.txnsComplete() {
			c.checkOpened(p, id, t)
		}
	}
	if t := p.txns.open[id]; t != nil {
		t.add(o)
		if p.cleaned != nil {
			t.batches = append(t.batches, o.Batch)
		}
	}
}

// appendedUnverified reports whether the leader of a batch has missed the producer's latest marker, which has the same epoch.
// That leader still sees an open transaction, so it skips verification (UnifiedLog.hasOngoingTransaction; case T).
func (p *partition) appendedUnverified(o *knownBatch) bool {
	last, marked := p.txns.marked[o.producer.ID]
	if !marked || p.cleaned == nil || last.epoch != o.producer.Epoch {
		return false
	}
	leader := int(p.epochLog(o.LeaderEpoch).appender) - 1
	return slices.Contains(p.cleaned.missedMarkers, missedMarker{last.offset, leader})
}

// checkOpened checks T4: a transaction has records in a partition only if its coordinator has the
// partition in its state, and has not ended the transaction there. Otherwise no marker ever ends
// it, and read_committed consumers wait forever.
func (c *Checker) checkOpened(p *partition, id int64, o *openTxn) {
	c.r.t4.Evaluated++
	if why := c.whyHanging(p, id, o); why != nil {
		if d := c.doubted("T4", "", id); d != nil {
			c.doubtRecords(p, o, d)
			return
		}
		o.reported = true
		c.r.t4.Fail(-1, c.now, p.where(o.first), "a transaction of %v is open in %s from offset %d on, but no coordinator will end it: %s",
			checks.Producer{ID: id, Epoch: o.epoch}, p.name, o.first, why)
	}
}

func (c *Checker) whyHanging(p *partition, id int64, o *openTxn) *checks.Sentence {
	switch t := c.txns.byProducer[id]; {
	case t == nil:
		return checks.Say("no coordinator has this producer id")
	case t.ProducerID != id || t.State != bytes.TxnOngoing && !t.prepared() || !t.has(p):
		return checks.Say("the committed state of %s is (%v)", t.ID, showTxn(&t.TxnState))
	case t.State == bytes.TxnOngoing && t.ProducerEpoch != o.epoch:
		return checks.Say("the coordinator has another transaction (%v)", showTxn(&t.TxnState))
	case t.prepared() && p.txns.marked[id].order > t.decided && p.txns.marked[id].epoch >= t.ProducerEpoch: // else it repeats an earlier marker
		return checks.Say("the log already has the marker for (%v)", showTxn(&t.TxnState))
	}
	return nil
}

// checkContinued checks T4 for later records of a transaction. Records with another producer epoch
// belong to the next transaction, which must wait for the marker of this one.
func (c *Checker) checkContinued(p *partition, o *knownBatch, t *openTxn) {
	if !p.isComplete() || !c.txnsComplete() || t.reported || t.lacksMarker() && c.f.Excuse(t.unmarked.Kind, "T4") {
		return
	}
	c.r.t4.Evaluated++
	if o.producer.Epoch != t.epoch {
		t.reported = true
		c.r.t4.Fail(-1, c.now, p.where(o.Base), "%v started another transaction (producer epoch %d) in %s, but its previous one (producer epoch %d) is still open from offset %d on, so one marker will end both",
			checks.ProducerID(o.producer.ID), o.producer.Epoch, p.name, t.epoch, t.first)
	}
}

// mustAbort handles a duplicate with other records than the batch that the log has. If a batch of a transaction
// fails, Java's producer gives its sequence numbers to the next one (adjustSequencesDueToFailedBatch). If the
// failed batch was only late, the leader takes the next one for a retry of it, and its records are lost. The
// producer can only abort such a transaction. mustAbort reports whether the batch is in an open one.
func (p *partition) mustAbort(b view.Batch) bool {
	o := p.origin(b)
	if o == nil || !o.known || !o.producer.Transactional {
		return false
	}
	t := p.txns.open[o.producer.ID]
	if t == nil || t.epoch != o.producer.Epoch {
		return false
	}
	t.lacksRecords = true
	return true
}

// onMarker checks T6: a marker contains the latest decision of the coordinator, and its coordinator
// epoch is not lower than that of the previous marker.
func (c *Checker) onMarker(p *partition, o *knownBatch) {
	id, m := o.producer.ID, o.content.end
	last, again := p.txns.marked[id]
	was := p.txns.open[id]
	delete(p.txns.open, id)
	for i := 0; was != nil && i < len(was.batches); i++ {
		b := p.origin(was.batches[i])
		if b == nil {
			continue
		}
		if b.aborted, b.marker = !m.Commit, o.Base; m.Commit {
			p.cleaned.replace(b)
		}
	}
	if was != nil && was.lacksRecords && m.Commit {
		c.r.w12.Fail(-1, c.now, p.where(was.first), "the transaction of %v that started in %s at offset %d was committed, but a leader has acknowledged a batch of it as a duplicate that the log does not have",
			checks.ProducerID(id), p.name, was.first)
	}
	left, isLeft := p.txns.left[id]
	delete(p.txns.left, id)
	own := isLeft && o.LeaderEpoch < left.leaderEpoch // the marker that counts as omitted was appended before the partition lost its leader
	defer func() {
		if was != nil && was.lacksMarker() && !own {
			c.unmarked = append(c.unmarked, endedTxn{was.weakness(c.now), was.doubt})
		}
	}()
	mixed := again && last.repeatedBy(o.producer.Epoch, !m.Commit)
	p.txns.marked[id] = marked{c.txns.order, o.Base, o.producer.Epoch, m.Commit, m.CoordinatorEpoch, mixed}
	if !p.isComplete() || !c.txnsComplete() || was != nil && was.reported || own {
		return
	}
	if isLeft && o.producer.Epoch == left.epoch && was != nil && was.epoch < left.epoch && c.f.Excuse(weakness.MissingMarker, "T6") {
		return // an earlier coordinator has sent the omitted marker, and it has arrived late
	}
	if p.reg.removed && c.f.Excuse(weakness.DeletedTopic, "T6") {
		return // a leader with old metadata has committed the marker, for which the coordinator did not wait
	}
	c.r.t6.Evaluated++
	what := "abort"
	if m.Commit {
		what = "commit"
	}
	fail := func(format string, args ...any) {
		if d := c.doubted("T6", "", id); d != nil {
			c.doubtRecords(p, was, d)
			return
		}
		c.r.t6.Fail(-1, c.now, p.where(o.Base), "the %s marker of %v (producer epoch %d, coordinator epoch %d) in %s "+format,
			append([]any{checks.Words(what), checks.ProducerID(id), o.producer.Epoch, m.CoordinatorEpoch, p.name}, args...)...)
	}
	t := c.txns.byProducer[id]
	// A leader whose log was moved or restarted knows nothing of a deleted marker. It may have lost its role by now.
	forgotten := slices.ContainsFunc(p.reps, func(r replica) bool { return r.start > last.offset })
	switch {
	case again && m.CoordinatorEpoch < last.coordinator && !p.expired[id] && !forgotten:
		fail("is after a marker with coordinator epoch %d at offset %d", last.coordinator, last.offset)
	case c.MarkedByClient != nil && c.MarkedByClient(id): // an administrator needs no decision of the coordinator (KIP-664)
	case t == nil:
		fail("belongs to a transaction that no coordinator has")
	case was == nil && again && last.repeatedBy(o.producer.Epoch, m.Commit): // a delayed copy of an earlier marker, which ends nothing
	case was == nil && (t.decided == 0 || t.commit != m.Commit && t.ProducerID == id && t.ProducerEpoch == o.producer.Epoch && t.State != bytes.TxnOngoing && t.State != bytes.TxnEmpty):
		fail("differs from the decision of the coordinator (%s)", showTxn(&t.TxnState))
	case was != nil && (!t.prepared() || t.ProducerID != id || t.commit != m.Commit || !t.has(p)):
		fail("ends the transaction that started at offset %d, but the committed state of the coordinator is (%s)", was.first, showTxn(&t.TxnState))
	case was != nil && o.producer.Epoch < was.epoch:
		fail("ends a transaction with the higher producer epoch %d", was.epoch)
	}
}

// checkAllMarked checks T6: a transaction is complete when all its partitions have the marker.
// Exceptions: deleted partitions, those with an allowed loss, and omitted markers (case T).
func (c *Checker) checkAllMarked(p *partition, o *knownBatch, t *txnID, was *bytes.TxnState) {
	for _, at := range was.Partitions {
		q := c.named(at)
		if q == nil || !q.isComplete() || !q.reg.known || q.omits(was.ProducerID, c.txns.order) {
			continue
		}
		c.r.t6.Evaluated++
		m := q.txns.marked[was.ProducerID]
		byClient := c.MarkedByClient != nil && c.MarkedByClient(was.ProducerID) // its marker may follow that of the coordinator
		if m.order <= t.decided || m.commit != t.commit && !byClient {
			if d := c.doubted("T6", t.ID, -1); d != nil {
				c.doubtRecords(q, q.txns.open[was.ProducerID], d)
				continue
			}
			c.r.t6.Fail(-1, c.now, p.where(o.Base), "the coordinator of %q completed the transaction (%s), but %s does not have its marker",
				t.ID, showTxn(was), q.name)
		}
	}
}

// named returns the partition with this topic name and number; nil if there is none, or if the
// topic was created more than once.
func (c *Checker) named(at bytes.NamedPartition) *partition {
	if found := c.byName[partitionName(at.Topic, at.Partition)]; len(found) == 1 {
		return found[0]
	}
	return nil
}

// onTxnProducer checks T9 for the producer id and epoch that a producer gets for its next transaction:
// they are those in the log. A paused coordinator may answer old requests after another broker has
// taken over. These responses are skipped.
func (c *Checker) onTxnProducer(n int, f *view.TxnEndConfirmed) {
	t, p := c.txns.ids[f.ID], c.coordinatedBy(n, checks.TxnTopic, f.Partition, f.Epoch)
	if !c.txnsComplete() || p == nil || t != nil && f.Epoch < t.by || t == nil && f.Epoch < p.led { // the id may have expired since
		return
	}
	c.r.t9.Evaluated++
	id, epoch := int64(-1), int16(-1)
	switch {
	case t == nil:
	case t.NextID >= 0:
		id, epoch = t.NextID, 0
	default:
		id, epoch = t.ProducerID, t.ProducerEpoch
	}
	if (f.ProducerID != id || f.ProducerEpoch != epoch) && c.doubted("T9", f.ID, -1) == nil {
		c.r.t9.Fail(-1, c.now, nil, "n%d assigned to %q the producer id %d and producer epoch %d, but its log has producer id %d and producer epoch %d",
			c.id(n), f.ID, f.ProducerID, f.ProducerEpoch, id, epoch)
	}
}
