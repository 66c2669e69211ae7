package partlog

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/marks"
	"trial/clock"
)

// query is a ListOffsets, Fetch or DeleteRecords operation.
type query struct {
	part      int32
	seq       int64
	kind      int64 // -1 latest, -2 earliest
	offset    int64 // of a Fetch or DeleteRecords request
	fetch     bool
	committed bool
	acked     int64 // part.maxAcked when it was sent
	// The results that other queries had returned before this one was sent, by leader epoch.
	latest      [2][]epochMax
	earliest    []epochMax
	completed   bool
	value       int64
	epoch       int32
	responseSeq int64
}

// epochMax is the highest value that leaders of one epoch returned. A list of them is sorted by epoch.
// It is copied on change, because queries keep older lists.
type epochMax struct {
	epoch int32
	value int64
}

// findEpoch returns the place of an epoch in a list.
func findEpoch(list []epochMax, epoch int32) (i int, found bool) {
	return slices.BinarySearchFunc(list, epoch, func(m epochMax, e int32) int { return int(m.epoch) - int(e) })
}

// raise returns a list in which the value of epoch is at least value.
func raise(list []epochMax, epoch int32, value int64) []epochMax {
	i, found := findEpoch(list, epoch)
	if found && list[i].value >= value {
		return list
	}
	fresh := slices.Clone(list)
	if found {
		fresh[i].value = value
		return fresh
	}
	return slices.Insert(fresh, i, epochMax{epoch, value})
}

// era returns the era of a leader epoch: the number of era ends up to it.
func (p *part) era(epoch int32) int {
	n := 0
	for n < len(p.ends) && p.ends[n].Epoch <= epoch {
		n++
	}
	return n
}

// upTo returns the highest value of all epochs of the same era up to epoch, and its epoch; -1 if there is
// none.
func (p *part) upTo(list []epochMax, epoch int32) (value int64, by int32) {
	value, by = -1, -1
	for _, m := range list {
		if m.epoch <= epoch && m.value > value && p.era(m.epoch) == p.era(epoch) {
			value, by = m.value, m.epoch
		}
	}
	return value, by
}

func (c *checker) onQuery(e *history.Event) {
	pi := c.part(e.Topic, e.Partition)
	p := &c.parts[pi]
	p.deletes = p.deletes || e.Kind == history.DeleteInvoked
	c.queries[e.Op] = &query{
		part: pi, seq: e.Seq, kind: e.Query, offset: e.Offset, fetch: e.Kind == history.FetchInvoked, committed: e.Committed,
		latest: p.latest, earliest: p.earliest, acked: p.maxAcked,
	}
}

// onResponse checks L8 on a response: the offsets of the same or a newer leader do not go back.
func (c *checker) onResponse(e *history.Event) {
	q := c.queries[e.Op]
	if q == nil || q.completed || e.Outcome != history.OK || e.Offset < 0 || e.Lagging {
		delete(c.queries, e.Op)
		return
	}
	p := &c.parts[q.part]
	q.completed, q.value, q.epoch, q.responseSeq = true, e.Offset, e.LeaderEpoch, e.Seq
	if c.a.Described && q.kind == -2 && !q.fetch && len(p.ends) == 0 && !c.marks.Excuse("L8", 0, p.key, marks.All) { // that needs no leader epoch
		c.startsTooLate(p, e, q.value)
	}
	c.noteLatest(p, q)
	if !c.comparable(p, q) {
		delete(c.queries, e.Op)
		return
	}
	defer func() { q.latest, q.earliest = [2][]epochMax{}, nil }() // the second pass does not need these copies
	if q.fetch {
		c.checkDeleted(p, e, q, q.offset)
		return // the second pass checks the high watermark
	}
	switch q.kind {
	case -1:
		c.r.l8.Evaluated++
		iso := isolation(q.committed)
		earlier, atLogStart := q.latest[iso], q.committed && c.mayBeLogStart(p, q.value, e)
		if atLogStart { // an earlier leader may not know an open transaction whose records were deleted before it copied the log
			earlier = slices.DeleteFunc(slices.Clone(earlier), func(m epochMax) bool { return m.epoch != q.epoch })
		}
		c.notDecreasing(p, e, q, earlier, "latest offset", "")
		if !q.committed {
			c.notDecreasing(p, e, q, q.latest[1], "latest offset", " with read_committed")
		}
		if atLogStart {
			iso = 0 // it is a lower bound of the high watermark only
		}
		p.latest[iso] = raise(p.latest[iso], q.epoch, q.value)
		if q.value < c.limit && !p.endedBy(q) && !c.a.Described {
			p.maxAcked = max(p.maxAcked, q.value-1) // everything below the latest offset is committed
		}
	case -2:
		c.r.l8.Evaluated++
		c.checkDeleted(p, e, q, q.value)
		switch {
		case len(p.ends) > 0:
		case p.mayDelete():
			c.checkEarliest(p, e, q)
		default:
			c.notDecreasing(p, e, q, q.earliest, "earliest offset", "")
		}
		p.earliest = raise(p.earliest, q.epoch, q.value)
	}
}

// mayBeLogStart reports whether a last stable offset may be the log start offset inside an open transaction
// (UnifiedLog.maybeIncrementFirstUnstableOffset). The next leader may have a lower log start offset, and then has a
// lower last stable offset, too.
func (c *checker) mayBeLogStart(p *part, stable int64, e *history.Event) bool {
	if !p.topic.Transactional || !p.mayDelete() {
		return false
	}
	_, required := c.firstRequired(p, 0, stable, e)
	return !required
}

// comparable reports whether the leader epochs show which responses are from the same or an older leader.
func (c *checker) comparable(p *part, q *query) bool {
	if q.epoch < 0 && p.changes() == 0 {
		q.epoch = 0 // the partition had one leader epoch only, so all responses can be compared
	}
	return q.epoch >= 0 && !p.quorumLostData(q.responseSeq)
}

// onFetched checks L11 on a fetch response. The second pass checks the high watermark.
func (c *checker) onFetched(e *history.Event) {
	q := query{
		part: c.part(e.Topic, e.Partition), seq: e.Op, offset: e.Offset, fetch: true, completed: true,
		value: e.Query, epoch: e.LeaderEpoch, responseSeq: e.Seq,
	}
	if p := &c.parts[q.part]; q.value >= 0 && c.comparable(p, &q) {
		c.checkDeleted(p, e, &q, q.offset)
		c.addFetched(fetched{q.seq, q.responseSeq, q.value, q.part, q.epoch})
	}
}

// fetched is what the second pass needs of the query of a Fetched event.
type fetched struct {
	seq, responseSeq, value int64
	part, epoch             int32
}

// addFetched inserts a fetch after all that were not sent later. Few were, so it searches from the end.
func (c *checker) addFetched(f fetched) {
	i := c.fetches.Len()
	c.fetches.Append(f)
	for ; i > 0 && c.fetches.At(i-1).seq > f.seq; i-- {
		*c.fetches.At(i) = *c.fetches.At(i - 1)
	}
	*c.fetches.At(i) = f
}

// quorumLostData reports whether the metadata quorum may have lost committed data before event seq (case M).
// Leader epochs are then used twice and do not show which response is from the newer leader.
func (p *part) quorumLostData(seq int64) bool {
	return slices.ContainsFunc(p.ends, func(c end) bool { return c.reusesEpochs() && c.FromSeq <= seq })
}

// reusesEpochs reports whether one leader epoch may have records from before and after this end.
func (c end) reusesEpochs() bool { return c.Case == checks.CaseMetadata || c.SameEpoch }

// endedBy reports whether a response may belong to an era that has ended.
func (p *part) endedBy(q *query) bool {
	return slices.ContainsFunc(p.ends, func(c end) bool { return q.value > c.Offset && (q.epoch < c.Epoch || q.responseSeq < c.seen) })
}

func isolation(committed bool) int {
	if committed {
		return 1
	}
	return 0
}

func (c *checker) notDecreasing(p *part, e *history.Event, q *query, before []epochMax, what, to string) {
	if floor, by := p.upTo(before, q.epoch); q.value < floor {
		c.design.offsets.FailWith(e.Seq, e.At, p.objects(q.value), []checks.Evidence{c.event(q.seq), Describe(e)},
			"the %s of %s decreased: a query returned %d in leader epoch %d, but an earlier one had returned %d%s in leader epoch %d",
			checks.Words(what), p.name, q.value, q.epoch, floor, checks.Words(to), by)
	}
}

// secondPass checks the rules that need the final log: latest offsets and high watermarks against
// acknowledged offsets and the log end (L8), and the order of acks=1 records that are in the final log
// (L4).
func (c *checker) secondPass() {
	next, due := 0, int64(0) // the next fetch is not before the event due
	for e := range c.h.All() {
		for ; due <= e.Seq && next < c.fetches.Len(); next++ {
			f := c.fetches.At(next)
			if due = f.seq; due > e.Seq {
				break
			}
			c.secondQuery(&query{part: f.part, seq: f.seq, fetch: true, value: f.value, epoch: f.epoch, responseSeq: f.responseSeq})
		}
		switch e.Kind {
		case history.SendInvoked:
			if o := c.op(e.Op); o != nil && o.inv == e.Seq {
				o.floor1 = c.parts[o.part].weakMax
			}
		case history.SendDone:
			if o := c.op(e.Op); o != nil && o.comp == e.Seq && o.class == ok {
				c.secondAck(e, o)
			}
		case history.ListInvoked, history.FetchInvoked, history.Sought:
			if q := c.queries[e.Op]; q != nil && q.seq == e.Seq && q.completed {
				c.secondQuery(q)
			}
		}
	}
}

func (c *checker) secondAck(e *history.Event, o *op) {
	p := &c.parts[o.part]
	epoch, survived := p.survived(o.acked, *c.opOf.At(e.Op))
	if !survived {
		return
	}
	c.r.l4.Evaluated++
	if o.acked <= o.floor1 {
		c.r.l4.As("below-acked").FailWith(e.Seq, e.At, p.objects(o.acked), []checks.Evidence{c.event(o.inv), Describe(e), c.firstObservation(p, o.floor1, 0)},
			"%v is in %s at offset %d, but offset %d had been acknowledged before it was sent, and is in the final log, too",
			o.id, p.name, o.acked, o.floor1)
	}
	if o.acks == -1 {
		// The response to an idempotent retry may be from a later leader than the one that appended the
		// record, so its leader epoch is unknown. Without idempotence the final log may have an earlier
		// attempt at the same offset, if an unclean election restored it.
		if o.attempts <= 1 || !o.idem && len(p.ends) == 0 {
			p.raiseEpoch(epoch, o.acked)
		}
	} else if o.acks != 0 && (o.attempts <= 1 || !c.mayHaveMoved(p)) {
		// After an election, the copy in the final log may be another attempt, which reached the new leader late and happened
		// to get the offset that the deposed leader had acknowledged.
		p.weakMax = max(p.weakMax, o.acked)
	}
}

// raiseEpoch is raise without a copy. In the second pass no query keeps the list.
func (p *part) raiseEpoch(epoch int32, offset int64) {
	if n := len(p.byEpoch); n > 0 && p.byEpoch[n-1].epoch == epoch {
		p.byEpoch[n-1].value = max(p.byEpoch[n-1].value, offset)
		return
	}
	p.byEpoch = raise(p.byEpoch, epoch, offset)
}

// survived reports whether the final log has the record at the offset, and its leader epoch.
func (p *part) survived(offset int64, pos int32) (epoch int32, ok bool) {
	if !p.hasDump || offset < 0 || offset >= p.dump.Len() || p.dump.At(offset).op != pos {
		return -1, false
	}
	return p.dump.At(offset).epoch, true
}

func (c *checker) secondQuery(q *query) {
	p := &c.parts[q.part]
	if !p.hasDump || q.kind == -2 && !q.fetch {
		return
	}
	at := func() clock.Instant { return c.h.At(q.responseSeq).At }
	events := func() []checks.Evidence { return c.queryEvents(q) }
	c.r.l8.Evaluated++
	if q.value > p.dumpEnd && q.responseSeq < p.dumpSeq && len(p.ends) == 0 {
		c.design.offsets.FailWith(q.responseSeq, at(), p.objects(q.value), events(), "a query returned offset %d for %s, but the log ends at offset %d",
			q.value, p.name, p.dumpEnd)
	}
	if q.fetch {
		if i, found := findEpoch(p.byEpoch, q.epoch); found {
			if m := p.byEpoch[i]; q.value <= m.value {
				c.design.offsets.FailWith(q.responseSeq, at(), p.objects(m.value), events(),
					"a fetch response for %s in leader epoch %d has high watermark %d, but offset %d had been acknowledged with acks=all in that epoch before the request",
					p.name, q.epoch, q.value, m.value)
			}
		}
		return
	}
	if q.committed && p.topic.Transactional {
		return // an open transaction delays the last stable offset
	}
	if floor, by := p.upTo(p.byEpoch, q.epoch); q.value <= floor {
		c.design.offsets.FailWith(q.responseSeq, at(), p.objects(floor), events(),
			"a query returned latest offset %d of %s in leader epoch %d, but offset %d (leader epoch %d) had been acknowledged with acks=all before the query",
			q.value, p.name, q.epoch, floor, by)
	}
}

// queryEvents describes a query. The event of a fetch contains both request and response.
func (c *checker) queryEvents(q *query) []checks.Evidence {
	if c.h.At(q.responseSeq).Kind == history.Fetched {
		return []checks.Evidence{c.event(q.responseSeq)}
	}
	return []checks.Evidence{c.event(q.seq), c.event(q.responseSeq)}
}

// tally counts the outcomes of one loss case, with one example.
type tally struct {
	count   int64
	example string           // its place
	record  history.RecordID // of the example; 0 if it is none
}

const (
	tallyWeak = iota
	tallyZero
	tallyDuplicates
	tallyReorder
	tallyRemoved
	tallyGone
	tallyCompacted
	tallyRestored
	tallyMissedDeletion
	tallyInherited
	tallyRenumbered
	tallyResentLater
	numTally
)

func (c *checker) add(kind int, p *part, offset int64, o *op) {
	t := &c.tally[kind]
	t.count++
	if t.example == "" {
		t.example, t.record = p.at(offset), o.id
	}
}

// at names a place in the log.
func (p *part) at(offset int64) string { return fmt.Sprintf("%s at offset %d", p.name, offset) }

// eraTally counts the acknowledged records that an era end removed, by loss case.
type eraTally struct {
	name string
	tally
}

func (c *checker) addEra(name string, p *part, o *op) {
	for i := range c.eras {
		if c.eras[i].name == name {
			c.eras[i].count++
			return
		}
	}
	c.eras = append(c.eras, eraTally{name, tally{1, p.at(o.acked), o.id}})
}

var tallies = [numTally]checks.Allowed{
	tallyWeak:           {Case: checks.CaseAcksOne, What: "lost", Sentence: "acks=1 guarantees one copy only: a leader change or a crash after the acknowledgement may remove the record"},
	tallyZero:           {Case: checks.CaseAcksZero, What: "lost", Sentence: "acks=0 guarantees nothing after a fault or a leader change of the partition"},
	tallyDuplicates:     {Case: checks.CaseDuplicate, What: "duplicated", Sentence: "a retry may append the record again if the producer is not idempotent, or if the producer state has expired or an allowed loss removed it"},
	tallyReorder:        {Case: checks.CaseReordered, What: "reordered", Sentence: "a batch that is resent, or was sent to an earlier leader, may be appended after later batches: if the producer is not idempotent and has several requests in flight, or if the producer state has expired or an allowed loss removed it"},
	tallyGone:           {Case: checks.CaseDeletedRecords, What: "deleted", Sentence: "retention or DeleteRecords deleted the records"},
	tallyRemoved:        {Case: checks.CaseDeletedTopic, What: "lost", Sentence: "the topic was deleted"},
	tallyRestored:       {Case: checks.CaseRestoredRecords, What: "restored", Sentence: "after a crash a leader has the log start offset of its last checkpoint, so it returns records again that DeleteRecords had deleted"},
	tallyMissedDeletion: {Case: checks.CaseRestoredRecords, What: "restored", Sentence: "a replica that was absent during DeleteRecords rejoined the ISR, and became leader before it had received the new log start offset"},
	tallyRenumbered:     {Case: checks.CaseDuplicate, What: "duplicated", Sentence: "an idempotent producer resends a batch with a new sequence number, although the broker may have appended it before (KAFKA-14034)", Bug: "KAFKA-14034"},
	tallyResentLater:    {Case: checks.CaseReordered, What: "reordered", Sentence: "an idempotent producer resends a batch with a new sequence number, after later batches (KAFKA-14034, KAFKA-14359)"},
	tallyInherited:      {Case: checks.CaseDeletedTopic, What: "written to a new topic", Sentence: "a producer sends records for a deleted topic to a new topic with the same name"},
	tallyCompacted:      {Case: checks.CaseDeletedRecords, What: "compacted away", Sentence: "cleanup.policy=compact keeps only the last record of each key, and tombstones only for delete.retention.ms"},
}
