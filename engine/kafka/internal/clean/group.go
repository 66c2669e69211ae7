package clean

import "math"

// Limits are the largest sizes of a new segment.
type Limits struct {
	Bytes      int64 // segment.bytes
	IndexBytes int64 // segment.index.bytes, for each of the two indexes
}

// Group splits the segments of a round into groups. Each group becomes one new segment, so that
// segments do not become smaller from round to round (Cleaner.groupSegmentsBySize). end is
// Dirty.End. The groups are slices of segments.
func Group(segments []Segment, l Limits, end int64) [][]Segment {
	var groups [][]Segment
	for len(segments) > 0 {
		n, sum := 1, segments[0]
		for n < len(segments) && sum.fits(segments[n], lastOffset(segments[n:], end), l) {
			sum.Bytes += segments[n].Bytes
			sum.IndexBytes += segments[n].IndexBytes
			sum.TimeIndexBytes += segments[n].TimeIndexBytes
			n++
		}
		groups = append(groups, segments[:n:n])
		segments = segments[n:]
	}
	return groups
}

// fits reports whether another segment, whose last offset is last, can be added to s. Indexes
// store offsets relative to the base offset, in 32 bits. An empty segment has no such offset.
func (s Segment) fits(o Segment, last int64, l Limits) bool {
	return s.Bytes+o.Bytes <= l.Bytes &&
		s.IndexBytes+o.IndexBytes <= l.IndexBytes &&
		s.TimeIndexBytes+o.TimeIndexBytes <= l.IndexBytes &&
		(o.Bytes == 0 || last-s.Base <= math.MaxInt32)
}

// lastOffset returns the highest offset that the first of these segments can contain.
func lastOffset(segments []Segment, end int64) int64 {
	if len(segments) > 1 {
		return segments[1].Base - 1
	}
	return end - 1
}
