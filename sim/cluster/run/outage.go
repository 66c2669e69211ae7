package run

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/table"
)

// Outage contains the longest times in which clients could not use a partition. A span includes the
// time of a normal request, so a few milliseconds are not an outage.
type Outage struct {
	Topic     string
	Partition int32
	Write     Span  // sends were waiting, and none succeeded; sends with acks=1 count if there are none with acks=all
	Read      Span  // consumers received none of the acknowledged records that were waiting
	Refused   int64 // these sends that finally failed
	// State is the state of the partition during most of its longest outage. It is set if
	// RunOptions.Availability is.
	State *Availability
}

// longer returns the longer one of the two spans.
func (o *Outage) longer() Span {
	if o.Read.Length() > o.Write.Length() {
		return o.Read
	}
	return o.Write
}

// Span is a period of virtual time. Open means that it had not ended at the end of the run.
type Span struct {
	From, To clock.Instant
	Open     bool
}

// Length returns the duration of the span.
func (s Span) Length() clock.Duration { return s.To.Sub(s.From) }

// stall is the state of reads or writes of one partition.
type stall struct {
	waits   bool
	since   clock.Instant
	longest Span
	from    clock.Instant // time before this is not counted
}

func (s *stall) begin(at clock.Instant) {
	if !s.waits {
		s.waits, s.since = true, at
	}
}

// end records a success. If more requests are waiting, the next stall starts now.
func (s *stall) end(at clock.Instant, more bool) {
	if s.waits {
		s.keep(Span{From: s.since, To: at})
	}
	s.waits, s.since = more, at
}

func (s *stall) keep(span Span) {
	span.From = max(span.From, s.from)
	if span.Length() > s.longest.Length() {
		s.longest = span
	}
}

type partitionStalls struct {
	id          history.TopicID
	partition   int32
	writes      [2]writes // with acks=all, with acks=1
	read        stall
	acked, seen int64 // offsets after the last acknowledged and the last consumed record
}

// writes is the state of the sends to one partition that have the same acks.
type writes struct {
	stall
	any     bool
	open    int   // sends in flight
	refused int64 // sends that finally failed
}

// write returns the sends that show whether the partition can be written: those with acks=all, if there are any.
func (p *partitionStalls) write() *writes {
	if !p.writes[0].any {
		return &p.writes[1]
	}
	return &p.writes[0]
}

// stalls computes the outages of all partitions from a history. Stalls before the first fault
// belong to the start of the cluster and do not count.
type stalls struct {
	from    clock.Instant // spans that end before it do not count
	parts   []*partitionStalls
	index   map[checks.Part]int32        // in parts
	latest  int32                        // index of the partition of the last event
	sends   table.Table[int64, openSend] // by operation
	last    clock.Instant                // time of the latest start or result of a send
	without []int32                      // clients whose sends do not count
}

// openSend is a send without a result so far.
type openSend struct {
	to int32 // 1 + index in parts
	of int8  // index in its writes
}

func (s *stalls) of(id history.TopicID, partition int32) *partitionStalls {
	if len(s.parts) > 0 && s.parts[s.latest].partition == partition && s.parts[s.latest].id == id {
		return s.parts[s.latest]
	}
	key := checks.Part{Topic: id, Partition: partition}
	i, found := s.index[key]
	if !found {
		i = int32(len(s.parts))
		s.index[key] = i
		s.parts = append(s.parts, &partitionStalls{id: id, partition: partition, writes: [2]writes{{stall: stall{from: s.from}}, {stall: stall{from: s.from}}}, read: stall{from: s.from}})
	}
	s.latest = i
	return s.parts[i]
}

func (s *stalls) on(e *history.Event) {
	if e.Kind != history.Delivered && slices.Contains(s.without, e.Client) {
		return
	}
	switch e.Kind {
	case history.SendInvoked:
		s.last = e.At
		if e.Acks != 0 {
			p := s.of(e.Topic, e.Partition)
			send := openSend{to: s.latest + 1}
			if e.Acks == 1 {
				send.of = 1
			}
			s.sends.Put(e.Op, send)
			w := &p.writes[send.of]
			w.any = true
			w.open++
			w.begin(e.At)
		}
	case history.SendDone:
		s.last = e.At
		if send := s.sends.Get(e.Op); send.to != 0 {
			p := s.parts[send.to-1]
			p.done(&p.writes[send.of], e)
		}
	case history.Delivered:
		p := s.of(e.Topic, e.Partition)
		p.seen = max(p.seen, e.Offset+1)
		p.read.end(e.At, p.seen < p.acked)
	}
}

// Responses may arrive out of order, so an acknowledged offset can be below an earlier one. If it is
// more than maxReorder below, the log was truncated in the meantime.
const maxReorder = 1000

func (p *partitionStalls) done(w *writes, e *history.Event) {
	w.open--
	if e.Outcome != history.OK {
		w.refused++ // the partition is still not writable
		return
	}
	w.end(e.At, w.open > 0)
	if w == &p.writes[1] {
		return // a record with acks=1 may be lost, so consumers need not receive it
	}
	if e.Offset+maxReorder < p.acked {
		p.acked, p.seen = 0, min(p.seen, e.Offset)
	}
	if p.acked = max(p.acked, e.Offset+1); p.seen < p.acked {
		p.read.begin(e.At)
	}
}

// outages returns the outages in the history of a completed run, from the first fault on. A send
// that finally fails does not end an outage. The sends of the clients in without do not count.
func outages(h *history.History, from, end clock.Instant, name func(history.TopicID) string, without ...int32) []Outage {
	s := stalls{from: from, without: without, index: map[checks.Part]int32{}}
	on := s.on
	for e := range h.All() {
		h.Expand(e, on)
	}
	var out []Outage
	for _, p := range s.parts {
		w := p.write()
		if w.waits {
			w.keep(Span{w.since, s.last, true})
		}
		if p.read.waits {
			p.read.keep(Span{p.read.since, end, true})
		}
		out = append(out, Outage{name(p.id), p.partition, w.longest, p.read.longest, w.refused, nil})
	}
	slices.SortStableFunc(out, func(a, b Outage) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return out
}

// unmeasured returns the clients whose sends do not count for outages.
func (r *run) unmeasured() (ids []int32) {
	if r.o.OutagesOfWorkload {
		for _, c := range r.ManualClients {
			ids = append(ids, int32(c.ID))
		}
	}
	return ids
}
