// Package histest builds histories for the tests of the checkers.
//
// # Invariants
//
//   - it is imported by tests only
//
// Not here: rules.
package histest

import (
	"cmp"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
)

// Topic is the topic of every history.
var Topic = history.TopicID{7}

// Part is its only partition.
var Part = checks.Part{Topic: Topic}

// H is a history under construction.
type H struct {
	history.History
	Topic     history.TopicID // of the next events; zero: Topic
	Partition int32
	Client    int32  // the client of the next events
	Committed bool   // the client uses read_committed
	Group     int32  // consumer group of the client
	Static    string // group.instance.id of the client
	dumper    int32
	later     clock.Duration
}

// New returns an empty history.
func New() *H { return &H{} }

func (h *H) add(e history.Event) int64 {
	e.At = clock.Instant(len(h.Events))*clock.Instant(clock.Millisecond) + clock.Instant(h.later)
	e.Topic, e.Partition = cmp.Or(h.Topic, Topic), h.Partition
	if e.Client == 0 {
		e.Client = h.Client
	}
	return h.Add(e)
}

// Later advances the time. Without it, events are one millisecond apart.
func (h *H) Later(d clock.Duration) { h.later += d }

// ID returns the id of record n of producer p.
func ID(p uint32, n uint64) history.RecordID { return history.MakeID(p, n) }

// How describes how a record is sent.
type How struct {
	Number     int64 // producer epoch and sequence number, as in a SendAttempt event
	Acks       int8
	Idempotent bool
	InFlight   int16
	Attempts   int
	Renumbered bool  // the last attempt had a new sequence number
	Disputed   bool  // the same, after a broker had rejected an attempt
	DisputedIn int32 // leader epoch that the producer had at that attempt
	Moved      bool  // the last attempt had a new sequence number, and all earlier attempts were rejected
	Careful    bool
	Batch      int64
	Key        string
	Delete     bool // a tombstone
	Txn        int64
	From       history.RecordID // the input record, which was read at FromOffset
	FromOffset int64
	Amount     int32
}

// Keyed adds a key to the record.
func (o How) Keyed(key string) How { o.Key = key; return o }

// Deleting makes the record a tombstone for a key.
func (o How) Deleting(key string) How { o.Key, o.Delete = key, true; return o }

// All is acks=all with idempotence and one attempt.
var All = How{Acks: -1, Idempotent: true, InFlight: 5, Attempts: 1}

// Plain is acks=all without idempotence and with one request in flight.
var Plain = How{Acks: -1, InFlight: 1, Attempts: 1}

// One is acks=1.
var One = How{Acks: 1, InFlight: 1, Attempts: 1}

// Zero is acks=0.
var Zero = How{InFlight: 1, Attempts: 1}

// Send writes the invocation and the attempts of a send, and returns the operation.
func (h *H) Send(id history.RecordID, o How) int64 {
	op := h.NewOp()
	e := history.Event{Kind: history.SendInvoked, Op: op, Record: id, Acks: o.Acks, Idempotent: o.Idempotent, MaxInFlight: o.InFlight, Tombstone: o.Delete, Txn: o.Txn, From: o.From, Offset: o.FromOffset, Amount: o.Amount}
	if o.Key != "" {
		e.Key = history.HashKey([]byte(o.Key))
	}
	h.add(e)
	for i := range o.Attempts {
		e := history.Event{Kind: history.SendAttempt, Op: op, Careful: o.Careful, Query: o.Batch, Offset: o.Number}
		if i == o.Attempts-1 {
			e.Renumbered, e.Disputed, e.LeaderEpoch = o.Renumbered, o.Disputed, o.DisputedIn
			if o.Renumbered || o.Disputed || o.Moved {
				e.Offset = 1 << 32
			}
		}
		h.add(e)
	}
	return op
}

// Done writes the completion of a send.
func (h *H) Done(op int64, out history.Outcome, offset int64) {
	h.add(history.Event{Kind: history.SendDone, Op: op, Outcome: out, Offset: offset, LeaderEpoch: -1})
}

// AckBy acknowledges a send that went to the leader of the given epoch.
func (h *H) AckBy(op, offset int64, epoch int32) {
	h.add(history.Event{Kind: history.SendDone, Op: op, Outcome: history.OK, Offset: offset, LeaderEpoch: epoch})
}

// Ack acknowledges a send.
func (h *H) Ack(op, offset int64) { h.Done(op, history.OK, offset) }

// Sent writes a send and its acknowledgement.
func (h *H) Sent(id history.RecordID, o How, offset int64) { h.Ack(h.Send(id, o), offset) }

// Deliver writes that a consumer received a record.
func (h *H) Deliver(session int32, offset int64, id history.RecordID, epoch int32) {
	h.add(history.Event{Kind: history.Delivered, Session: session, Offset: offset, Record: id, LeaderEpoch: epoch, Committed: h.Committed})
}

// Bad writes that a consumer received a corrupt record.
func (h *H) Bad(session int32, offset int64, why string) {
	h.add(history.Event{Kind: history.Delivered, Session: session, Offset: offset, Bad: why})
}

// Position sets a consumer's position.
func (h *H) Position(session int32, offset int64, why string) {
	h.Reset(session, offset, why, -1)
}

// Reset sets a consumer's position after a fetch with that leader epoch was out of range.
func (h *H) Reset(session int32, offset int64, why string, epoch int32) {
	h.add(history.Event{Kind: history.Positioned, Session: session, Offset: offset, Why: why, LeaderEpoch: epoch, Committed: h.Committed})
}

// ResetByFollower writes a reset after an out-of-range error of a follower.
func (h *H) ResetByFollower(session int32, offset int64, epoch int32) {
	h.add(history.Event{Kind: history.Positioned, Session: session, Offset: offset, Why: history.WhyReset, LeaderEpoch: epoch, Lagging: true})
}

// Query writes an offset query: -1 latest, -2 earliest.
func (h *H) Query(query int64, committed bool) int64 {
	op := h.NewOp()
	h.add(history.Event{Kind: history.ListInvoked, Op: op, Query: query, Committed: committed})
	return op
}

// Told writes the response to an offset query.
func (h *H) Told(op, offset int64, epoch int32) {
	h.add(history.Event{Kind: history.ListDone, Op: op, Outcome: history.OK, Offset: offset, LeaderEpoch: epoch})
}

// Latest writes a query for the latest offset and its response.
func (h *H) Latest(offset int64, epoch int32) { h.Told(h.Query(-1, false), offset, epoch) }

// Delete writes a DeleteRecords request for the records below an offset, and the response of the leader
// of the given epoch with its low watermark.
func (h *H) Delete(offset, low int64, epoch int32) { h.Deleted(h.RequestDelete(offset), low, epoch) }

// RequestDelete writes only the request of Delete.
func (h *H) RequestDelete(offset int64) int64 {
	op := h.NewOp()
	h.add(history.Event{Kind: history.DeleteInvoked, Op: op, Offset: offset})
	return op
}

// Deleted writes only the response of Delete.
func (h *H) Deleted(op, low int64, epoch int32) {
	h.add(history.Event{Kind: history.DeleteDone, Op: op, Outcome: history.OK, Offset: low, LeaderEpoch: epoch})
}

// Read writes a successful fetch from the given offset.
func (h *H) Read(offset, hw int64, epoch int32) {
	op := h.NewOp()
	h.add(history.Event{Kind: history.FetchInvoked, Op: op, Offset: offset})
	h.add(history.Event{Kind: history.FetchDone, Op: op, Outcome: history.OK, Offset: hw, LeaderEpoch: epoch})
}

// Fetch writes a successful fetch with the given high watermark in the response.
func (h *H) Fetch(hw int64, epoch int32) {
	h.add(history.Event{Kind: history.Fetched, Op: h.Len(), Outcome: history.OK, Query: hw, LeaderEpoch: epoch})
}

// Start starts the client that does the final reads.
func (h *H) Start(client int32) {
	h.dumper = client
	h.add(history.Event{Kind: history.ClientStarted, Client: client})
}

// Slot is one offset of a final read.
type Slot struct {
	ID    history.RecordID
	Epoch int32
}

// At returns a record of a final read with its leader epoch.
func At(id history.RecordID, epoch int32) Slot { return Slot{id, epoch} }

// Hole is an offset without a record.
var Hole Slot

// Dump writes the final read. Its end offset is the length of log.
func (h *H) Dump(log ...Slot) {
	for o, a := range log {
		if a.ID != 0 {
			h.add(history.Event{Kind: history.Dumped, Client: h.dumper, Offset: int64(o), Record: a.ID, LeaderEpoch: a.Epoch})
		}
	}
	h.add(history.Event{Kind: history.DumpEnd, Client: h.dumper, Offset: int64(len(log))})
}

// Seek writes a seek: to the end with offset -1, to the beginning with -2.
func (h *H) Seek(session int32, offset int64) {
	h.add(history.Event{Kind: history.Sought, Op: h.NewOp(), Session: session, Offset: max(offset, 0), Query: min(offset, 0), Committed: h.Committed})
}

// Pause writes that a consumer pauses its partition.
func (h *H) Pause(session int32) { h.add(history.Event{Kind: history.Paused, Session: session}) }

// Resume writes the end of a Pause.
func (h *H) Resume(session int32) { h.add(history.Event{Kind: history.Resumed, Session: session}) }
