package history

import "trial/internal/data/table"

// Redeliveries are the records that one consumer has received from one partition. A consumer that starts
// from the beginning again and again would fill the history with equal events. A record that it gets again,
// at the same offset and with the same content, needs only a reference to the first event. The zero
// Redeliveries is ready.
type Redeliveries struct {
	base int64
	// seen has for each offset from base on: 1 + Seq of the Delivered event, or -1 - index in repeats.records
	// after it was repeated, or 0 for none.
	seen table.Table[int64, int32]
	like int32 // 1 + index in repeats.common of the latest repeated event
}

// repeats are the Delivered events that DeliveredAgain events repeat. They are copies, because the events of one
// partition are far apart in the history and may be packed.
type repeats struct {
	common  []Event // what many events have in common
	records table.Table[int32, repeated]
	order   table.Table[int64, int32] // indexes in records; a DeliveredAgain event is a range of it
}

// repeated is the part of a Delivered event that differs from record to record.
type repeated struct {
	offset, timestamp int64
	record            RecordID
	label             Label
	epoch             int32
	like              int32 // index in repeats.common
}

// add copies an event and returns its index in records.
func (r *repeats) add(e Event, of *Redeliveries) int32 {
	x := repeated{offset: e.Offset, timestamp: e.Timestamp, record: e.Record, label: e.Label, epoch: e.LeaderEpoch}
	e.Seq, e.At, e.Session, e.Offset, e.Timestamp, e.Record, e.Label, e.LeaderEpoch = 0, 0, 0, 0, 0, 0, 0, 0
	if of.like == 0 || r.common[of.like-1] != e {
		r.common = append(r.common, e)
		of.like = int32(len(r.common))
	}
	x.like = of.like - 1
	r.records.Append(x)
	return r.records.Len() - 1
}

// get is the inverse of add, except for Seq, At and Session.
func (r *repeats) get(i int32, e *Event) {
	x := r.records.At(i)
	*e = r.common[x.like]
	e.Offset, e.Timestamp, e.Record, e.Label, e.LeaderEpoch = x.offset, x.timestamp, x.record, x.label, x.epoch
}

// maxSkip limits the memory for offsets without records.
const maxSkip = 1 << 16

// AddDelivered adds a Delivered event, or a reference if the consumer had received the same record.
func (h *History) AddDelivered(e *Event, r *Redeliveries) {
	if r.seen.Len() == 0 {
		r.base = e.Offset
	}
	i := e.Offset - r.base
	if h.Unabridged || i < 0 || i > r.seen.Len()+maxSkip || h.Len() >= 1<<31-1 {
		h.AddCopy(e)
		return
	}
	at := r.seen.Get(i)
	if at > 0 {
		at = -1 - h.repeats.add(*h.At(int64(at - 1)), r)
		*r.seen.At(i) = at
	}
	if at < 0 {
		var was Event
		h.repeats.get(-1-at, &was)
		if was.Seq, was.At, was.Session = e.Seq, e.At, e.Session; was == *e {
			h.addAgain(e, -1-at)
			return
		}
	}
	r.seen.Put(i, int32(h.AddCopy(e))+1)
}

// addAgain adds a reference to a repeated event. It extends the last event, if that is from the same
// read.
func (h *History) addAgain(e *Event, record int32) {
	if n := len(h.Events) - 1; !h.Events[n].continues(e) {
		last := Event{Kind: DeliveredAgain, At: e.At, Client: e.Client, Session: e.Session, Topic: e.Topic, Partition: e.Partition, Offset: e.Offset, Op: h.repeats.order.Len(), Committed: e.Committed}
		h.store(&last)
	}
	h.Events[len(h.Events)-1].Query++
	h.repeats.order.Append(record)
	if h.Seen != nil || h.Watch != nil {
		h.again = *e
		h.again.Seq = h.Len() - 1
		h.notify(&h.again)
	}
}

// continues reports whether a DeliveredAgain event can include one more record.
func (e *Event) continues(next *Event) bool {
	return e.Kind == DeliveredAgain && e.At == next.At && e.Session == next.Session && e.Topic == next.Topic && e.Partition == next.Partition
}

// Expand calls f with the event. For a DeliveredAgain event it calls f with a Delivered event for each record.
// They have the Seq of e, and are valid during the call.
func (h *History) Expand(e *Event, f func(*Event)) {
	if e.Kind != DeliveredAgain {
		f(e)
		return
	}
	var d Event // f moves it to the heap: use one for all records
	for i := e.Op; i < e.Op+e.Query; i++ {
		h.repeats.get(*h.repeats.order.At(i), &d)
		d.Seq, d.At, d.Session = e.Seq, e.At, e.Session
		if h.edit != nil {
			h.edit(&d)
		}
		f(&d)
	}
}
