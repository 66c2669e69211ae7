package view

// Txn is the state of a transactional id in its transaction coordinator.
type Txn struct {
	ID             string
	ProducerID     int64
	ProducerEpoch  int16
	PreviousID     int64 // the producer id before the last change
	NextID         int64 // the producer id after this transaction, -1 if it stays the same
	State          string
	Partitions     []TxnPartition // sorted
	TimeoutMs      int32
	StartMs        int64 // -1 before the first transaction
	UpdatedMs      int64
	ClientsVersion int16 // transaction.version of the transaction
}

// TxnPartition is a partition of a transaction.
type TxnPartition struct {
	Topic     string
	Partition int32
}

// TxnChanged: a change of a transactional id is committed, and its coordinator has applied it.
// Epoch is the leader epoch of the coordinator's partition of __transaction_state. Removed
// means that the id has expired; Txn is then its last state. Was may be a state that was never
// reported, if an earlier coordinator failed before it could emit the fact.
type TxnChanged struct {
	Epoch   int32
	Was     Txn // State is "" if the id is new
	Txn     Txn
	Removed bool
}

// TxnCoordinatorState: the complete state of a transaction coordinator, while none of its
// changes is in progress. It is emitted after the coordinator has been loaded, and then
// periodically. It is the state after applying the log of its __transaction_state partition
// below End.
type TxnCoordinatorState struct {
	Partition int32
	Epoch     int32
	End       int64
	Txns      []Txn // by id
}

// TxnTimedOut: a coordinator aborts a transaction that began at StartMs and is still open at
// time NowMs of its node's clock.
type TxnTimedOut struct {
	ID             string
	StartMs, NowMs int64
	TimeoutMs      int32
}

// TxnEndStarted: a coordinator has begun to write the decision of an open transaction, so its timeout no longer applies.
type TxnEndStarted struct{ ID string }

// TxnTimeoutDeferred: a coordinator does not abort a transaction after its timeout yet, because a change of it is being written.
type TxnTimeoutDeferred struct{ ID string }

// TxnEndConfirmed: a coordinator sends a producer the producer id and epoch for its next
// transaction, after InitProducerId or when a transaction is prepared. Epoch is the leader epoch of
// Partition, the partition of __transaction_state.
type TxnEndConfirmed struct {
	Partition     int32
	Epoch         int32
	ID            string
	ProducerID    int64
	ProducerEpoch int16
}

// TxnProtocolsMixed: a producer has added partitions with a request of transaction.version 2, and ends the transaction with an older
// one. Its producer epoch then stays (TransactionVersion.transactionVersionForEndTxn).
type TxnProtocolsMixed struct {
	ID      string
	StartMs int64 // of the transaction
}

// TxnMarkerLeftOut: a coordinator completes a transaction without a marker in a partition, which
// has no leader in the metadata of the coordinator. LeaderEpoch is the partition's there. The
// producer epoch is the marker's.
type TxnMarkerLeftOut struct {
	Epoch         int32 // of the coordinator, as in TxnChanged
	ID            string
	ProducerID    int64
	ProducerEpoch int16
	Topic         string
	Partition     int32
	LeaderEpoch   int32
}

func (TxnMarkerLeftOut) FactName() string { return "txn-marker-left-out" }

func (TxnEndConfirmed) FactName() string     { return "txn-told" }
func (TxnProtocolsMixed) FactName() string   { return "txn-protocols-mixed" }
func (TxnEndStarted) FactName() string       { return "txn-end-started" }
func (TxnTimeoutDeferred) FactName() string  { return "txn-timeout-deferred" }
func (TxnChanged) FactName() string          { return "txn" }
func (TxnCoordinatorState) FactName() string { return "txns" }
func (TxnTimedOut) FactName() string         { return "txn-timeout" }
