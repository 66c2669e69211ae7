package ledger

import (
	"reflect"
	"time"

	"trial/checks"
	"trial/checks/wiretap"
	"trial/sim/report/recording"
)

// Event is something that happened in a run.
type Event struct {
	At time.Duration
	ID EventID
	Data

	// These are what sentences need beside Data. Each is zero if it does not apply.
	Record   Record        // that the event is about
	Until    time.Duration // when its response arrived, or when a series ended
	Lasted   time.Duration // a timeout, a lock or an age
	Shared   bool          // Group is a share group
	Polled   bool          // At is when Poll returned the record, and not when the client fetched it
	Txn      *wiretap.Txn
	SQL      *wiretap.Statement
	Injected *Fault
	Step     string // of a compound fault
	Allowed  *checks.Loss
	Series   []Event // that it sums up
}

// EventID is the place of an event in one of the logs of a run. Many events can have the same virtual time, and only their log has
// their order then. It is zero for an event whose time and values identify it.
type EventID struct {
	Log   Log
	Index int
}

// Log is a sequence of events.
type Log uint8

// The logs.
const (
	DeliveryLog Log = iota + 1
	StatementLog
	OutputLog
	EffectLog
)

// Is reports whether two values are the same event. A fault is one event for all its targets.
func (e Event) Is(other Event) bool {
	if e.At != other.At || e.Kind != other.Kind || e.ID != other.ID {
		return false
	} else if e.Injected != nil {
		return other.Injected != nil && e.Injected.Is(*other.Injected) && e.Step == other.Step
	}
	return e.ID.Log != 0 || reflect.DeepEqual(e.Data, other.Data)
}

// Kind says what happened in an event, whatever its wording. JSON has its values, so they must not change.
type Kind string

// The kinds of events. Each comment names the values that the kind usually has beside Machine.
const (
	Produced   Kind = "produced"     // a send: Topic, Partition, Offset, Peer, Outcome, Error, Acks, Transaction
	Appended   Kind = "stored"       // a leader appended Peer's record long after its send: Topic, Partition, Offset
	Requested  Kind = "request"      // of the workload, accepted by a service: Offset (its number), Peer, Status
	Consumed   Kind = "consumed"     // a fetch or a poll: Topic, Partition, Offset, Group, Again, Transaction, Outcome (discarded)
	Processed  Kind = "processed"    // a side effect that is no record: Again, or Count if its time is not known
	Committed  Kind = "committed"    // an offset commit: Offset, Outcome, Error, Transaction
	Positioned Kind = "positioned"   // a consumer started or continued at Offset
	ReadUpTo   Kind = "read-up-to"   // it had read up to Offset
	Lookup     Kind = "offset-fetch" // the coordinator returned Offset, which is -1 if it had none
	TxnEnd     Kind = "transaction"  // a Kafka transaction ended: Transaction, and the output's Topic, Partition and Offset
	Repeats    Kind = "repeats"      // Count further events of the kind Of
	Operation  Kind = "operation"    // a client's read, write or cas returned: API, Args (the key and its values), Outcome
	Called     Kind = "call"         // a failed call of the endpoint: Status, Outcome, Executed

	Statement  Kind = "statement"   // Peer, Statement, Args, Rows, Writes, Outcome, Error, Count (of changed rows)
	DBCommit   Kind = "db-commit"   // Peer committed Machine's transaction, unless Outcome is no-response
	DBRollback Kind = "db-rollback" // Peer rolled it back; with Statement, to a savepoint
	DBOpen     Kind = "db-open"     // Machine never asked Peer to commit it
	FileWrite  Kind = "file-write"  // to a volume: Args are the files
	Vanished   Kind = "vanished"    // the side effect was last seen

	FaultInjected Kind = "fault"      // Fault, in the syntax of --faults
	ErrorInjected Kind = "injected"   // a fault made Peer answer Machine's API request with Error
	Workload      Kind = "workload"   // the workload changed: Fault
	Varied        Kind = "varied"     // the workload sent a varied record: Topic, Partition, Offset
	ClockJump     Kind = "clock-jump" // Fault
	Platform      Kind = "platform"   // a probe or a rollout changed an instance
	Exited        Kind = "exited"     // a process exited without a fault: Error
	ThreadEnd     Kind = "thread-end" // a thread exited, and its process kept running
	Output        Kind = "output"     // a process printed Line, Count times
	BrokerError   Kind = "error"      // brokers answered API with Error, Count times

	Assigned  Kind = "assigned"                // Group gave a partition to Machine
	Revoked   Kind = "revoked"                 // Machine gave it up
	Removed        = Kind(recording.Removed)   // Group, Outcome (expired, late or left)
	Rebalance      = Kind(recording.Rebalance) // Group began one
	Joined    Kind = "joined"                  // Machine joined a new generation
	TookID    Kind = "took-id"                 // Machine took an id from another instance

	Elected          = Kind(recording.Elected)    // Topic, Partition, Offset (the new leader's log end)
	Truncated        = Kind(recording.Truncated)  // Machine's log, to Offset
	ISRChanged       = Kind(recording.ISRChanged) // to Machine alone
	AllowedLoss Kind = "allowed-loss"             // Kafka allows the loss: Outcome is the case
	Deleted          = Kind(recording.Deleted)    // the records below Offset
	Compacted        = Kind(recording.Compacted)  // likewise
	Created     Kind = "partition-created"        // Topic, Partition
	Expired          = Kind(recording.Expired)    // Group's offset, or without Group a transactional id

	ShareAck   Kind = "share-ack"   // Outcome (accept, reject, release or renew), Error
	ShareEnd   Kind = "share-end"   // a delivery failed: Outcome (released, expired, closed or archived)
	ShareState Kind = "share-state" // a leader loaded Group's state: Offset (its start)
	DeadLetter Kind = "dead-letter" // a broker began to write one

	NotConsumed    Kind = "not-consumed"    // no consumer, or not Machine, received the record
	NotCommitted   Kind = "not-committed"   // no commit passed Offset
	ConsumedOnce   Kind = "consumed-once"   // there was no redelivery
	NotRetried     Kind = "not-retried"     // a failed send was never repeated
	NotInLog       Kind = "not-in-log"      // a fetch passed Offset without returning it
	Blocked        Kind = "blocked"         // by a transaction that is open at Offset, or by a share lock
	ReusedSequence Kind = "reused-sequence" // of a batch
)

// Observed is the kind of something that has no time, such as a count or the result of a rerun. No timeline shows it.
const Observed Kind = "observed"

// The outcomes of requests, and the states of Kafka transactions.
const (
	Succeeded, Rejected, NoResponse                   = "ok", "rejected", "no-response"
	TxnOpen, TxnCommitted, TxnAborted, TxnUnconfirmed = "open", "committed", "aborted", "unconfirmed"
)

// Discarded is the outcome of a fetch whose record the client never passed to the application.
const Discarded = "discarded"

// Data has the kind and the values of an event, so that tools need not parse its text. Values that do not apply are zero.
type Data struct {
	Kind      Kind   `json:"kind"`
	Of        Kind   `json:"of,omitempty"`
	Machine   string `json:"machine,omitempty"` // that acted
	Peer      string `json:"peer,omitempty"`    // the broker, database or server that it talked to
	Group     string `json:"group,omitempty"`
	Topic     string `json:"topic,omitempty"`
	Partition *int   `json:"partition,omitempty"`
	Offset    *int64 `json:"offset,omitempty"` // -1 if the producer never learned it
	Again     bool   `json:"again,omitempty"`  // it is a redelivery, or the second side effect
	Count     int    `json:"count,omitempty"`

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
