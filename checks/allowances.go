package checks

import (
	"fmt"
	"slices"

	"trial/checks/history"
	"trial/clock"
)

// Allowances is all that the checkers of histories know besides the history. It is plain data, so the runner of any
// broker can fill it: from its configs, its fault log and the metadata on the wire. The zero value describes a run
// with Kafka's defaults and without faults, in which nothing may be lost.
type Allowances struct {
	// These fields are those of Config.
	EpochMs, FirstOffset int64
	ClockSkew            clock.Duration
	StoredDeletions      bool
	Migrating            []int32
	OffsetsKept          map[int32]clock.Duration // by group
	Timeouts             Timeouts
	// Jumps advance the wall clocks but not the times in the history, so they add to the age of a record.
	Jumps Jumps
	// ShortSnapshots is true if a producer snapshot keeps only the last batch of each producer, as in Apache Kafka.
	// A restarted leader then cannot recognize the retry of an earlier batch (loss case H).
	ShortSnapshots bool
	// Described is true for a broker that may have another design than Kafka. No guarantee then relies on its leader epochs,
	// generations, producer epochs or latest offsets, or on offsets without gaps.
	Described bool

	Topics map[history.TopicID]KnownTopic
	// Default is the configuration of the topics that are missing in Topics. Without a name, their ids are printed.
	Default    Topic
	Partitions map[Part]KnownPartition

	Faults []FaultEvent // without their files
	// Recovered is the time from which all faults had ended and all partitions had to have leaders (V3); 0 if there is
	// no such time.
	Recovered clock.Instant
	// Stalled means that the cluster never recovered, and a rule of progress has failed for that. The final read then ends at
	// a high watermark that may be below the leader's uncommitted records.
	Stalled bool

	Ends   []EraEnd // ordered by leader epoch within a partition
	Damage []Damage
	Late   []LateRequest // in order
	// Unmarked are the records of transactions that lack their own marker: they have that of another decision, or none yet.
	Unmarked []Weakness
	// Weaknesses are the other places where weaknesses took effect. Restored records are in Ends, and deleted topics in Topics.
	Weaknesses []Weakness
}

// KnownTopic is a topic that existed during a run.
type KnownTopic struct {
	Topic
	Removed bool // it was deleted (case R)
}

// KnownPartition is what happened to a partition during a run.
type KnownPartition struct {
	Epochs []LeaderEpoch // in order
	// Missing means that the final metadata lacks the partition, so its leaders are unknown. A topic that was created
	// again may also have fewer partitions than its configuration.
	Missing bool
	// Stuck means that no replica has an intact copy of a corrupt batch (case F).
	Stuck bool
	// StateExpired means that a producer wrote to the partition after its state had expired (cases H and I).
	StateExpired bool
	// Moved means that a leader's log was moved to another log directory, or restored by a crash. It may then lack
	// the producer state of deleted batches, and accept a duplicate (loss case H).
	Moved bool
	// Surplus is the offset below which retention.bytes permits deletion, if the history cannot show that. Records that were
	// sent to a deleted topic may fill a new one with its name (case R).
	Surplus int64
}

// LeaderEpoch is one leader epoch of a partition.
type LeaderEpoch struct {
	Epoch  int32
	Leader int32 // -1: none
	NonISR bool  // the leader was elected from outside the ISR: from the ELR, or uncleanly
	// Rejoined is an upper bound for when this leader last rejoined the ISR after being fenced or reassigned away; 0 if
	// it never did. It may have missed a DeleteRecords request from before that time (loss case S).
	Rejoined clock.Instant
}

// Damage is a corruption of batches on the disk of a replica (case F).
type Damage struct {
	Partition string // its name
	Seq       int64  // number of history events before the fault
	Until     int64  // if not 0, the first history event that the damage no longer explains
	Offsets   Range  // of the corrupt batches, and of the gap that compaction has left before them
	// Misplaced are the offsets at which a corrupt batch now appears to be intact. Its checksum covers neither its
	// base offset nor its leader epoch.
	Misplaced Range
}

func (d *Damage) explains(partition string, seq int64) bool {
	return d.Partition == partition && d.Seq <= seq && (d.Until == 0 || seq < d.Until)
}

// Topic returns the topic with an id.
func (a *Allowances) Topic(id history.TopicID) KnownTopic {
	t, found := a.Topics[id]
	if !found {
		t.Topic = a.Default
	}
	if t.Name == "" {
		t.Name = fmt.Sprintf("%x", id[:4])
	}
	return t
}

// Name returns the name of a partition, as in "orders-0".
func (a *Allowances) Name(k Part) string {
	return fmt.Sprintf("%s-%d", a.Topic(k.Topic).Name, k.Partition)
}

// Faulty reports whether the run had any fault.
func (a *Allowances) Faulty() bool {
	return slices.ContainsFunc(a.Faults, func(e FaultEvent) bool { return e.Disturbs() })
}

// TopicEndedFrom is EndedFrom for the partitions of the topics with a name. A described engine need not show where its
// coordinators keep their state, so each allowed loss may include that.
func (a *Allowances) TopicEndedFrom(name string) int64 {
	hidden := a.Described && (name == GroupTopic || name == TxnTopic)
	return EndedFrom(a.Ends, func(k Part) bool { return hidden || a.Topic(k.Topic).Name == name })
}

// Damaged reports whether a fault had corrupted the batch at an offset of a partition before the history event seq.
func (a *Allowances) Damaged(partition string, offset, seq int64) bool {
	return slices.ContainsFunc(a.Damage, func(d Damage) bool { return d.explains(partition, seq) && d.Offsets.has(offset) })
}

// Misplaced reports whether a fault had moved a batch to an offset of a partition before the history event seq.
func (a *Allowances) Misplaced(partition string, offset, seq int64) bool {
	return slices.ContainsFunc(a.Damage, func(d Damage) bool { return d.explains(partition, seq) && d.Misplaced.has(offset) })
}
