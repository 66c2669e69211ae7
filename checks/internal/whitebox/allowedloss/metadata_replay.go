package allowedloss

import (
	"slices"
	"sort"

	"trial/checks"
	"trial/checks/bytes"
)

// readMetadata replays the longest metadata log on the nodes' disks. If several are equally long,
// it takes the one that begins first. A snapshot has the records from before that.
func readMetadata(d checks.Disk, nodes []int32) *Metadata { return new(replay).read(d, nodes) }

// replay continues the previous replay of the metadata log, if the log has only grown. A long run replays it
// after each crash.
type replay struct {
	m    *Metadata // nil: there is nothing to continue
	data []byte    // the replayed batches
	ends []replayedEnd
}

// replayedEnd is the end of a replayed batch.
type replayedEnd struct {
	pos    int   // in replay.data
	offset int64 // after its last record
}

// read is readMetadata. The next call may change the result, except for the Changes that it already has.
func (r *replay) read(d checks.Disk, nodes []int32) *Metadata {
	var best []bytes.Segment
	node, end, first := int32(-1), int64(0), int64(0)
	for _, n := range nodes {
		list, base := bytes.Segments(d, n, bytes.MetadataDir), int64(0)
		if len(list) > 0 {
			base = list[0].Base
		}
		e := base
		known, rest := r.skip(list)
		if known > 0 {
			e = r.ends[known-1].offset
		}
		r.eachAfter(known, rest, func(b *bytes.Batch, _ []byte) { e = b.Last + 1 })
		if node < 0 || e > end || e == end && base < first {
			best, node, end, first = list, n, e, base
		}
	}
	known, rest := r.skip(best)
	if first > 0 || r.m == nil || known < len(r.ends) {
		*r, known, rest = replay{m: &Metadata{index: map[checks.Part]int{}, unfenced: map[int32]int64{}}}, 0, best
	}
	m := r.m
	m.Node, m.End = node, end
	if first > 0 {
		defer func() { *r = replay{} }() // the result also depends on a snapshot
		if log, end, found := bytes.Snapshot(d, node, first); found {
			m.restore(log, end)
			first = end
		}
	}
	r.eachAfter(known, rest, func(b *bytes.Batch, data []byte) {
		r.data = append(r.data, data...)
		r.ends = append(r.ends, replayedEnd{len(r.data), b.Last + 1})
		if b.Base >= first {
			m.apply(b)
		}
	})
	return m
}

// skip compares the start of a log with the batches that were already replayed. It returns the number of equal batches
// and the rest of the log. Comparing bytes is much faster than decoding them.
func (r *replay) skip(log []bytes.Segment) (known int, rest []bytes.Segment) {
	pos := 0
	for i, s := range log {
		same := pos + commonPrefix(s.Data, r.data[pos:])
		known = sort.Search(len(r.ends), func(k int) bool { return r.ends[k].pos > same })
		if known > 0 {
			s.Data, pos = s.Data[r.ends[known-1].pos-pos:], r.ends[known-1].pos
		}
		if len(s.Data) > 0 && (known == len(r.ends) || slices.ContainsFunc(s.Data, func(b byte) bool { return b != 0 })) {
			return known, append([]bytes.Segment{s}, log[i+1:]...)
		}
	}
	return known, nil
}

// commonPrefix returns the number of equal bytes at the start of a and b.
func commonPrefix(a, b []byte) int {
	const block = 4096
	n, most := 0, min(len(a), len(b))
	for n+block <= most && string(a[n:n+block]) == string(b[n:n+block]) {
		n += block
	}
	for n < most && a[n] == b[n] {
		n++
	}
	return n
}

// eachAfter calls f for the valid batches of the rest of a log, after the replayed batches that skip has found.
func (r *replay) eachAfter(known int, rest []bytes.Segment, f func(b *bytes.Batch, data []byte)) {
	next := int64(-1)
	if known > 0 {
		next = r.ends[known-1].offset
	}
	for _, s := range rest {
		log := bytes.DecodeLog([]bytes.Segment{s})
		for i := range log.Batches {
			b := &log.Batches[i]
			if b.Base < next {
				return
			}
			next = b.Last + 1
			f(b, s.Data[b.Pos:b.Pos+b.Len])
		}
		if log.Tail != nil {
			return
		}
	}
}
