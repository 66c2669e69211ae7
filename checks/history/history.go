// Package history (internal) records what clients observed during a run, as input for the checkers. A [History] is an
// append-only list of events: for example, [SendInvoked] when a send starts, and another event if it completes.
// [History.All] reads it.
//
// # Invariants
//
//   - Seq has no gaps. Checkers order events by Seq, because two events may have the same virtual time
//   - ids are dense integers; topics are identified by topic id, never by name
//   - packing changes no event (Pack)
//   - a history contains only values, and no references to the simulation
//
// Not here: rules (the other packages below checks).
package history

import (
	"fmt"

	"trial/clock"
	"trial/internal/data/prefetch"
)

// RecordID identifies one record permanently. It does not depend on producer ids, epochs and sequence
// numbers. The upper 24 bits are the producer instance, the lower 40 bits a counter.
type RecordID uint64

// MakeID builds a record id from the producer instance (below 2^24) and its counter.
func MakeID(instance uint32, counter uint64) RecordID {
	return RecordID(uint64(instance)<<40 | counter&(1<<40-1))
}

// Instance is the producer instance that made the record.
func (id RecordID) Instance() uint32 { return uint32(id >> 40) }

// Counter is the position of the record among the records of its producer instance, in submission
// order.
func (id RecordID) Counter() uint64 { return uint64(id) & (1<<40 - 1) }

// Name is how checkers name the record in their reports: record 1/217.
func (id RecordID) Name() string { return fmt.Sprintf("record %d/%d", id.Instance(), id.Counter()) }

// TopicID is Kafka's 128-bit topic id.
type TopicID [16]byte

// Kind is the type of an event.
type Kind uint8

// The kinds, each with the fields that it sets. "op" means that Op connects the invocation with its
// completion.
const (
	SendInvoked   Kind = iota + 1 // op, Topic, Partition, Record, Key, Tombstone, Acks, Idempotent, Bytes, Timestamp (0 unknown), Label, From with its Offset
	SendAttempt                   // op: the client sent one request with the record; Offset = producer epoch and sequence number of the record, Query = those of its batch; Careful
	SendDone                      // op, Outcome, Offset (-1 unknown), Err, LeaderEpoch (the one that the producer had in its metadata at the last attempt)
	Delivered                     // Session, Topic, Partition, Offset, Record, LeaderEpoch, Timestamp, Label; Bad = why the payload is wrong
	Positioned                    // Session, Topic, Partition, Offset: a consumer set its position; Why; LeaderEpoch = that of the fetch that was out of range, -1 none
	ListInvoked                   // op, Topic, Partition, Query (-1 latest, -2 earliest), Committed
	ListDone                      // op, Outcome, Offset, LeaderEpoch (from the response), Err
	FetchInvoked                  // op, Topic, Partition, Offset
	FetchDone                     // op, Outcome, Offset = high watermark in the response, LeaderEpoch, Err
	AdminInvoked                  // op, Why = the requested operation
	AdminDone                     // op, Outcome, Err, Why
	ClientStarted                 // Client started or restarted
	ClientCrashed                 // the process of Client ended; its open operations never complete
	Dumped                        // final read: Topic, Partition, Offset, Record, LeaderEpoch, Timestamp, Label
	DumpEnd                       // the final read of a partition ended: Topic, Partition, Offset = end, Query = how much lower the latest offset was. Why is empty if the read is complete, else the reason; Bad if a corrupt record stopped it
	DeleteInvoked                 // op, Topic, Partition, Offset: delete the records below it; -1: all committed records
	DeleteDone                    // op, Outcome, Offset = low watermark, LeaderEpoch (the one that the client had in its metadata), Err, Query = number of attempts

	TxnBegun         // Txn: a producer began a transaction; Record = its instance with counter 0
	TxnEndInvoked    // op, Txn, Commit
	TxnEndDone       // op, Txn, Commit, Outcome, Err. If Outcome is not OK, the final read shows the result
	TxnOffsets       // op, Txn, Group, Generation, Topic, Partition, Offset: the producer sent an offset commit within the transaction; Client = the member; Why = "", WhyApart or WhyUnsettled
	TxnOffsetsDone   // op, Outcome, Err
	Assigned         // Group, Generation, Session, Topic, Partition: a member was assigned the partition; Key = HashKey of its group.instance.id, 0 without; Timestamp = when it asked to join the generation, 0 unknown
	Revoked          // Group, Generation, Session, Topic, Partition: the member revoked the partition in the normal way
	Lost             // Group, Generation, Session, Topic, Partition: the member learned that the partition may already have another owner (onPartitionsLost)
	Processed        // Group, Session, Topic, Partition, Offset, Record: the application has processed the record; Why = "" or WhyPolled
	CommitInvoked    // op, Group, Generation, Topic, Partition, Offset; Why = "" or WhyUnsettled
	CommitDone       // op, Outcome, Err
	GroupOffset      // Group, Topic, Partition, Offset: the committed offset of the group at the end of the run, -1 none
	CommittedDump    // like Dumped, with read_committed
	CommittedDumpEnd // like DumpEnd, with read_committed
	TxnReady         // InitProducerId succeeded: Key = HashKey of the transactional id, Record = the producer's instance with counter 0, Offset = producer id, Generation = producer epoch
	Fetched          // a consumer got a fetch response without an error, see Fetches: Topic, Partition, Offset = requested offset, Query = high watermark, LeaderEpoch, Op = Seq of the first event after the request
	DeliveredAgain   // a consumer got records again, see Redeliveries: Session, Topic, Partition, Offset = the first one, Query = number of records
	Sought           // op, Session, Topic, Partition, Committed: the application called seek. Query = -1 to the end, -2 to the beginning, 0 to Offset. The next Positioned of the session is the result; its LeaderEpoch is that of the offset query
	Paused           // Session, Topic, Partition: the application paused the partition
	Resumed          // Session, Topic, Partition: it resumed the partition
)

// Outcome is the result of a completed operation.
type Outcome uint8

// OK: acknowledged. Fail: certainly without effect. Info: unknown.
const (
	OK Outcome = iota + 1
	Fail
	Info
)

// The reasons why a consumer set its position.
const (
	WhyStart      = "start"      // at the beginning of a session: to a given offset or to one from an offset query
	WhyPolicy     = "policy"     // at the beginning of a session: the group has no committed offset, so auto.offset.reset applies
	WhyReset      = "reset"      // out of range, so auto.offset.reset applies
	WhyLatest     = "latest"     // out of range with auto.offset.reset=latest: the consumer skips records
	WhyTruncation = "truncation" // leader-epoch validation found that the log diverged
	WhySeek       = "seek"       // the application called seek
	WhyRecreated  = "recreated"  // the topic was deleted and created again, and the consumer keeps its position in the deleted one
)

// WhyClosed is the Why of a Lost event if the application itself closed the consumer, for example after a fatal error.
const WhyClosed = "closed"

// WhyPolled, on a Processed: poll has returned the record, which is all that the client promises. The application of a plan's
// action may still crash before it finishes the record, and reports that outside the history (run.RunOptions.OnWorked).
const WhyPolled = "polled"

// WhyApart, on a TxnOffsets: the producer runs in another process than the member, and its outputs have no
// From. So the member may have ended, and checkers cannot compare inputs and outputs.
const WhyApart = "apart"

// WhyUnsettled, on a CommitInvoked or TxnOffsets: the topic was deleted and created again, and not all brokers know
// the new one yet. So the coordinator may remove the offset with those of the deleted topic.
const WhyUnsettled = "unsettled"

// WhyOtherTopic is the Why of a DeleteInvoked that repeats an earlier one for another topic with the same name, which
// its request may reach. The client may have ended by then.
const WhyOtherTopic = "other-topic"

// Misplaced is the Bad of a record whose payload names another topic than the one it was read from.
const Misplaced = "the record was meant for another topic"

// Event is one entry of a history. A field that the kind does not set is zero. The order of the fields
// keeps it small: a run has tens of thousands. A new field needs a place in packer.words.
type Event struct {
	Seq         int64
	At          clock.Instant
	Kind        Kind
	Acks        int8
	Idempotent  bool
	Committed   bool // isolation level read_committed
	Client      int32
	Op          int64
	Topic       TopicID
	Partition   int32
	LeaderEpoch int32
	Offset      int64
	Record      RecordID
	Key         uint64 // HashKey of the record's key, 0 without one
	Session     int32  // consumer session: one for each assignment of a partition to a consumer process
	Bytes       int32  // size of key and value
	Query       int64
	Timestamp   int64
	MaxInFlight int16
	Outcome     Outcome
	Tombstone   bool // the record has a key and no value
	Label       Label
	Bad         string
	Why         string

	Txn        int64    // number of a transaction in this history, on SendInvoked too; 0 none
	Amount     int32    // on SendInvoked: the change of the account that the record's key names; the changes of one transfer add up to 0
	Group      int32    // number of a consumer group in this history
	From       RecordID // on SendInvoked: the input record, read at Offset, from which this record was made; 0 none
	Generation int32    // generation of the group that the member had
	Err        int16
	Commit     bool // true: commit, false: abort

	// Foreign, on a Delivered: the record does not name itself, because external clients or dead letters use the topic, too.
	// Checkers know only its offset.
	Foreign bool

	// Lagging, on a FetchDone: a follower sent the response, and its high watermark may be older than
	// the leader's. On a Positioned: a follower sent the out-of-range error.
	Lagging bool

	// Renumbered, on a SendAttempt: the record is resent with a new sequence number, although the
	// outcome of an earlier attempt is unknown. So the log may contain it twice.
	Renumbered bool
	// Disputed, on a SendAttempt: like Renumbered, but a broker has rejected a retry since the attempt
	// with the unknown outcome. The log can contain the record twice only if a request arrived late, if
	// the broker had already removed the batch from its recent batches of this producer, or if it was
	// no longer the leader. LeaderEpoch is the one that the producer had in its metadata at that retry.
	Disputed bool
	// Careful, on a SendAttempt: the producer follows stricter rules than Java's
	// (client.ProducerConfig.Careful).
	Careful bool
	// Again, on a SendAttempt: this is a retry. On a CommitDone: one attempt had no response, and the
	// broker may still apply it at any later time.
	Again bool
}

// History is the list of events. The zero History is ready to use.
type History struct {
	// Events are all events, or after Pack the latest ones.
	Events []Event
	// Seen, if not nil, is called with a copy of every added event.
	Seen func(Event)
	// Watch is like Seen, without a copy of the event. It must not change or keep the event.
	Watch func(*Event)
	// Unabridged means that the history gets no DeliveredAgain events, so each event is complete by itself.
	Unabridged bool

	ops      int64
	sessions int32
	txns     int64
	kinds    kindSet // those that were added
	repeats  repeats
	again    Event        // the argument of Watch for a repeated record
	first    int64        // Seq of Events[0]
	old      *oldEvents   // nil: no events are packed
	edit     func(*Event) // see Edited; it was already applied to Events
}

// Add appends e, sets its Seq and returns it.
func (h *History) Add(e Event) int64 { return h.AddCopy(&e) }

// AddCopy is Add for callers that add an event for each record: it copies the event only once.
func (h *History) AddCopy(e *Event) int64 {
	added := h.store(e)
	seq := added.Seq
	h.notify(added)
	return seq
}

func (h *History) notify(e *Event) {
	if h.Seen != nil {
		h.Seen(*e)
	}
	if h.Watch != nil {
		h.Watch(e)
	}
}

// store appends a copy of an event and returns it.
func (h *History) store(e *Event) *Event {
	if h.old != nil && len(h.Events) >= h.old.keep {
		h.packOld()
	}
	if n := len(h.Events); n == cap(h.Events) {
		room := n + growth(n) // append alone would copy the large events about four times as often
		if h.old != nil && max(room, 2*n) >= h.old.keep {
			room = h.old.keep
		}
		h.Events = append(make([]Event, 0, room), h.Events...)
	}
	n := len(h.Events)
	h.Events = h.Events[:n+1]
	added := &h.Events[n]
	*added = *e
	added.Seq = h.first + int64(n)
	prefetch.At(h.Events[:cap(h.Events)], n+3) // events often come in groups
	h.kinds |= bitOf(e.Kind)
	return added
}

// growth returns how many events more a history of n events gets room for. It doubles, but the long history of a
// long run grows by a quarter, which limits its unused memory.
func growth(n int) int {
	if n > longHistory {
		return n / 4
	}
	return max(n, 1024)
}

const longHistory = 1 << 18 // 48 MB

// Len is the Seq of the next event.
func (h *History) Len() int64 { return h.first + int64(len(h.Events)) }

// Has reports whether an event of the kind was added.
func (h *History) Has(k Kind) bool { return h.kinds.has(k) }

// NewOp returns a fresh operation id.
func (h *History) NewOp() int64 { h.ops++; return h.ops }

// Ops returns the highest id that NewOp has returned.
func (h *History) Ops() int64 { return h.ops }

// NewTxn returns a fresh transaction id.
func (h *History) NewTxn() int64 { h.txns++; return h.txns }

// NewSession returns a fresh consumer session id.
func (h *History) NewSession() int32 { h.sessions++; return h.sessions }
