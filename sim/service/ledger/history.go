package ledger

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/checks/wiretap"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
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

	Brokers    []BrokerEvent // of groups, and of all topics but the internal ones
	Groups     map[string]GroupState
	Deletions  []Deletion // by all replicas
	ShareLoads []ShareLoad
	Spans      []Span     // of the faults that end by themselves
	Steps      FaultSteps // of the compound faults

	shareMoves []ShareMove
	polls      map[string][]offsetRange // by machine
	appends    []offsetRange
	sent       Records            // see Sent
	replies    [][2]time.Duration // when each of their batches had been answered and acknowledged
}

// Rerun says what became of a lost record in a run without its kill. If a process commits past a record and is killed a moment later,
// only such a run shows whether it had dropped the record or was still working on it.
type Rerun int

// The results. The zero value means that it is not known.
const (
	RerunProcessed Rerun = iota + 1 // so the service was still working on it
	RerunLost                       // so the service had dropped it
)

// GroupState is the state of a consumer group, as its coordinator reports it.
type GroupState struct {
	Members  []string
	Assigned bool // the members of this generation have their partitions
	// Rebalancing is when the group began to wait for its members to join again; 0 if it does not wait.
	Rebalancing time.Duration
}

// Span is the time of a fault.
type Span struct{ From, To time.Duration }

// BrokerEvent is something that a broker did to a partition or a group.
type BrokerEvent struct {
	Kind Kind
	At   time.Duration
	Node string // of ISRChanged, the leader
	In   wiretap.Partition
	// Offset is the end of the log after the event. Of Deleted it is the start, of Copied the first offset of the batch, and of
	// ISRChanged the offset in the metadata log. End is the end before a truncation, or after a copied batch.
	Offset, End int64
	Epoch       int32 // the leader epoch
	InSync      int   // the size of the ISR
	Group       string
	Member      string // or the transactional id that expired
	Why         string // a member was removed: expired, late or left
}

// BrokerEventOf returns the event for a fact about a log or a member. Its kind is "" for other facts.
func BrokerEventOf(at time.Duration, node string, fact engine.Fact) BrokerEvent {
	e := BrokerEvent{At: at, Node: node}
	switch f := fact.(type) {
	case view.Appended:
		if !f.AsLeader {
			e.Kind, e.In, e.Offset, e.End, e.Epoch = Copied, partitionOf(f.TP), f.Base, f.Last+1, f.LeaderEpoch
		}
	case view.BecameLeader:
		e.Kind, e.In, e.Offset, e.Epoch = Elected, partitionOf(f.TP), f.Start, f.LeaderEpoch
	case view.Truncated:
		e.Kind, e.In, e.Offset, e.End = Truncated, partitionOf(f.TP), f.To, f.End
	case view.LogOpened:
		e.Kind, e.In, e.Offset = Recovered, partitionOf(f.TP), f.End
	case view.LogStartMoved:
		e.Kind, e.In, e.Offset = Deleted, partitionOf(f.TP), f.To
	case view.PartitionRegistered:
		e.Kind, e.In, e.Offset, e.Node, e.InSync = ISRChanged, partitionOf(f.TP), f.Offset, fmt.Sprint("n", f.Leader), len(f.ISR)
	case view.GroupRebalanceStarted:
		e.Kind, e.Group = Rebalance, f.Group
	case view.GroupMemberRemoved:
		e.Kind, e.Group, e.Member, e.Why = Removed, f.Group, f.ID, f.Why
	case view.TxnChanged:
		if f.Removed {
			e.Kind, e.Member = Expired, f.Txn.ID
		}
	}
	return e
}

func partitionOf(tp view.TP) wiretap.Partition {
	return wiretap.Partition{Topic: tp.Topic, Number: int(tp.Partition)}
}

func isInternal(topic string) bool { return strings.HasPrefix(topic, "__") }

// AddFact is called for every fact of the brokers.
func (h *History) AddFact(at time.Duration, node string, fact engine.Fact) {
	switch f := fact.(type) {
	case view.Appended: // there are too many to keep those of the followers
		if f.AsLeader && !isInternal(f.Topic) {
			h.appends = append(h.appends, offsetRange{at, partitionOf(f.TP), f.Base, f.Last})
		}
		return
	case view.ShareRecordsChanged:
		h.shareMoves = append(h.shareMoves, ShareMove{f, at, node})
	case view.ShareLoaded:
		h.ShareLoads = append(h.ShareLoads, ShareLoad{f, at, node})
	case view.LogStartMoved:
		if !isInternal(f.Topic) && f.To > 0 {
			h.Deletions = append(h.Deletions, Deletion{At: at, Partition: partitionOf(f.TP), Below: f.To})
		}
	case view.LogCleaned:
		if !isInternal(f.Topic) {
			h.Deletions = append(h.Deletions, Deletion{At: at, Partition: partitionOf(f.TP), Below: f.To, Compaction: true})
		}
	case view.GroupOffsetsRemoved:
		for i := 0; i < len(f.Partitions) && f.Why == "expiry"; i++ {
			h.Brokers = append(h.Brokers, BrokerEvent{Kind: Expired, At: at, Node: node, Group: f.Group, In: partitionOf(f.Partitions[i])})
		}
	}
	if e := BrokerEventOf(at, node, fact); e.Kind != "" && !isInternal(e.In.Topic) {
		h.Brokers = xslices.AppendLong(h.Brokers, e)
	}
}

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

// Elections returns those of a partition, in order.
func (h *History) Elections(in wiretap.Partition) []BrokerEvent {
	return xslices.Filter(h.Brokers, func(e BrokerEvent) bool { return e.Kind == Elected && e.In == in })
}

// Removals returns the events in which a group removed a member.
func (h *History) Removals(group string) []BrokerEvent {
	return xslices.Filter(h.Brokers, func(e BrokerEvent) bool { return e.Kind == Removed && e.Group == group })
}

// offsetRange has the offsets that Poll returned, or that a leader appended, at one time. The wire shows only when a client fetched
// or sent a record, which can be much earlier.
type offsetRange struct {
	at          time.Duration
	in          wiretap.Partition
	first, last int64
}

func (x offsetRange) has(in wiretap.Partition, offset int64) bool {
	return x.in == in && x.first <= offset && offset <= x.last
}

// Polled notes that Poll has returned a record to the application on a machine. Only simulated clients can report that.
func (h *History) Polled(machine string, r Record, at time.Duration) {
	own := h.polls[machine]
	if n := len(own) - 1; n >= 0 && own[n].at == at && own[n].has(r.In(), r.Offset-1) {
		own[n].last = r.Offset
		return
	}
	if h.polls == nil {
		h.polls = map[string][]offsetRange{}
	}
	h.polls[machine] = append(own, offsetRange{at, r.In(), r.Offset, r.Offset})
}

// NextPoll returns the first record of its partition that Poll returned to the machine of a delivery from then on, or nil.
func (h *History) NextPoll(got *ClientEvent) *Event {
	x := xslices.Find(h.polls[got.Machine], func(x *offsetRange) bool { return x.at >= got.At && x.in == got.In })
	if x == nil {
		return nil
	}
	return new(Event{At: x.at, Kind: Consumed, Machine: got.Machine, Polled: true}.On(Record{Topic: x.in.Topic, Partition: x.in.Number, Offset: x.first}))
}

// KeepsPolling reports whether the application on a machine has gone on calling Poll since a time. Simulated clients, librdkafka and
// the Java client would have left their group otherwise (max.poll.interval.ms). Other libraries stay members while their caller hangs.
func (l *Ledger) KeepsPolling(machine string, since time.Duration) bool {
	use := l.Tap.UseOf(machine)
	wouldLeave := len(l.polls[machine]) > 0 || service.Librdkafka.MatchString(use.Library) || use.Library == "apache-kafka-java"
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
	x := xslices.Find(h.appends, func(x *offsetRange) bool { return x.at >= r.sent.At && x.has(r.In(), r.Offset) })
	if x == nil || r.sent.Batch == nil || x.at < r.sent.At+noticeable {
		return 0
	}
	return x.at
}
