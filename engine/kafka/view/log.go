package view

// ProducerStates: the producer state of a replica's log. It is emitted when the log was
// recovered, when the replica becomes leader, and periodically as the log grows, always when no
// append is in progress. End is the log end offset.
type ProducerStates struct {
	TP
	End       int64
	Producers []Producer // by id
}

// Producer is the state of one producer id: its epoch and its last batches, oldest first.
type Producer struct {
	ID               int64
	Epoch            int16
	CoordinatorEpoch int32 // of the last transaction marker, -1 without one
	TxnFirst         int64 // offset at which its open transaction begins, -1 without one
	TimestampMs      int64 // of its last batch or marker
	Batches          []ProducerSpan
}

// ProducerSpan is one stored batch: its sequence numbers (-1 without any), its offsets, and its
// largest timestamp in milliseconds.
type ProducerSpan struct {
	FirstSeq, LastSeq int32
	Base, Last        int64
	TimestampMs       int64
}

// ProducersExpired: a replica's log has removed producers that had appended nothing for AfterMs
// at time NowMs of the node's clock (producer.id.expiration.ms).
type ProducersExpired struct {
	TP
	IDs            []int64
	NowMs, AfterMs int64
	Appending      bool // its producer state includes batches that no fact has reported yet
}

// AppendRefused: a leader rejected a produced batch because of its sequence number or producer
// epoch, given its producer state, while no other append was in progress.
type AppendRefused struct {
	TP
	Producer ProducerBatch
}

// OffsetFound: a leader responded to an offset query by timestamp (ListOffsets). The query
// searches the records in [Start, Limit) for the first one at or above QueryMs. With QueryMs -3
// it searches for the first one with the largest timestamp. Offset, TimestampMs and LeaderEpoch
// are those of the record, or -1 without one. Start is the log start offset when the search
// started, StartNow when it ended. Isolation is that of a consumer, read_uncommitted or read_committed; "" for a replica.
type OffsetFound struct {
	TP
	QueryMs         int64
	Isolation       string
	Start, StartNow int64
	Limit           int64
	Offset          int64
	TimestampMs     int64
	LeaderEpoch     int32
}

func (ProducerStates) FactName() string   { return "producers" }
func (ProducersExpired) FactName() string { return "producers-expired" }
func (AppendRefused) FactName() string    { return "refused" }
func (OffsetFound) FactName() string      { return "offset-found" }

// LogCleaned: the log cleaner has compacted the log of a replica below To.
type LogCleaned struct {
	TP
	To int64
}

// ProducerIDAssigned: a broker has taken the next id of its block for a new producer.
type ProducerIDAssigned struct{ ID int64 }

func (ProducerIDAssigned) FactName() string { return "producer-id" }
func (LogCleaned) FactName() string         { return "cleaned" }
