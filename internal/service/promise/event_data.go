package promise

import (
	"fmt"
	"time"

	"trial/checks/history"
	"trial/internal/wire"
	"trial/internal/wiretap"
)

// EventKind says what happened in an event, whatever its wording. JSON has its values, so they must not change.
type EventKind string

// The kinds of events. Each comment names the values that the kind usually has beside Machine.
const (
	EvProduced   EventKind = "produced"     // a send: Topic, Partition, Offset, Peer, Outcome, Error, Acks, Transaction
	EvStored     EventKind = "stored"       // a leader appended Peer's record long after its send: Topic, Partition, Offset
	EvRequest    EventKind = "request"      // of the workload, accepted by a service: Offset (its number), Peer, Status
	EvConsumed   EventKind = "consumed"     // a fetch or a poll: Topic, Partition, Offset, Group, Again, Transaction, Outcome (discarded)
	EvProcessed  EventKind = "processed"    // a side effect that is no record: Again, or Count if its time is not known
	EvCommitted  EventKind = "committed"    // an offset commit: Offset, Outcome, Error, Transaction
	EvPositioned EventKind = "positioned"   // a consumer started or continued at Offset
	EvReadUpTo   EventKind = "read-up-to"   // it had read up to Offset
	EvLookup     EventKind = "offset-fetch" // the coordinator returned Offset, which is -1 if it had none
	EvTxnEnd     EventKind = "transaction"  // a Kafka transaction ended: Transaction, and the output's Topic, Partition and Offset
	EvRetries    EventKind = "repeats"      // Count further events of the kind Of
	EvOperation  EventKind = "operation"    // a client's read, write or cas returned: API, Args (the key and its values), Outcome
	EvCall       EventKind = "call"         // a failed call of the endpoint: Status, Outcome, Executed

	EvStatement  EventKind = "statement"   // Peer, Statement, Args, Rows, Writes, Outcome, Error, Count (of changed rows)
	EvDBCommit   EventKind = "db-commit"   // Peer committed Machine's transaction, unless Outcome is no-response
	EvDBRollback EventKind = "db-rollback" // Peer rolled it back; with Statement, to a savepoint
	EvDBOpen     EventKind = "db-open"     // Machine never asked Peer to commit it
	EvFileWrite  EventKind = "file-write"  // to a volume: Args are the files
	EvVanished   EventKind = "vanished"    // the side effect was last seen

	EvFault     EventKind = "fault"      // Fault, in the syntax of --faults
	EvInjected  EventKind = "injected"   // a fault made Peer answer Machine's API request with Error
	EvWorkload  EventKind = "workload"   // the workload changed: Fault
	EvVaried    EventKind = "varied"     // the workload sent a varied record: Topic, Partition, Offset
	EvClockJump EventKind = "clock-jump" // Fault
	EvPlatform  EventKind = "platform"   // a probe or a rollout changed an instance
	EvExited    EventKind = "exited"     // a process exited without a fault: Error
	EvThreadEnd EventKind = "thread-end" // a thread exited, and its process kept running
	EvOutput    EventKind = "output"     // a process printed Line, Count times
	EvError     EventKind = "error"      // brokers answered API with Error, Count times

	EvAssigned  EventKind = "assigned"       // Group gave a partition to Machine
	EvRevoked   EventKind = "revoked"        // Machine gave it up
	EvRemoved   EventKind = "member-removed" // Group, Outcome (expired, late or left)
	EvRebalance EventKind = "rebalance"      // Group began one
	EvJoined    EventKind = "joined"         // Machine joined a new generation
	EvFenced    EventKind = "took-id"        // Machine took an id from another instance

	EvElected     EventKind = "leader-elected"    // Topic, Partition, Offset (the new leader's log end)
	EvTruncated   EventKind = "truncated"         // Machine's log, to Offset
	EvAllowedLoss EventKind = "allowed-loss"      // Kafka allows the loss: Outcome is the case
	EvDeleted     EventKind = "deleted"           // the records below Offset
	EvCompacted   EventKind = "compacted"         // likewise
	EvCreated     EventKind = "partition-created" // Topic, Partition
	EvExpired     EventKind = "expired"           // Group's offset, or without Group a transactional id

	EvShareAck   EventKind = "share-ack"   // Outcome (accept, reject, release or renew), Error
	EvShareEnd   EventKind = "share-end"   // a delivery failed: Outcome (released, expired, closed or archived)
	EvShareState EventKind = "share-state" // a leader loaded Group's state: Offset (its start)
	EvDeadLetter EventKind = "dead-letter" // a broker began to write one

	EvNotConsumed    EventKind = "not-consumed"    // no consumer, or not Machine, received the record
	EvNotCommitted   EventKind = "not-committed"   // no commit passed Offset
	EvConsumedOnce   EventKind = "consumed-once"   // there was no redelivery
	EvNotRetried     EventKind = "not-retried"     // a failed send was never repeated
	EvNotInLog       EventKind = "not-in-log"      // a fetch passed Offset without returning it
	EvBlocked        EventKind = "blocked"         // by a transaction that is open at Offset, or by a share lock
	EvReusedSequence EventKind = "reused-sequence" // of a batch
)

// The outcomes of requests, and the states of Kafka transactions.
const (
	succeeded, rejected, noResponse                   = "ok", "rejected", "no-response"
	txnOpen, txnCommitted, txnAborted, txnUnconfirmed = "open", "committed", "aborted", "unconfirmed"
)

// discarded is the outcome of a fetch whose record the client never passed to the application.
const discarded = "discarded"

// Data has the kind and the values of an event, so that tools need not parse its text. Values that do not apply are zero.
type Data struct {
	Kind      EventKind `json:"kind"`
	Of        EventKind `json:"of,omitempty"`
	Machine   string    `json:"machine,omitempty"` // that acted
	Peer      string    `json:"peer,omitempty"`    // the broker, database or server that it talked to
	Group     string    `json:"group,omitempty"`
	Topic     string    `json:"topic,omitempty"`
	Partition *int      `json:"partition,omitempty"`
	Offset    *int64    `json:"offset,omitempty"` // -1 if the producer never learned it
	Again     bool      `json:"again,omitempty"`  // it is a redelivery, or the second side effect
	Count     int       `json:"count,omitempty"`

	Outcome     string `json:"outcome,omitempty"`     // of a request: ok, rejected or no-response
	Transaction string `json:"transaction,omitempty"` // how its Kafka transaction ended: open, committed, aborted or unconfirmed
	Acks        string `json:"acks,omitempty"`        // 0 or 1; omitted for all
	API         string `json:"api,omitempty"`
	Error       string `json:"error,omitempty"`
	Status      int    `json:"status,omitempty"`   // of HTTP
	Executed    bool   `json:"executed,omitempty"` // the call took effect, or the statement's change was committed

	Fault     string   `json:"fault,omitempty"`
	Statement string   `json:"statement,omitempty"`
	Args      []string `json:"args,omitempty"`
	Rows      []string `json:"rows,omitempty"` // the values that a statement returned
	Writes    bool     `json:"writes,omitempty"`
	Line      string   `json:"line,omitempty"`
}

func (k EventKind) by(machine string) Data { return Data{Kind: k, Machine: machine} }

func (d Data) to(peer string) Data      { d.Peer = peer; return d }
func (d Data) group(group string) Data  { d.Group = group; return d }
func (d Data) offset(offset int64) Data { d.Offset = &offset; return d }
func (d Data) count(n int) Data         { d.Count = n; return d }
func (d Data) outcome(text string) Data { d.Outcome = text; return d }
func (d Data) failing(err string) Data  { d.Error = err; return d }
func (d Data) again(is bool) Data       { d.Again = is; return d }
func (d Data) record(r Record) Data     { return d.in(r.Topic, r.Partition).offset(r.Offset) }

func (d Data) in(topic string, partition int) Data {
	d.Topic, d.Partition = topic, &partition
	return d
}

// within adds the state of a transaction, which may be nil.
func (d Data) within(x *wiretap.Txn) Data {
	switch {
	case x == nil:
	case x.State == wiretap.TxnCommitted:
		d.Transaction = txnCommitted
	case x.State == wiretap.TxnAborted:
		d.Transaction = txnAborted
	case x.State == wiretap.TxnOpen:
		d.Transaction = txnOpen
	default:
		d.Transaction = txnUnconfirmed
	}
	return d
}

// of returns the data of a consumer's event.
func (k EventKind) of(e *ClientEvent) Data {
	d := k.by(e.Machine).in(e.in.Topic, e.in.Number).group(e.Group)
	if k == EvAssigned || k == EvRevoked {
		return d
	}
	if k == EvCommitted {
		switch d = d.within(e.Txn); {
		case e.Err != 0:
			d = d.outcome(rejected).failing(wire.ErrorName(e.Err))
		case e.Done > 0:
			d.Outcome = succeeded
		default:
			d.Outcome = noResponse
		}
	}
	return d.offset(e.Offset)
}

// data returns that of a broker's event.
func (e brokerEvent) data(k EventKind) Data {
	return k.by(e.node).in(e.topic, e.partition).offset(e.offset)
}

// data returns that of a record's send.
func (r Record) data() Data {
	m := r.sent
	if r.IsRequest() {
		return Data{Kind: EvRequest, Machine: m.producer, Peer: m.broker, Status: m.status}.offset(r.Offset)
	}
	d := EvProduced.by(m.producer).to(m.broker).record(r).within(m.txn).failing(m.err).outcome(noResponse)
	if m.acks >= 0 {
		d.Acks = fmt.Sprint(m.acks)
	}
	if m.outcome == history.Fail {
		d.Outcome = rejected
	} else if m.outcome == history.OK {
		d.Outcome = succeeded
	}
	return d
}

// repeats returns the data of an event that stands for n others.
func repeats(n int, of EventKind) Data { return Data{Kind: EvRetries, Of: of, Count: n} }

// data returns that of an event that shows the fault, or its effect on a machine. The machine may be "".
func (e Fault) data(k EventKind, machine string) Data {
	shown := e
	shown.Ended = 0
	text, _ := shown.Shown()
	return Data{Kind: k, Machine: machine, Fault: text}
}

// FaultEvent returns the event that shows a fault.
func FaultEvent(f Fault) Event {
	return Event{At: time.Duration(f.At), Data: f.data(EvFault, ""), Text: faultLabel + f.Sentence()}
}

// faultLabel makes faults stand out among the events.
const faultLabel = "FAULT: "
