package view

import (
	"slices"
	"strconv"
)

// Appended: a batch became visible at the end of a replica's log.
type Appended struct {
	TP
	Batch
	AsLeader bool
	Producer ProducerBatch
	Data     Raw // the complete batch, valid only while the fact is emitted
}

// Raw contains the bytes of a batch. Traces print only their number.
type Raw []byte

// String returns the number of bytes.
func (r Raw) String() string { return strconv.Itoa(len(r)) + " bytes" }

// ProducerBatch contains the producer fields of a batch; ID is -1 without a producer.
// TimestampMs is the largest timestamp of the batch.
type ProducerBatch struct {
	ID            int64
	Epoch         int16
	First, Last   int32
	Transactional bool
	TimestampMs   int64
}

// AppendDuplicate: a leader confirmed a produced batch that its producer state contains
// already, without appending it.
type AppendDuplicate struct {
	TP
	Producer   ProducerBatch
	Base, Last int64
}

// LogOpening: recovery of a replica's log began.
type LogOpening struct{ TP }

// LogOpened: recovery of a replica's log ended. Clean means that the previous incarnation ended
// with a clean shutdown. Batches are the last batches of the log that recovery has read,
// without a gap. These are all batches, unless some segments could be trusted without reading
// them.
type LogOpened struct {
	TP
	Volume         int32
	Start, End, HW int64
	Clean          bool
	Epochs         []EpochStart
	Batches        []Batch
}

// LogSynced: a sync of a replica's log succeeded. From now on everything below End survives a
// power failure.
type LogSynced struct {
	TP
	End int64
}

// ReplicaMoved: the log of a replica was replaced by an equal and durable copy on another
// volume. The log on volume From is being removed.
type ReplicaMoved struct {
	TP
	From, To int32
	End      int64
}

// CopyContinues: the copy of a log on another volume gets more records. It has those below End, and its last batch is from LastEpoch.
type CopyContinues struct {
	TP
	End       int64
	LastEpoch int32
}

// ReplicaDirs: a broker with several log directories sent a heartbeat, and has its replicas in these directories.
type ReplicaDirs struct {
	Requests int  // AssignReplicasToDirs requests that this process has sent
	Waiting  bool // the last of them has no response yet
	Replicas []ReplicaDir
}

// ReplicaDir is the log directory of a replica.
type ReplicaDir struct {
	TP
	Dir     [16]byte // zero if it was in a directory that is gone
	Next    [16]byte // the online directory to which it moves; zero if there is none
	Offline bool     // Dir has failed or is gone
	Corrupt bool     // the broker has found damage in the log
}

// Truncated: a replica removed every record at or above To. Full means that it removed
// everything and the log starts again at To. Epochs is the leader epoch cache after that.
type Truncated struct {
	TP
	To, End     int64
	Leader      bool // the replica was the leader at that moment
	Full        bool
	LeaderEpoch int32
	LogStart    int64
	Epochs      []EpochStart
}

// LogStartMoved: the log start offset of a replica increased, because of retention,
// DeleteRecords or the log start offset of its leader.
type LogStartMoved struct {
	TP
	LeaderEpoch int32
	From, To    int64
}

// BecameLeader: a replica started to lead a new leader epoch.
type BecameLeader struct {
	TP
	LeaderEpoch, PartitionEpoch int32
	Start, HW                   int64 // Start is the log end at that moment
	ISR                         []int32
	Last                        Batch // the last batch of its log; Base is -1 if the log is empty
	LogStart                    int64
	Epochs                      []EpochStart
}

// BecameFollower: a replica started to follow in a new leader epoch.
type BecameFollower struct {
	TP
	LeaderEpoch, PartitionEpoch int32
	Leader                      int32
	End, HW                     int64
}

// HWMoved: a replica's high watermark changed. The ISR fields are set on leaders.
type HWMoved struct {
	TP
	LeaderEpoch int32
	From, To    int64
	End         int64
	Leader      bool
	MaximalISR  []int32
	MinISR      int32 // effective
}

// FollowerFetched: a leader updated its state of a follower because of a fetch.
type FollowerFetched struct {
	TP
	LeaderEpoch int32
	Follower    int32
	BrokerEpoch int64
	Offset      int64
	AskedEpoch  int32 // the leader epoch in the request, -1 without one
	MinISR      int32 // the effective value on the leader
}

// FollowerIdled: a follower has repeated its fetch at the log end until this time. In a large fetch session
// these fetches have no facts of their own.
type FollowerIdled struct {
	TP
	Follower int32
	Until    int64 // a clock.Instant
}

// ISRProposed: a leader sent an ISR change to the controller (AlterPartition).
type ISRProposed struct {
	TP
	LeaderEpoch, PartitionEpoch int32
	HW, EpochStart              int64
	ISR                         []ISRMember
	Added                       []AddedReplica
}

// ISRCheckSkipped: a leader left out one periodic check for slow followers, or postponed an expansion of the ISR.
type ISRCheckSkipped struct{ TP }

// ISRRefused: the controller rejected an ISR change of a leader with Code. The leader assumes
// that a newer partition state exists, and waits for it.
type ISRRefused struct {
	TP
	LeaderEpoch, PartitionEpoch int32 // epochs on which the change was based
	Code                        int16
}

// ISRUsed: a leader uses another ISR, which the controller has confirmed or which is in the metadata
// of the leader. PartitionEpoch is that of the change.
type ISRUsed struct {
	TP
	LeaderEpoch, PartitionEpoch int32
	ISR                         []int32
	MinISR                      int32 // the effective value on the leader
}

// ISRChangeFailed: the AlterPartition request with the pending ISR change of a leader had an error.
type ISRChangeFailed struct {
	TP
	Code int16 // 0: there was no response
}

// ISRChangeRetried: a leader sent its pending ISR change again.
type ISRChangeRetried struct{ TP }

// ISRMember is a broker in a proposed ISR, with the broker epoch that the leader has for it.
type ISRMember struct {
	Broker int32
	Epoch  int64
}

// AddedReplica is a follower that a proposed ISR adds, with its fetch offset.
type AddedReplica struct {
	Broker int32
	End    int64
}

// ProduceAcked: a broker confirmed a produced batch.
type ProduceAcked struct {
	TP
	LeaderEpoch int32
	Batch       Batch
	Acks        int16
	HW          int64
	MaximalISR  []int32
	MinISR      int32 // effective
	StillThere  bool  // the batch is still at its offset
	Duplicate   bool  // the batch was in the log already: the checksum may be that of the retry
}

// FetchServed: a broker responded to a fetch from offset Asked with the records in [From, End):
// Bytes bytes from position Pos of their segment file. Bound is the highest offset that the
// response may reach.
type FetchServed struct {
	TP
	LeaderEpoch    int32
	Asked          int64
	From, End      int64
	Pos            int64
	Bytes          int
	Bound, HW, LEO int64
	Follower       int32 // -1 for a consumer
	Committed      bool  // isolation level read_committed
	Aborted        []AbortedTxn
}

// AbortedTxn is an aborted transaction in a response to a read_committed consumer.
type AbortedTxn struct{ Producer, First int64 }

// Lists reports whether the response contains an aborted transaction.
func (f *FetchServed) Lists(producer, first int64) bool {
	return slices.Contains(f.Aborted, AbortedTxn{producer, first})
}

// FetchApplied: a follower processed a fetch response. The fields Asked... are its state when
// it sent the request, and Now... when it processed the response.
type FetchApplied struct {
	TP
	AskedEpoch, NowEpoch   int32
	AskedOffset, NowOffset int64
}

// VolumeOffline: a broker marked a volume as failed. It stays offline until restart.
type VolumeOffline struct {
	Volume int32
	Reason string
	Err    error // whose text is Reason
}

func (Appended) FactName() string         { return "append" }
func (AppendDuplicate) FactName() string  { return "duplicate" }
func (LogSynced) FactName() string        { return "synced" }
func (LogOpening) FactName() string       { return "opening" }
func (LogOpened) FactName() string        { return "opened" }
func (CopyContinues) FactName() string    { return "copy" }
func (ReplicaMoved) FactName() string     { return "moved" }
func (ReplicaDirs) FactName() string      { return "dirs" }
func (Truncated) FactName() string        { return "truncate" }
func (LogStartMoved) FactName() string    { return "log-start" }
func (BecameLeader) FactName() string     { return "lead" }
func (BecameFollower) FactName() string   { return "follow" }
func (HWMoved) FactName() string          { return "hw" }
func (FollowerIdled) FactName() string    { return "idled" }
func (FollowerFetched) FactName() string  { return "fetched" }
func (ISRProposed) FactName() string      { return "propose" }
func (ISRRefused) FactName() string       { return "refused" }
func (ISRCheckSkipped) FactName() string  { return "isr-check-skipped" }
func (ISRChangeFailed) FactName() string  { return "isr-change-failed" }
func (ISRChangeRetried) FactName() string { return "isr-change-retried" }
func (ISRUsed) FactName() string          { return "isr-used" }
func (ProduceAcked) FactName() string     { return "ack" }
func (FetchServed) FactName() string      { return "serve" }
func (FetchApplied) FactName() string     { return "apply-fetch" }
func (VolumeOffline) FactName() string    { return "offline" }
