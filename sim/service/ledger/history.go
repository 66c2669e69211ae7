package ledger

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
	"trial/sim/service"
)

// Forever is after every event.
const Forever = time.Duration(1<<63 - 1)

// History is what the clients, the brokers and the faults of a run have done so far.
type History struct {
	Tap   *wiretap.Tap
	Stage *run.Stage // nil in unit tests
	// OtherEngine says that the brokers are not Trial's, so they report little.
	OtherEngine bool
	// Aim is the crash window for which this run repeats another one, or nil.
	Aim *service.Window
	// Rerun is known if this run repeats a failed one to explain it.
	Rerun Rerun

	recording.Digest
	Spans []Span     // of the faults that end by themselves
	Steps FaultSteps // of the compound faults

	polls   map[Consumer][]recording.OffsetRange
	atEnd   map[reading]time.Duration // see Sought
	sent    Records                   // see Sent
	replies [][2]time.Duration        // when each of their batches had been answered and acknowledged
}

// Rerun says what became of a lost record in a run without its kill. If a process commits past a record and is killed a moment later,
// only such a run shows whether it had dropped the record or was still working on it.
type Rerun int

// The results. The zero value means that it is not known.
const (
	RerunProcessed Rerun = iota + 1 // so the service was still working on it
	RerunLost                       // so the service had dropped it
)

// Span is the time of a fault.
type Span struct{ From, To time.Duration }

// AddFault is called when a fault begins, is skipped or ends.
func (h *History) AddFault(s run.Struck) {
	if s.Skipped == "" && !s.Ended {
		h.Spans = append(h.Spans, Span{time.Duration(s.At), time.Duration(s.At.Add(s.Fault.For))})
	} else if s.Ended && s.Fault.Until.When != "" {
		h.Spans = append(h.Spans, Span{time.Duration(s.Fault.At), time.Duration(s.At)})
	}
}

// LastsUntil reports whether a fault has not ended before a time.
func (h *History) LastsUntil(f Fault, until time.Duration) bool {
	return f.Time() >= until || slices.ContainsFunc(h.Spans, func(x Span) bool { return x.From == f.Time() && x.To >= until })
}

// Polled notes that Poll has returned a record to the application. Only simulated clients can report that.
func (h *History) Polled(k Consumer, r Record, at time.Duration) {
	own := h.polls[k]
	if n := len(own) - 1; n >= 0 && own[n].At == at && own[n].Has(r.In(), r.Offset-1) {
		own[n].Last = r.Offset
		return
	}
	if h.polls == nil {
		h.polls = map[Consumer][]recording.OffsetRange{}
	}
	h.polls[k] = append(own, recording.OffsetRange{At: at, In: r.In(), First: r.Offset, Last: r.Offset})
}

// reading is a consumer with one of its partitions.
type reading struct {
	Consumer
	in wiretap.Partition
}

// Sought notes a seek of the application. Only simulated clients can report that. If a client has already fetched all records, its
// requests for a seek to the end are the same as those for measuring its lag.
func (h *History) Sought(k Consumer, in wiretap.Partition, toEnd bool, at time.Duration) {
	if h.atEnd == nil {
		h.atEnd = map[reading]time.Duration{}
	}
	if h.atEnd[reading{k, in}] = at; !toEnd {
		delete(h.atEnd, reading{k, in})
	}
}

// SoughtEnd reports whether an event is the lookup for a seek to the end since a time, and its consumer still fetches there.
func (h *History) SoughtEnd(since time.Duration, e *ClientEvent) bool {
	at, sought := h.atEnd[reading{e.Consumer(), e.In}]
	return e.Kind == history.ListDone && sought && since <= at && at <= e.At && h.Tap.FetchesAt(&e.Event)
}

// NextPoll returns the first record of its partition that Poll returned to the consumer of a delivery from then on, or nil.
func (h *History) NextPoll(got *ClientEvent) *Event {
	x := xslices.Find(h.polls[got.Consumer()], func(x *recording.OffsetRange) bool { return x.At >= got.At && x.In == got.In })
	if x == nil {
		return nil
	}
	return new(Event{At: x.At, Kind: Consumed, Machine: got.Machine, Polled: true}.On(Record{Topic: x.In.Topic, Partition: x.In.Number, Offset: x.First}))
}

// KeepsPolling reports whether the application on a machine has gone on calling Poll since a time. Simulated clients, librdkafka and
// the Java client would have left their group otherwise (max.poll.interval.ms). Other libraries stay members while their caller hangs.
func (l *Ledger) KeepsPolling(machine string, since time.Duration) bool {
	use := l.Tap.UseOf(machine)
	wouldLeave := len(l.polls[Consumer{Machine: machine}]) > 0 || service.Librdkafka.MatchString(use.Library) || use.Library == "apache-kafka-java"
	return wouldLeave && use.Rebalance > 0 && use.Member > max(l.Now-LongIdle, since+use.Rebalance+LongIdle)
}

// Resend returns the last later attempt of its producer to send a record before a time, or nil. Without a response to any attempt, the
// log doesn't show which of them it has.
func (l *Ledger) Resend(r Record, before time.Duration) (last *Record) {
	for i, x := range l.Sends {
		isSame := x.In() == r.In() && x.sent.Sum == r.sent.Sum && x.sent.Producer == r.sent.Producer && (x.Offset < 0 || x.Offset == r.Offset)
		if isSame && r.sent.At < x.sent.At && x.sent.At <= before {
			last = &l.Sends[i]
		}
	}
	return last
}

// StoredLate returns when a leader stored a record. It returns 0 if that was right after the send, or is not known.
func (h *History) StoredLate(r Record) time.Duration {
	const noticeable = 100 * time.Millisecond
	x := xslices.Find(h.Appends, func(x *recording.OffsetRange) bool { return x.At >= r.sent.At && x.Has(r.In(), r.Offset) })
	if x == nil || r.sent.Batch == nil || x.At < r.sent.At+noticeable {
		return 0
	}
	return x.At
}
