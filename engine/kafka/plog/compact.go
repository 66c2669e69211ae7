package plog

import (
	"errors"
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/clean"
	"trial/engine/kafka/plog/format"
	"trial/engine/timers"
	"trial/internal/kafka/record"
)

// Compactor is the part of a cleaner that is reused from log to log: the offset map and buffers
// (Cleaner).
type Compactor struct {
	Keys *clean.OffsetMap
	Pace clean.Pace

	fill   clean.Fill
	filter clean.Filter
	src    []byte
	dst    []byte
}

// Measure reads the timestamps that Dirt needs, if they are not in memory: the largest
// timestamp of each segment, and the first one of each segment that ends above checkpoint.
func (l *Log) Measure(checkpoint int64, done func(err error)) {
	for i, s := range l.segs[:len(l.segs)-1] {
		if s.timesKnown && (s.firstKnown || l.segs[i+1].base <= checkpoint) {
			continue
		}
		l.openFile(s, func(err error) {
			if err != nil {
				done(err)
				return
			}
			l.loadIndex(s, func(err error) {
				if err != nil {
					done(err)
					return
				}
				l.firstTimestamp(s, func(err error) {
					s.evictIndexes()
					if err == nil {
						err = l.usable()
					}
					if err != nil {
						done(err)
						return
					}
					l.Measure(checkpoint, done)
				})
			})
		})
		return
	}
	done(nil)
}

// Cleaned returns the offset up to which the log has been compacted. If the log now ends below
// it, the last values of some keys are missing: compaction removed the older records, and the
// newer ones were lost later.
func (l *Log) Cleaned() int64 { return l.cleaned }

// CapCleaned lowers Cleaned to the log end. Recovery and a new leader call it, because the next records of the log
// are not compacted by it.
func (l *Log) CapCleaned() { l.cleaned = min(l.cleaned, l.end) }

// Dirt describes the log for the decision which log is cleaned next. The caller adds the limits
// of the topic's configuration.
func (l *Log) Dirt(checkpoint, stable int64) *clean.Log {
	d := &clean.Log{Start: l.start, End: l.end, Stable: stable, Checkpoint: checkpoint}
	for _, s := range l.segs {
		indexes, times := s.indexLen()
		d.Segments = append(d.Segments, clean.Segment{
			Base: s.base, Bytes: s.size, IndexBytes: 8 * indexes, TimeIndexBytes: 12 * times, FirstMs: s.firstTs, LargestMs: s.newest(),
		})
	}
	return d
}

// compaction is one cleaning round of one log.
type compaction struct {
	l             *Log
	c             *Compactor
	dirty         clean.Dirty
	gen           int64
	policyIgnored bool // cleanup.policy did not contain compact when the round began
	done          func(next int64, err error)

	nextOnError int64        // next for done, if the round fails
	groups      [][]*segment // segments still to clean; each group becomes one new segment
	newSegment  *segment     // new segment for the first group
	timer       engine.Timer
}

// Compact cleans the dirty range d (Cleaner.doClean). For each key in this range, only the last
// record stays in the log. Compact runs concurrently with appends, in small pieces. It does not
// change the log before a new segment is complete and durable.
//
// next is the offset where the next round starts. The stored recovery point must not be below
// d.End: a restart would treat removed records as lost. Errors:
//
//   - ErrDamaged: the log cannot be cleaned; next is the start of the damaged segment
//   - ErrTruncated: the log was changed in the meantime
//   - errKept: cleanup.policy was changed in the meantime
func (l *Log) Compact(c *Compactor, d clean.Dirty, done func(next int64, err error)) {
	if l.producers.stale { // the last batches of the producers, which must stay, are not known
		done(d.Start, ErrTruncated)
		return
	}
	if l.active().size == 0 {
		l.h.Probe("plog.compacted.whole") // all records can be cleaned
	}
	r := &compaction{l: l, c: c, dirty: d, gen: l.gen, policyIgnored: !l.cfg.Keyed, done: done, nextOnError: d.Start}
	c.fill.Start(c.Keys, d.Start, d.End)
	var dirty []*segment
	for _, s := range l.segs[l.segmentAt(d.Start):] {
		if s.base < d.End {
			dirty = append(dirty, s)
		}
	}
	r.groups = [][]*segment{dirty} // endIfStale checks whether they were removed
	r.fillFrom(0)
}

// endIfStale ends the round and returns true after an error, or if the log was changed.
func (r *compaction) endIfStale(err error) bool {
	l := r.l
	if err == nil {
		if err = l.usable(); err == nil && r.gen != l.gen {
			err = ErrTruncated
		}
	}
	if err == nil && !l.cfg.Keyed && !r.policyIgnored {
		err = errKept
	}
	for _, g := range r.groups {
		if err == nil && slices.ContainsFunc(g, func(s *segment) bool { return s.removed }) {
			err = ErrTruncated
		}
	}
	if err == nil {
		return false
	}
	if l.usable() == nil && (errors.Is(err, engine.ErrIO) || errors.Is(err, engine.ErrNoSpace)) {
		l.fail(err)
	}
	if r.newSegment == nil || r.newSegment.file == 0 {
		r.done(r.nextOnError, err)
		return true
	}
	file := r.newSegment.file
	steps := []step{onFile(engine.OpClose, &file).allowing(errAny)}
	if l.usable() == nil { // otherwise the next start removes them
		for _, suffix := range append([]string{format.Log}, r.newSegment.indexes()...) {
			steps = append(steps, onPath(engine.OpRemove, l.path(r.fileName(suffix, format.Cleaned))).allowing(engine.ErrNotExist))
		}
	}
	r.newSegment = nil
	l.run(func(notRemoved error) {
		if notRemoved != nil && l.usable() == nil {
			l.fail(notRemoved)
		}
		r.done(r.nextOnError, err)
	}, steps...)
	return true
}

// fillFrom adds the keys of the dirty range to the offset map, from the k-th segment on.
func (r *compaction) fillFrom(k int) {
	if r.endIfStale(nil) {
		return
	}
	dirty := r.groups[0]
	if k == len(dirty) {
		r.startCleaning()
		return
	}
	s, next := dirty[k], r.dirty.End
	if k+1 < len(dirty) {
		next = dirty[k+1].base
	}
	skipping := s.base < r.dirty.Start
	feed := func(src []byte) (clean.Step, error) {
		if skipping { // batches below the dirty range
			n := 0
			for {
				b, rest, err := record.Next(src[n:])
				if err != nil || b.NextOffset() > r.dirty.Start {
					skipping = err != nil
					break
				}
				n = len(src) - len(rest)
			}
			if n > 0 {
				return clean.Step{Read: n}, nil
			}
		}
		return r.c.fill.Feed(src)
	}
	r.withAborted(max(s.base, r.dirty.Start), next, r.c.fill.Aborted, func() {
		r.feedSegment(s, feed, nil, func(full bool) {
			if full {
				r.startCleaning()
				return
			}
			r.c.fill.EndSegment(next)
			r.fillFrom(k + 1)
		})
	})
}

// withAborted passes the aborted transactions of a range to the offset map builder or the
// filter.
func (r *compaction) withAborted(from, to int64, name func([]Aborted), then func()) {
	r.l.withAborted(from, to, func(list []Aborted, err error) {
		if errors.Is(err, ErrDamaged) {
			r.nextOnError = from
		}
		if r.endIfStale(err) {
			return
		}
		if len(list) > 0 {
			name(list)
		}
		then()
	})
}

// startCleaning splits the segments that the offset map covers into groups and starts to clean
// them.
func (r *compaction) startCleaning() {
	l := r.l
	r.groups = nil
	var left []*segment
	for _, s := range l.segs {
		if s.base < r.c.Keys.End() && s.base < r.dirty.End {
			left = append(left, s)
		}
	}
	sizes := l.Dirt(0, 0).Segments[:len(left)]
	for _, g := range clean.Group(sizes, clean.Limits{Bytes: int64(l.cfg.SegmentBytes), IndexBytes: l.cfg.IndexBytes}, r.dirty.End) {
		r.groups = append(r.groups, left[:len(g)])
		left = left[len(g):]
	}
	var epochs []int64
	for _, e := range l.epochs.entries {
		if e.Epoch > 0 { // there is no epoch before 0 from which a follower could have records
			epochs = append(epochs, e.Start)
		}
	}
	r.c.filter.Start(clean.Round{Epochs: epochs, Keys: r.c.Keys, NowMs: l.h.WallMs(), DeleteRetentionMs: l.cfg.DeleteRetentionMs, End: r.dirty.End})
	r.cleanNextGroup()
}

// cleanNextGroup cleans the next group into a new segment.
func (r *compaction) cleanNextGroup() {
	l := r.l
	if r.endIfStale(nil) {
		return
	}
	if len(r.groups) == 0 {
		l.h.Probe("plog.compacted")
		r.done(r.c.Keys.End(), nil)
		return
	}
	group := r.groups[0]
	r.c.filter.Group(l.lastRecords(), l.segs[slices.Index(l.segs, group[len(group)-1])+1].base)
	r.newSegment = l.newSegment(group[0].base)
	name := l.path(r.fileName(format.Log, format.Cleaned))
	l.run(func(err error) {
		if !r.endIfStale(err) {
			r.filterFrom(0)
		}
	}, onPath(engine.OpRemove, name).allowing(engine.ErrNotExist), onPath(engine.OpCreate, name), keepHandle(&r.newSegment.file))
}

func (r *compaction) fileName(suffix, state string) string {
	return format.SegmentName(r.newSegment.base, suffix+state)
}

// lastRecords returns the last batches of each producer, which compaction must not remove
// completely.
func (l *Log) lastRecords() map[int64]clean.LastRecord {
	last := map[int64]clean.LastRecord{}
	for _, id := range l.producers.ids() {
		p := l.producers.byID[id]
		r := clean.LastRecord{Offset: -1, Epoch: p.epoch}
		if p.n > 0 {
			r.Offset = p.batches[p.n-1].Last
			for i := range p.n - 1 {
				r.Earlier = append(r.Earlier, p.batches[i].Last)
			}
		}
		last[id] = r
	}
	return last
}

// filterFrom copies the records that stay to the new segment, from the i-th segment of the
// group on.
func (r *compaction) filterFrom(i int) {
	if i == len(r.groups[0]) {
		r.syncNewSegment()
		return
	}
	feed := func(src []byte) (s clean.Step, err error) {
		r.c.dst, s, err = r.c.filter.Feed(r.c.dst[:0], src)
		return s, err
	}
	s := r.groups[0][i]
	end := r.l.segs[slices.Index(r.l.segs, s)+1].base
	r.withAborted(s.base, end, r.c.filter.Aborted, func() {
		r.feedSegment(s, feed, r.write, func(bool) { r.filterFrom(i + 1) })
	})
}

// write appends the output of the filter to the new segment.
func (r *compaction) write(next func()) {
	l, data := r.l, r.c.dst
	if len(data) == 0 {
		next()
		return
	}
	for rest := data; len(rest) > 0; {
		b := record.Batch(rest[:record.Batch(rest).Size()])
		e := entryOf(b, r.newSegment.size)
		r.newSegment.addToIndexes(&e, l.cfg.IndexIntervalBytes)
		rest = rest[len(b):]
	}
	l.run(func(err error) {
		if !r.endIfStale(err) {
			next()
		}
	}, step{fill: func(op, _ *engine.DiskOp) { op.Kind, op.File, op.Data = engine.OpAppend, r.newSegment.file, data }})
}

// feedSegment reads the file of a segment and passes it to feed in pieces, in Host.Offload. If
// after is not nil, it is called after each piece.
func (r *compaction) feedSegment(s *segment, feed func(src []byte) (clean.Step, error), after func(next func()), done func(full bool)) {
	l, pos, want := r.l, int64(0), int64(recoverChunk)
	r.c.src = r.c.src[:0]
	var on func()
	work := func() {
		var st clean.Step
		var err error
		job := &engine.Job{Bytes: int64(len(r.c.src)), Run: func() { st, err = feed(r.c.src) }}
		job.Done = func() {
			if err != nil {
				r.nextOnError, err = s.base, fmt.Errorf("%w: %s: %w", ErrDamaged, l.segmentPath(s.base), err)
			} else if st.Read == 0 && !st.Full {
				if want = max(st.Want, want); pos == s.size {
					r.nextOnError, err = s.base, fmt.Errorf("%w: %s ends within a batch", ErrDamaged, l.segmentPath(s.base))
				}
			}
			if r.endIfStale(err) {
				return
			}
			r.c.src = r.c.src[:copy(r.c.src, r.c.src[st.Read:])]
			next := on
			if st.Full {
				next = func() { done(true) }
			}
			if after == nil {
				next()
				return
			}
			after(next)
		}
		l.h.Offload(job)
	}
	on = func() {
		if pos == s.size || int64(len(r.c.src)) >= want {
			if len(r.c.src) > 0 {
				work()
			} else {
				done(false)
			}
			return
		}
		r.read(s, pos, want, func(n int) { pos += int64(n); on() })
	}
	l.openFile(s, func(err error) {
		if !r.endIfStale(err) {
			on()
		}
	})
}

// read reads the next bytes of a file and appends them to src. It waits if that is faster than
// the configured rate.
func (r *compaction) read(s *segment, pos, want int64, done func(n int)) {
	l, have := r.l, len(r.c.src)
	n := int(min(want-int64(have), s.size-pos, recoverChunk))
	if cap(r.c.src) < have+n {
		r.c.src = append(make([]byte, 0, max(int64(have+n), min(want, 2*s.size))), r.c.src...)
	}
	op := &engine.DiskOp{Kind: engine.OpReadAt, Volume: l.vol, File: s.file, Pos: pos, Data: r.c.src[have : have+n]}
	op.Done = func(op *engine.DiskOp) {
		if op.Err == nil && op.N == 0 {
			r.nextOnError, op.Err = s.base, fmt.Errorf("%w: %s ends at position %d, within a batch", ErrDamaged, l.segmentPath(s.base), pos)
		}
		if r.endIfStale(op.Err) {
			return
		}
		r.c.src = r.c.src[:have+op.N]
		if wait := r.c.Pace.Wait(l.h.Now(), int64(op.N)); wait > 0 {
			r.pause(wait, func() { done(op.N) })
			return
		}
		done(op.N)
	}
	l.h.Disk(op)
}

func (r *compaction) pause(wait clock.Duration, next func()) {
	r.timer.Class, r.timer.Fire = timers.LogCleaner, func() {
		if !r.endIfStale(nil) {
			next()
		}
	}
	r.l.h.SetTimer(&r.timer, r.l.h.Now().Add(wait))
}
