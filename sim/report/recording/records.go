package recording

import (
	"slices"
	"sort"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// Record is a record that a producer has sent.
type Record struct {
	ID, From   history.RecordID // From is the input that it was made from, or 0
	Client     int32
	Acks       int8
	Partition  *Partition
	Sent, Done clock.Instant
	Outcome    history.Outcome // 0 without a result
	Err        int16
	Offset     int64 // as its producer was told, or else where it was seen; -1 if unknown

	index  *Index
	txn    int64
	copies []Copy
}

// Append is a batch that a leader appended.
type Append struct {
	view.Batch
	Producer view.ProducerBatch
	At       clock.Instant
	Leader   int32
	in       *Partition
}

// Copy is a record in the log of a leader. A retry can add a second one.
type Copy struct {
	*Append
	Offset int64
}

// Record returns the record with an id, or nil.
func (x *Index) Record(id history.RecordID) *Record { return x.records[id] }

// Final returns the offsets at which the final read found a record.
func (x *Index) Final(id history.RecordID) []int64 { return x.final[id] }

func (x *Index) sent(e *history.Event) {
	p := x.Partition(e.Topic, e.Partition)
	r := &Record{ID: e.Record, From: e.From, Client: e.Client, Acks: e.Acks, Partition: p, Sent: e.At, Offset: -1, index: x, txn: e.Txn}
	x.Records, p.Records, x.sends[operation{e.Client, e.Op}] = append(x.Records, r), append(p.Records, r), r
	if r.ID != 0 {
		x.records[r.ID] = r
	}
}

// answered notes the result of a send. An external client may retry, and get another one.
func (x *Index) answered(e *history.Event) {
	if r := x.sends[operation{e.Client, e.Op}]; r != nil {
		if r.Done, r.Outcome, r.Err = e.At, e.Outcome, e.Err; e.Outcome == history.OK && e.Offset >= 0 {
			r.Offset = e.Offset
		}
	}
}

func (x *Index) seen(e *history.Event) {
	if r := x.records[e.Record]; r != nil && r.Offset < 0 {
		r.Offset = e.Offset
	}
}

func (x *Index) appended(a *Append, ids []history.RecordID) {
	p := a.in
	p.appends = append(p.appends, a)
	for i, id := range ids {
		r := x.records[id]
		if r == nil || r.Partition.Name != p.Name { // a dead letter has the payload of its original
			continue
		}
		c := Copy{a, a.Base + int64(i)}
		r.copies, p.arrived[r.Client] = append(r.copies, c), max(p.arrived[r.Client], r.Sent)
		if c.LostBy() == nil { // or else its leader is deposed
			p.log[c.Offset], p.end = r, c.Offset+1
		}
		if r.Acks == 0 {
			r.Offset = c.Offset
		}
	}
}

// IsAcked reports whether a broker has confirmed the record. With acks=0 a send succeeds without that.
func (r *Record) IsAcked() bool { return r.Outcome == history.OK && r.Acks != 0 }

// IsWaiting reports whether the producer may still get a result.
func (r *Record) IsWaiting() bool { return r.Outcome == 0 && r.index.crashed[r.Client] < r.Sent }

// Copies returns where leaders appended the record.
func (r *Record) Copies() []Copy {
	if r.copies == nil {
		if c := r.CopyAt(r.Offset); c.Append != nil {
			return []Copy{c}
		}
	}
	return r.copies
}

// CopyAt returns the copy at an offset, or the zero Copy. If the payload has no id, the time of the send shows the batch.
func (r *Record) CopyAt(offset int64) (found Copy) {
	if i := xslices.LastIndex(r.copies, func(c Copy) bool { return c.Offset == offset }); i >= 0 {
		return r.copies[i]
	}
	all := r.Partition.appends
	for _, a := range all[sort.Search(len(all), func(i int) bool { return all[i].At >= r.Sent }):] {
		if offset < 0 || a.At > r.Done && (found.Append != nil || r.IsAcked()) {
			break
		}
		// Around an election two leaders may use the offset.
		if a.Base <= offset && offset <= a.Last && (found.Append == nil || a.LeaderEpoch > found.LeaderEpoch) {
			found = Copy{a, offset}
		}
	}
	return found
}

// LostBy returns the first election of a later epoch whose leader didn't have the copy, or nil.
func (c Copy) LostBy() *Election {
	if i := slices.IndexFunc(c.in.Elections, func(e *Election) bool { return e.LeaderEpoch > c.LeaderEpoch && e.Start <= c.Offset }); i >= 0 {
		return c.in.Elections[i]
	}
	return nil
}

// LostBy returns the election that removed the last copy of the record. It is nil if a copy is left, or none is known.
func (r *Record) LostBy() (last *Election) {
	for _, c := range r.Copies() {
		if last = c.LostBy(); last == nil {
			break
		}
	}
	return last
}

// IsMissing reports whether the send succeeded, but the log doesn't have the record. The final read decides that, so retention and
// compaction count, too. Until then the elections decide.
func (r *Record) IsMissing() bool {
	p, hasID := r.Partition, r.ID != 0 && r.ID.Instance() < wiretap.FirstInstance
	switch {
	case r.Outcome != history.OK || r.index.final[r.ID] != nil:
		return false
	case hasID && p.IsRead:
		return true
	case hasID && r.Acks == 0 && r.copies == nil && p.appends != nil:
		// It may still be on its way, unless the leader has changed or a later record has arrived.
		return r.Sent < p.arrived[r.Client] || p.Elections != nil && r.Done < p.Elections[len(p.Elections)-1].At
	}
	return r.LostBy() != nil
}
