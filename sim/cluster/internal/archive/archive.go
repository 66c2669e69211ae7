// Package archive keeps the metadata batches that nodes have deleted after a snapshot. Checkers replay the complete
// metadata log, since a snapshot contains only the resulting state.
//
// # Invariants
//
//   - the archived log begins at offset 0, has no gap, and only grows
//
// Not here: reading the simulated disks (world).
package archive

import (
	"cmp"
	"iter"
	"slices"
	"sort"

	"trial/checks/bytes"
)

// Metadata is the start of the metadata log. The zero value is empty.
type Metadata struct {
	data []byte
	ends []archivedEnd // end of each batch
	// removed are segments that are kept to fill gaps in data later. They have two sources: a node deleted, truncated
	// or lost them without a rename, or they began above the end of data when they were added. Each is a log of its own.
	removed [][]bytes.Segment
}

type archivedEnd struct {
	offset int64 // offset after the last record
	pos    int
}

// Add appends the batches of a deleted segment that continue the archive. If there is a gap before the segment, fill needs it later.
func (a *Metadata) Add(s bytes.Segment) {
	if s.Base > a.end() {
		a.Keep(s)
		return
	}
	log := bytes.DecodeLog([]bytes.Segment{s})
	for i := range log.Batches {
		a.take(s.Data, &log.Batches[i])
	}
}

// Keep stores a segment that may end with uncommitted batches. It is only used to fill gaps.
func (a *Metadata) Keep(s bytes.Segment) { a.removed = append(a.removed, []bytes.Segment{s}) }

// Before returns the log below an offset. If the archive does not contain all of it, it calls onDisks for the logs that nodes still have.
func (a *Metadata) Before(offset int64, onDisks func(end int64) [][]bytes.Segment) []byte {
	if a.end() < offset {
		a.fill(append(onDisks(offset), a.removed...), offset)
	}
	i := sort.Search(len(a.ends), func(i int) bool { return a.ends[i].offset > offset })
	if i == 0 {
		return nil
	}
	return a.data[:a.ends[i-1].pos]
}

// Prefix returns the first bytes of the log. Their number is the length of an earlier result of Before.
func (a *Metadata) Prefix(size int64) []byte { return a.data[:size] }

func (a *Metadata) take(data []byte, b *bytes.Batch) {
	if b.Base == a.end() {
		a.data = append(a.data, data[b.Pos:b.Pos+b.Len]...)
		a.ends = append(a.ends, archivedEnd{b.Last + 1, len(a.data)})
	}
}

// fill appends the committed batches below an offset from the logs that nodes still have. A log may end with
// batches that were never committed, even with a higher leader epoch than the committed batch at the same
// offset: a new leader commits the batches that it has from earlier epochs (Raft, section 5.4.2). So fill takes
// the continuation that reaches the highest offset and, there, the highest leader epoch.
func (a *Metadata) fill(logs [][]bytes.Segment, end int64) {
	var all []*continuation
	known := map[continuationKey]*continuation{}
	starts := map[int64][]*continuation{} // by base offset
	firsts := map[int64][]*continuation{} // the first batches of logs and the first after gaps, by base offset
	for _, log := range logs {
		var before *continuation
		for data, b := range batchesBelow(log, end) {
			k := continuationKey{b.Base, b.Last, b.LeaderEpoch, b.CRC}
			c := known[k]
			if c == nil {
				c = &continuation{batch: b, data: data}
				known[k] = c
				all = append(all, c)
				starts[b.Base] = append(starts[b.Base], c)
			}
			if before != nil && before.batch.Last+1 == b.Base {
				before.next, c.follows = append(before.next, c), true
			} else {
				firsts[b.Base] = append(firsts[b.Base], c)
			}
			before = c
		}
	}
	slices.SortStableFunc(all, func(x, y *continuation) int { return cmp.Compare(y.batch.Base, x.batch.Base) })
	for _, c := range all { // the last ones first
		for _, first := range firsts[c.batch.Last+1] {
			if !first.follows && first.batch.LeaderEpoch >= c.batch.LeaderEpoch {
				c.next = append(c.next, first)
			}
		}
		c.reach, c.epoch = c.batch.Last, c.batch.LeaderEpoch
		if best := farthest(c.next); best != nil {
			c.reach, c.epoch = best.reach, best.epoch
		}
	}
	for c := farthest(starts[a.end()]); c != nil; c = farthest(c.next) {
		a.take(c.data, &c.batch)
	}
}

// batchesBelow yields the batches of a log that end below an offset, each with the data of its segment.
func batchesBelow(log []bytes.Segment, end int64) iter.Seq2[[]byte, bytes.Batch] {
	return func(yield func([]byte, bytes.Batch) bool) {
		for _, s := range log {
			for _, b := range bytes.DecodeLog([]bytes.Segment{s}).Batches {
				if b.Last >= end || !yield(s.Data, b) {
					return
				}
			}
		}
	}
}

// continuation is a batch with the batches that follow it in some log.
type continuation struct {
	batch   bytes.Batch
	data    []byte
	next    []*continuation
	follows bool  // a log shows the batch before it, which is the same in all logs (Raft, section 5.3)
	reach   int64 // last offset of the longest log from here
	epoch   int32 // leader epoch at that offset
}

type continuationKey struct {
	base, last int64
	epoch      int32
	crc        uint32
}

// farthest returns the batch with the longest continuation, or nil.
func farthest(list []*continuation) (best *continuation) {
	for _, c := range list {
		if best == nil || c.reach > best.reach || c.reach == best.reach && c.epoch > best.epoch {
			best = c
		}
	}
	return best
}

func (a *Metadata) end() int64 {
	if n := len(a.ends); n > 0 {
		return a.ends[n-1].offset
	}
	return 0
}
