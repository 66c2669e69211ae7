package groups

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
)

// processing describes the processed records of a partition in one group.
type processing struct {
	start            int64   // first position of the group
	done             []int64 // by offset: 1 + event at which the application first processed the record
	any              bool
	committed        bool  // its consumers use read_committed
	otherCommits     bool  // a client outside the group commits offsets, or the application seeks forward
	highestCommitted int64 // highest acknowledged offset
	// noRepeats: no member was removed or crashed, all commits were acknowledged, and each member
	// committed all that it had processed before it revoked the partition.
	noRepeats bool
	// skips are the offset resets of owners: there was no committed offset, or the log start offset was
	// above it.
	skips []skip
	gaps  []checks.Range // see noteGap
	again int64          // event at which a record was processed for the second time; -1 none
}

// skip is an offset reset: its event, and the new position.
type skip struct{ seq, to int64 }

// onProcessed checks G7 within one session: the member processes each record once, in order, and after
// it was delivered.
func (c *checker) onProcessed(e *history.Event) {
	x := c.session(e.Session)
	if !x.ready || e.Offset < 0 || e.Offset > 16*c.h.Len()+1<<20 {
		return
	}
	s := &c.partitions[x.partition-1]
	c.checkComplete(c.group(s.group))
	c.r.g7.Evaluated++
	if e.Offset < x.resetFrom {
		s.noRepeats = false
	} else if e.Offset < x.done {
		c.r.g7.As("repeated-in-session").FailWith(e.Seq, e.At, c.objects(s, e.Offset), []checks.Evidence{c.event(x.since), c.event(e.Seq)},
			"%v processed the record in %s at offset %d in session %d, but it had already processed all records below offset %d and had not reset its position",
			checks.Client(e.Client), c.part(s.part).name, e.Offset, e.Session, x.done)
	} else if e.Offset >= x.next {
		c.r.g7.As("not-delivered").FailWith(e.Seq, e.At, c.objects(s, e.Offset), []checks.Evidence{c.event(x.since), c.event(e.Seq)},
			"%v processed the record in %s at offset %d, but the record had not been delivered in session %d", checks.Client(e.Client), c.part(s.part).name, e.Offset, e.Session)
	}
	x.done = max(x.done, e.Offset+1)
	s.any = true
	for int64(len(s.done)) <= e.Offset {
		s.done = append(s.done, 0)
	}
	if s.done[e.Offset] == 0 {
		s.done[e.Offset] = e.Seq + 1
	} else if s.again < 0 {
		s.again = e.Seq
	}
}

// noteGap stores the offsets of a compacted topic that a member did not get before a delivery. The replica of the final
// read may still have their records. Rule L6 checks that compaction could remove them.
func (c *checker) noteGap(x *session, e *history.Event) {
	if s := &c.partitions[x.partition-1]; x.ready && e.Offset > x.next && c.a.Topic(e.Topic).Compacted {
		s.gaps = append(s.gaps, checks.Range{From: x.next, To: e.Offset})
	}
}

// finishProcessing checks G7. When an offset is committed, members have processed every visible record
// below it. Without faults and with noRepeats, no record was processed twice.
func (c *checker) finishProcessing(s *groupPartition) {
	p := c.part(s.part)
	if !s.any || s.otherCommits || s.txnal || p.ended < c.h.Len() || s.start < 0 {
		return
	}
	if s.again >= 0 && s.noRepeats && !c.faulty {
		e := c.h.At(s.again)
		c.r.g7.As("twice").FailWith(e.Seq, e.At, c.objects(s, e.Offset), []checks.Evidence{c.event(s.done[e.Offset] - 1), c.event(e.Seq)},
			"%v processed the record in %s at offset %d twice, but there was no fault, and each owner had committed its offsets before it revoked the partition",
			checks.Group(s.group), p.name, e.Offset)
	}
	log := &p.logs[0]
	if s.committed && p.logs[1].done {
		log = &p.logs[1]
	} else if s.committed {
		return
	}
	from := s.start
	for _, done := range s.commits {
		c.r.g7.Evaluated++
		for len(s.skips) > 0 && s.skips[0].seq < done.inv {
			from, s.skips = max(from, s.skips[0].to), s.skips[1:]
		}
		for o := from; o < min(done.offset, int64(len(log.log))); o++ {
			if log.log[o] == 0 || p.mayBeDeleted(o, done.inv) || o < int64(len(s.done)) && s.done[o] != 0 && s.done[o] <= done.inv {
				continue
			}
			if slices.ContainsFunc(s.gaps, func(g checks.Range) bool { return g.From <= o && o < g.To }) || c.excused("G7", s, o) {
				continue
			}
			e := c.h.At(done.inv)
			c.r.g7.As("skipped").FailWith(e.Seq, e.At, c.objects(s, o), []checks.Evidence{c.event(e.Seq), c.event(c.done(s, o))},
				"%v committed offset %d of %s for %v, but no member had processed %v at offset %d",
				checks.Client(e.Client), done.offset, p.name, checks.Group(s.group), log.log[o], o)
			break
		}
		from = max(from, done.offset)
	}
}

func (c *checker) done(s *groupPartition, offset int64) int64 {
	if offset < int64(len(s.done)) {
		return s.done[offset] - 1
	}
	return never
}
