package monitor

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"trial/internal/kafka/record"
)

// preview has the limits for the parts of a record in a response.
type preview struct{ bytes, headers, headerBytes int }

var (
	inList = preview{bytes: 256, headers: 4, headerBytes: 64}
	alone  = preview{bytes: 64 << 10, headers: 200, headerBytes: 2 << 10}
)

const defaultRecords, maxRecords = 20, 200

// Records returns records of a partition, including those above the high watermark. The parameters are:
//
//   - topic, partition
//   - from: the page begins at this offset; or before: it ends below this offset; without both it has the newest records
//   - limit: the number of records. With 1 more of the key, the value and the headers is returned
func (m *Monitor) Records(ctx context.Context, values url.Values) (out Records, err error) {
	q := query{values: values}
	from, before := q.number("from", -1, 0, math.MaxInt64), q.number("before", math.MaxInt64, 0, math.MaxInt64)
	limit, size := int(q.number("limit", defaultRecords, 1, maxRecords)), inList
	if limit == 1 {
		size = alone
	}
	if values.Has("from") && values.Has("before") {
		return out, errors.New("write either from or before")
	}
	err = m.read(ctx, &q, func(ctx context.Context, r *reader) (err error) {
		first, end := min(max(from, r.Start), r.End), min(max(before, r.Start), r.End)
		if from >= 0 {
			if out.Records, err = r.forward(ctx, first, end, limit+1, size); len(out.Records) > limit {
				out.Records, end = out.Records[:limit], out.Records[limit].Offset
			}
		} else {
			out.Records, first, err = r.backward(ctx, end, limit, size)
		}
		if out.Records, out.Offsets = orEmpty(out.Records), r.offsets(); first > r.Start {
			out.Older = &first
		}
		if end < r.End {
			out.Newer = &end
		}
		return err
	})
	return out, err
}

// read calls f with a reader of the partition of a query.
func (m *Monitor) read(ctx context.Context, q *query, f func(context.Context, *reader) error) error {
	partition := q.number("partition", 0, 0, math.MaxInt32)
	if q.err != nil {
		return q.err
	}
	ctx, cancel := context.WithTimeout(ctx, readLimit)
	defer cancel()
	select {
	case m.readers <- struct{}{}:
		defer func() { <-m.readers }()
	case <-ctx.Done():
		return fmt.Errorf("other queries are reading records: %w", ctx.Err())
	}
	r, err := m.open(q.values.Get("topic"), int32(partition))
	if err != nil {
		return err
	}
	return f(ctx, r)
}

// forward returns the first records in [from, to).
func (r *reader) forward(ctx context.Context, from, to int64, limit int, size preview) (list []Record, err error) {
	err = r.each(ctx, from, to, func(b batch, rec *record.Record, bad error) bool {
		list = append(list, size.record(b, rec, bad))
		return len(list) < limit
	})
	return list, err
}

// backward returns the last records below an offset, and the lowest offset that it has searched. Compaction leaves
// gaps, so the range of offsets grows until it has enough records, and shrinks if it has too many.
func (r *reader) backward(ctx context.Context, before int64, limit int, size preview) (list []Record, first int64, err error) {
	for width := int64(limit); before > r.Start && len(list) < limit; {
		width = min(width, before-r.Start)
		missing := limit - len(list)
		found, err := r.forward(ctx, before-width, before, missing+1, size)
		switch {
		case err != nil:
			return nil, 0, err
		case len(found) > missing && width > 1:
			width /= 2
		default:
			list, before = append(found, list...), before-width
			width *= 2
		}
	}
	return list, before, nil
}

func (p preview) record(b batch, r *record.Record, bad error) Record {
	out := Record{Offset: r.Offset, TimestampMs: r.Timestamp, Headers: []Header{}, LeaderEpoch: b.LeaderEpoch(), ProducerID: b.ProducerID()}
	if b.LogAppendTime() {
		out.TimestampMs, out.AppendTime = b.MaxTimestamp(), true
	}
	if b.Codec() != record.None {
		out.Codec = b.Codec().String()
	}
	switch {
	case bad != nil:
		out.Error = bad.Error()
		return out
	case b.Control():
		out.Marker = "control"
		if kind, ok := record.ControlType(r.Key); ok && kind == record.ControlCommit {
			out.Marker = "commit"
		} else if ok && kind == record.ControlAbort {
			out.Marker = "abort"
		}
		return out
	case b.aborted:
		out.Transaction = "aborted"
	case b.open:
		out.Transaction = "open"
	case b.Transactional():
		out.Transaction = "committed"
	}
	out.Key, out.Value, out.HeaderCount = blob(r.Key, p.bytes), blob(r.Value, p.bytes), r.NumHeaders()
	for _, h := range r.Headers()[:min(out.HeaderCount, p.headers)] {
		out.Headers = append(out.Headers, Header{Key: *blob(append([]byte{}, h.Key...), p.headerBytes), Value: blob(h.Value, p.headerBytes)})
	}
	return out
}

// blob returns at most the first limit bytes of data, nil for null.
func blob(data []byte, limit int) *Blob {
	if data == nil {
		return nil
	}
	head := data[:min(len(data), limit)]
	text := head
	for i := 1; i < utf8.UTFMax && len(text) < len(data) && !utf8.RuneStart(data[len(text)]); i++ {
		text = text[:len(text)-1] // the limit is within a character
	}
	out := &Blob{Text: string(text), Size: len(data), Cut: len(head) < len(data)}
	if !utf8.Valid(text) || strings.ContainsFunc(out.Text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\r' && r != '\t' }) {
		out.Text, out.Binary = hex.EncodeToString(head), true
	}
	return out
}

// Download is a complete key or value.
type Download struct {
	Name string // for a file
	Data []byte
}

// Bytes returns a part of a record. The parameters are topic, partition, offset and part: key, value, or header. For a
// header the parameter header is its index.
func (m *Monitor) Bytes(ctx context.Context, values url.Values) (out Download, err error) {
	q := query{values: values}
	offset, header, part := q.number("offset", -1, 0, math.MaxInt64-1), q.index("header"), values.Get("part")
	if part != "key" && part != "value" && part != "header" || !values.Has("offset") {
		return out, errors.New("write an offset and a part, which is key, value or header")
	}
	err = m.read(ctx, &q, func(ctx context.Context, r *reader) error {
		out.Name = fmt.Sprintf("%s-%d-%d.%s", values.Get("topic"), r.Partition, offset, part)
		missing := fmt.Errorf("there is no record at offset %d", offset)
		err := r.each(ctx, offset, offset+1, func(_ batch, rec *record.Record, bad error) bool {
			switch missing = bad; {
			case part == "key":
				out.Data = rec.Key
			case part == "value":
				out.Data = rec.Value
			case header < rec.NumHeaders():
				out.Data = rec.Headers()[header].Value
			}
			if out.Data == nil && bad == nil {
				missing = fmt.Errorf("this %s of the record at offset %d is null or does not exist", part, offset)
			}
			return false
		})
		if err != nil {
			return err
		}
		return missing
	})
	return out, err
}
