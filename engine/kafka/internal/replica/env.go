package replica

import (
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// Settings are the configs that a partition needs. They are read again for each use,
// because they change at run time.
type Settings struct {
	MinISR          int32 // min.insync.replicas of the topic
	UncleanElection bool
	MaxMessageBytes int32
	LagTimeMax      clock.Duration // replica.lag.time.max.ms
	Undeletable     bool           // cleanup.policy is compact alone: no DeleteRecords
	// StoresDeletions delays the result of DeleteRecords until the records cannot
	// reappear, even if all replicas crash. Kafka does not have this setting.
	StoresDeletions bool
}

// Env gives a partition access to its broker.
type Env interface {
	Host() engine.Host
	Settings(tp view.TP) Settings
	// Eligible returns the broker's epoch in the metadata image (-1 if the broker is not
	// there), and whether its replica may be in the ISR: the broker is registered,
	// unfenced and not in controlled shutdown.
	Eligible(tp view.TP, broker int32) (epoch int64, ok bool)
	// Rack is the rack of a broker; "" if it has none, or is fenced.
	Rack(broker int32) string
	// Throttled reports whether a follower that is not in sync must wait before it
	// fetches a partition again, because the rate for throttled replicas is exceeded.
	Throttled(tp view.TP) bool
	// Replicated counts bytes that a follower has received.
	Replicated(tp view.TP, bytes int)
	// BrokerEpoch is the epoch of this broker's registration.
	BrokerEpoch() int64
	// AlterPartition sends one ISR change to the active controller. done gets the result
	// exactly once, in a later event.
	AlterPartition(r AlterRequest, done func(AlterResult))
	// LowerCheckpoint is called after a truncation. After a crash, the checkpoints must
	// not contain a high watermark above hw, or a recovery point above the log's. It
	// returns false if the files need no change. Otherwise it calls done in a later
	// event, even if the volume fails.
	LowerCheckpoint(tp view.TP, hw int64, done func()) bool
	// StoreStart writes the log start offset to the disk, for the next restart. Then it
	// calls done, possibly before it returns, even if the volume fails.
	StoreStart(tp view.TP, done func())
	// Damaged reports that the log is corrupt at or after an offset. It may call
	// Refetch.
	Damaged(tp view.TP, offset int64, err error)
	// StoredStart is the log start offset that the log would have after a restart.
	StoredStart(tp view.TP) int64
}

// AlterRequest proposes the ISR of one partition (KIP-497). The leader recovery
// state of a proposal is always "recovered" (KIP-704).
type AlterRequest struct {
	TP                          view.TP
	LeaderEpoch, PartitionEpoch int32
	ISR                         []view.ISRMember
}

// AlterResult is the result of an AlterRequest. Err is set if there was no response.
// Code is the error code of the response or, if that is 0, of the partition.
type AlterResult struct {
	Err                         error
	Code                        int16
	Leader                      int32
	LeaderEpoch, PartitionEpoch int32
	ISR                         []int32
}

// Registration is the state of a partition in the committed metadata image. The
// partition keeps no reference to its slices.
type Registration struct {
	Leader                      int32 // -1 none
	LeaderEpoch, PartitionEpoch int32
	Replicas, ISR, ELR          []int32
}
