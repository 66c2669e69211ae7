package invariant

import (
	"fmt"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// checkEvery limits the cost: one of this many fetch responses is compared with the files. A comparison reads the whole
// segment, so the number grows by as much for each longSegment bytes before the records.
const checkEvery, longSegment = 64, 1 << 20

// checkPosition checks W20 for a fetch: the position at which the engine found the records is the one
// that a scan of the segment from its first byte finds. While a compacted segment replaces others, the
// engine may have read the new segment or an old one.
func (c *Checker) checkPosition(n int, p *partition, f *view.FetchServed) {
	if c.served++; c.disk == nil || int64(c.served)%(checkEvery*(1+f.Pos/longSegment)) != 0 || p.rep(n).damaged() {
		return
	}
	if c.hasTwin(n, p) {
		return // a copy on another volume already has the name of the log, which the engine still reads
	}
	c.r.w20.Evaluated++
	why := checks.Words("no segment has this offset")
	for _, swapped := range []bool{false, true} {
		s, ok := bytes.SegmentAt(c.disk, c.id(n), p.name, f.From, swapped)
		if !ok {
			continue
		}
		if why = whyWrong(&s, f); why == nil {
			return
		}
	}
	c.r.w20.Fail(-1, c.now, p.where(f.Asked), "n%d responded to a fetch from offset %d of %s with the offsets [%d,%d), from bytes %d to %d of a segment, but %s",
		c.id(n), f.Asked, p.name, f.From, f.End, f.Pos, f.Pos+int64(f.Bytes), why)
}

// whyWrong returns why the records of a fetch response are not where the engine found them in a
// segment; "" if they are.
func whyWrong(s *bytes.Segment, f *view.FetchServed) *checks.Sentence {
	first, next := bytes.Header{Base: -1}, int64(-1) // next is the offset after the last batch of the response
	bytes.Headers(s.Data, func(h bytes.Header) bool {
		if first.Base < 0 && h.Last >= f.Asked {
			first = h
		}
		if int64(h.Pos+h.Len) == f.Pos+int64(f.Bytes) {
			next = h.Last + 1
		}
		return int64(h.Pos+h.Len) < f.Pos+int64(f.Bytes)
	})
	switch {
	case first.Base < 0:
		return checks.Say("%s has no batch at or above the requested offset", s.Path)
	case first.Base != f.From || int64(first.Pos) != f.Pos:
		return checks.Say("in %s the requested offset is in the batch [%d,%d] at byte %d", s.Path, first.Base, first.Last, first.Pos)
	case next != f.End:
		return checks.Say("in %s the next offset after these bytes is %d (-1: no batch ends there)", s.Path, next)
	}
	return nil
}

// onOffsetFound checks W20 for a query by timestamp: a scan of all records finds the same record.
func (c *Checker) onOffsetFound(n int, f *view.OffsetFound) {
	p := c.part(&f.TP)
	c.checkVisible(n, p, f)
	if c.disk == nil || p.cleaned != nil || p.rep(n).damaged() { // else the files may have changed since the query
		return
	}
	c.r.w20.Evaluated++
	segments := c.segments(n, p)
	want, query := record{offset: -1, ms: -1, epoch: -1}, f.QueryMs
	if query < 0 { // the query is for the largest timestamp
		query = largest(segments, f.StartNow, f.Limit)
	}
	if query >= 0 {
		want = firstAt(segments, query, f.StartNow, f.Limit)
	}
	got := record{f.Offset, f.TimestampMs, f.LeaderEpoch}
	if got == want {
		return
	}
	// The log start offset may have moved while the engine searched.
	if f.Start < f.StartNow && got.offset >= f.Start && got.offset < f.StartNow {
		return
	}
	c.r.w20.Fail(-1, c.now, p.where(f.Offset), "n%d searched for timestamp %d in the offsets [%d,%d) of %s and found %v, but a scan of all records finds %v",
		c.id(n), f.QueryMs, f.StartNow, f.Limit, p.name, got, want)
}

// checkVisible checks W6 for a query by timestamp: a consumer finds only records that it may fetch.
func (c *Checker) checkVisible(n int, p *partition, f *view.OffsetFound) {
	r := p.rep(n)
	if f.Isolation == "" || f.Offset < 0 || !r.open {
		return
	}
	c.r.w6.Evaluated++
	limit, name := r.hw, "high watermark"
	if m := p.transactions(r); m != nil && f.Isolation == "read_committed" {
		limit, name = m.maxStable(r, r.hw), "last stable offset"
	}
	if f.Offset >= max(limit, r.start) {
		c.r.w6.Fail(-1, c.now, p.where(f.Offset), "n%d returned offset %d of %s to a %s consumer that searched for a timestamp, but the %s is %d",
			c.id(n), f.Offset, p.name, checks.Words(f.Isolation), checks.Words(name), limit)
	}
}

// record is the result of an offset query; all fields are -1 if no record matches.
type record struct {
	offset, ms int64
	epoch      int32
}

func (r record) String() string {
	if r.offset < 0 {
		return "no record"
	}
	return fmt.Sprintf("offset %d with timestamp %d and leader epoch %d", r.offset, r.ms, r.epoch)
}

// largest is the largest timestamp of the records in [start, limit), -1 without any.
func largest(segments []bytes.Segment, start, limit int64) int64 {
	most := int64(-1)
	for _, s := range segments {
		bytes.Headers(s.Data, func(h bytes.Header) bool {
			switch {
			case h.Last < start || h.Base >= limit || h.MaxTimestamp <= most:
			case h.Base >= start && h.Last < limit:
				most = h.MaxTimestamp
			default: // the record with the largest timestamp may be outside
				if b, err := bytes.Decode(s.Data[h.Pos:]); err == nil {
					_ = b.Each(func(r bytes.Record) {
						if r.Offset >= start && r.Offset < limit {
							most = max(most, r.Timestamp)
						}
					})
				}
			}
			return h.Base < limit
		})
	}
	return most
}

// firstAt finds the first record in [start, limit) with at least that timestamp.
func firstAt(segments []bytes.Segment, ms, start, limit int64) record {
	found := record{-1, -1, -1}
	for _, s := range segments {
		bytes.Headers(s.Data, func(h bytes.Header) bool {
			if h.Last < start || h.MaxTimestamp < ms {
				return h.Base < limit
			}
			b, err := bytes.Decode(s.Data[h.Pos:])
			if err == nil {
				err = b.Each(func(r bytes.Record) {
					if found.offset < 0 && r.Offset >= start && r.Offset < limit && r.Timestamp >= ms {
						found = record{r.Offset, r.Timestamp, b.LeaderEpoch}
					}
				})
			}
			return err == nil && found.offset < 0 && h.Base < limit
		})
		if found.offset >= 0 {
			break
		}
	}
	return found
}
