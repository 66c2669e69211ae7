package share

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine/kafka/internal/frame"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/internal/share/state"
	"trial/internal/kafka/xkerr"
)

// FetchArgs are the parameters of a ShareFetch request.
type FetchArgs struct {
	Limits
	Epoch              int32
	MinBytes, MaxBytes int
	// Allowed reports whether the client may read a topic.
	Allowed func(topic string) bool
	// Refused returns the error on demand of a partition, or 0.
	Refused func(TP) int16
}

// Fetch is a ShareFetch request that waits for records (DelayedShareFetch).
type Fetch struct {
	args    FetchArgs
	session *Session
	slots   []slot
	ready   func() // nil: it does not wait
}

// slot is one partition of a fetch.
type slot struct {
	*subscription
	p     *partition // nil: found has the error
	open  bool       // records can be acquired
	from  int64
	found replica.FetchResult
}

// deleted reports whether the log has lost the next records. As in Kafka, that ends the wait, and only the next request
// continues at the start of the log.
func (x *slot) deleted() bool { return x.open && x.from < x.p.replica.Log().Start() }

// Fetched is the result for one partition.
type Fetched struct {
	TP
	Code     int16
	Acquired []state.Batch
	Records  frame.Region // must be sent in this event
}

// Fetch begins a fetch of all partitions of the session. Each epoch begins with another partition, so that
// none starves.
func (s *Session) Fetch(args FetchArgs) *Fetch {
	f := &Fetch{args: args, session: s}
	if s.closed {
		return f
	}
	for i := range s.list {
		x := slot{subscription: s.list[(int(args.Epoch)%len(s.list)+i)%len(s.list)]}
		t := s.group.m.env.Image().TopicByID(x.tp.Topic)
		if t != nil {
			x.topic = t.Name
		}
		switch {
		case x.topic == "":
			x.found.Code = kerr.UnknownTopicID.Code
		case !args.Allowed(x.topic):
			x.found.Code = kerr.TopicAuthorizationFailed.Code
		case t.Partition(x.tp.Partition) == nil:
			x.found.Code = kerr.UnknownTopicOrPartition.Code
		case args.Refused(x.tp) != 0:
			x.found.Code = args.Refused(x.tp)
		case args.MaxRecords <= 0 || args.MaxBytes <= 0:
			continue
		default:
			x.p, x.found.Code = s.group.partition(x.tp)
		}
		f.slots = append(f.slots, x)
	}
	return f
}

// Wait calls ready once, when there are enough records; possibly before it returns. As in Kafka, errors end the
// wait only if all partitions have one from the beginning, or if a log cannot be read.
func (f *Fetch) Wait(ready func()) {
	if !slices.ContainsFunc(f.slots, func(x slot) bool { return x.p != nil }) || f.locate() {
		ready()
		return
	}
	f.ready = ready
	for i := range f.slots {
		if p := f.slots[i].p; p != nil {
			p.waiting = append(p.waiting, f)
		}
	}
}

// StopWaiting ends Wait without a call of its function.
func (f *Fetch) StopWaiting() {
	f.ready = nil
	for i := range f.slots {
		if p := f.slots[i].p; p != nil {
			p.waiting = slices.DeleteFunc(p.waiting, func(other *Fetch) bool { return other == f })
		}
	}
}

func (f *Fetch) check() {
	if ready := f.ready; ready != nil && f.locate() {
		f.StopWaiting()
		ready()
	}
}

// locate finds the next records of each partition, and reports whether the response is due. The partitions
// share MaxBytes equally, and the first one with records may exceed its part.
func (f *Fetch) locate() (due bool) {
	open, total := 0, 0
	for i := range f.slots {
		if x := &f.slots[i]; x.p != nil {
			x.found = replica.FetchResult{Code: x.p.code}
			if x.from, x.open = x.p.next(); x.open {
				open++
			}
		}
	}
	for i := range f.slots {
		x := &f.slots[i]
		if !x.open {
			continue
		}
		x.found = x.p.locate(x.from, f.args.MaxBytes/open, total == 0)
		total += x.found.Bytes
		more := x.found.Bytes > 0 && x.found.Slice.Next < x.found.LSO // to wait would not add these records
		due = due || more || x.deleted() || x.found.Code != 0 || total >= f.args.MinBytes
	}
	return due
}

// Acquire acquires the records that are available now, and returns the partitions of the response. It returns an
// error code instead if another request has used the session meanwhile.
func (f *Fetch) Acquire() (list []Fetched, code int16) {
	s, limits := f.session, f.args.Limits
	if s.closed {
		return nil, 0
	}
	if s.epoch != nextEpoch(f.args.Epoch) {
		return nil, xkerr.InvalidShareSessionEpoch.Code
	}
	f.locate()
	for i := range f.slots {
		x := &f.slots[i]
		out := Fetched{TP: x.tp, Code: x.found.Code}
		if x.open {
			x.p.damaged = false
		}
		if x.deleted() {
			x.p.window.dropBelow(x.p.replica.Log().Start())
			x.p.changed()
		}
		if x.found.Bytes > 0 && limits.MaxRecords > 0 {
			out.Acquired, out.Records = x.p.acquire(s.member, limits, x.from, &x.found)
		}
		for _, b := range out.Acquired {
			limits.MaxRecords -= size(b)
		}
		if out.Code != 0 || len(out.Acquired) > 0 || x.report && x.open {
			list, x.report = append(list, out), out.Code != 0
		}
	}
	if f.args.Epoch == OpeningEpoch { // as in Kafka, the first response leaves nothing to report
		for _, x := range s.list {
			x.report = false
		}
	}
	return list, 0
}
