package plog

import (
	"math"
	"slices"

	"trial/engine"
	"trial/internal/kafka/record"
	"trial/internal/mutant"
)

// bugLOG01 is mutant LOG-01: the file of a new segment is synced, but not the directory that
// contains its name (KAFKA-3968).
func (l *Log) bugLOG01() bool { return l.bug(mutant.LOG01) }

// bugLOG18 is mutant LOG-18 (Redpanda PR 1826): a flush does not wait for the one in
// progress, and the flush that ends last sets the durable offset.
func (l *Log) bugLOG18() {
	y := &l.sync
	if !mutant.Enabled || l.cfg.Mutant != mutant.LOG18 || !y.wanted || len(y.dirty) == 0 || l.failure != nil || l.queue.job != nil {
		return
	}
	l.h.Probe("mutant.reached")
	var steps []step
	for _, s := range y.dirty {
		s.dirty = false
		steps = append(steps, onFile(engine.OpSyncFile, &s.file))
	}
	if y.dirDirty {
		steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	}
	captured, gen, waiters := l.written, l.gen, y.next
	y.wanted, y.dirDirty, y.unflushed, y.dirty, y.next = false, false, 0, y.dirty[:0], nil
	y.concurrent++
	l.run(func(err error) {
		y.concurrent--
		if gen != l.gen {
			captured = l.synced
		}
		l.endFlush(captured, err, waiters)
	}, steps...)
}

// bugLOG18Synced is the second part of LOG-18: the durable offset after a flush is the end of what
// that flush covers, even if a later one has ended before. right is the offset without the bug.
func (l *Log) bugLOG18Synced(captured, right int64) int64 {
	if !mutant.Enabled || l.cfg.Mutant != mutant.LOG18 {
		return right
	}
	if captured < l.synced {
		l.h.Probe("mutant.infected")
	}
	return captured
}

// bugLOG07 is mutant LOG-07: a short write counts as complete (KAFKA-17181).
func (l *Log) bugLOG07(a *Append) bool {
	if !mutant.Enabled || l.cfg.Mutant != mutant.LOG07 {
		return false
	}
	mutant.Infects(l.h, a.op.N < len(a.op.Data))
	return true
}

// bugLOG07Position reports whether appends are written at the end of the file, wherever that is, as
// LOG-07 and LOG-08 need it.
func (l *Log) bugLOG07Position() bool {
	return mutant.Enabled && (l.cfg.Mutant == mutant.LOG07 || l.cfg.Mutant == mutant.LOG08)
}

// bugLOG08 is mutant LOG-08: a failed write is reported, but the log stays open for the next
// one (KAFKA-10778).
func (l *Log) bugLOG08(a *Append) bool {
	if !mutant.Enabled || l.cfg.Mutant != mutant.LOG08 {
		return false
	}
	mutant.Infects(l.h, true)
	s, lost := a.seg, len(a.op.Data)-a.op.N
	for _, p := range slices.Clone(s.pages) {
		kept := p.entries[:0]
		for _, e := range p.entries {
			if e.base >= a.Next {
				e.pos -= int32(lost)
			}
			if e.base < a.Base || e.base >= a.Next {
				kept = append(kept, e)
			}
		}
		if p.entries = kept; len(kept) == 0 {
			k := slices.Index(s.pages, p)
			s.pages = slices.Delete(s.pages, k, k+1)
		}
	}
	s.size -= int64(lost)
	for _, q := range []*list{&l.queue.inFlight, &l.queue.waiting} {
		for i := q.head; i != nil; i = i.next {
			if i.app != nil && i.app.seg == s {
				i.app.pos -= int64(lost)
			}
		}
	}
	return true
}

// BugIDM04 is mutant IDM-04 (KAFKA-6683): the producer state changes although nothing is
// appended. Code that rejects a produce request before AppendLeader must call it there. Without
// the mutant it does nothing.
func (l *Log) BugIDM04(data []byte) {
	if !mutant.Enabled || l.cfg.Mutant != mutant.IDM04 {
		return
	}
	b, _, err := record.Next(data)
	if err != nil || b.CheckHeader() != nil || b.ProducerID() < 0 || b.BaseSequence() < 0 {
		return
	}
	l.h.Probe("mutant.reached")
	if original, code := l.producers.check(b, numBatchesToRetain); original != nil || code != 0 {
		return
	}
	l.h.Probe("mutant.infected")
	e := entryOf(b, 0)
	e.base = l.next
	l.producers.apply(&e)
}

// bugIDM02 is mutant IDM-02: only the last batch of a producer is checked for duplicates. It is
// also mutant IDM-01 (Redpanda issue 3039): none is.
func (l *Log) bugIDM02(window int) int {
	if mutant.Enabled && l.cfg.Mutant == mutant.IDM02 {
		l.h.Probe("mutant.reached")
		return 1
	}
	if mutant.Enabled && l.cfg.Mutant == mutant.IDM01 {
		l.h.Probe("mutant.reached")
		return 0
	}
	return window
}

// bugIDM05 is mutant IDM-05: after sequence number 2^31-1 the log expects a number that does
// not exist (KAFKA-7692, KAFKA-7693).
func (l *Log) bugIDM05(b record.Batch) bool {
	if !mutant.Enabled || l.cfg.Mutant != mutant.IDM05 {
		return false
	}
	l.h.Probe("mutant.reached")
	p := l.producers.byID[b.ProducerID()]
	if p == nil || p.n == 0 || p.epoch != b.ProducerEpoch() {
		return false
	}
	if last := p.batches[p.n-1]; last.LastSeq >= last.FirstSeq && last.LastSeq < math.MaxInt32 {
		return false
	}
	l.h.Probe("mutant.infected")
	return true
}

// bugIDM06 is mutant IDM-06 (compare KAFKA-12153): a truncation removes batches from the
// log, but not from the producer state.
func (l *Log) bugIDM06() bool {
	if !mutant.Enabled || l.cfg.Mutant != mutant.IDM06 {
		return false
	}
	mutant.Infects(l.h, len(l.producers.byID) > 0)
	return true
}

// bugSynW20 is mutant SYN-W20: the lookup in the time index is off by one. A query by
// timestamp begins at the entry after the right one.
func (l *Log) bugSynW20(s *segment, ts, right int64) int64 {
	if !mutant.Enabled || l.cfg.Mutant != mutant.SynW20 {
		return right
	}
	l.h.Probe("mutant.reached")
	for _, t := range s.times {
		if t.Timestamp > ts {
			if t.Offset > right {
				l.h.Probe("mutant.infected")
			}
			return t.Offset
		}
	}
	return right
}
