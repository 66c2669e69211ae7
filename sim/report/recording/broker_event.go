package recording

import (
	"fmt"
	"time"

	"trial/checks/wiretap"
	"trial/engine"
	"trial/engine/kafka/view"
)

// BrokerEvent is something that a broker did to a partition or a group.
type BrokerEvent struct {
	Kind BrokerKind
	At   time.Duration
	Node string // of ISRChanged, the leader
	In   wiretap.Partition
	// Offset is the end of the log after the event. Of Deleted and Compacted it is where the removed records end, of Copied the
	// first offset of the batch, and of ISRChanged the offset in the metadata log.
	// End is the end before a truncation, or after a copied batch.
	Offset, End int64
	Epoch       int32 // the leader epoch
	InSync      int   // the size of the ISR
	Group       string
	Member      string // or the transactional id that expired
	Why         string // a member was removed: expired, late or left
}

// BrokerKind says what a broker did. JSON has its values, so they must not change.
type BrokerKind string

// The kinds.
const (
	Elected    BrokerKind = "leader-elected"
	Copied     BrokerKind = "copied" // a follower appended a batch
	Truncated  BrokerKind = "truncated"
	Recovered  BrokerKind = "recovered" // a broker opened its log after a start
	Deleted    BrokerKind = "deleted"
	Compacted  BrokerKind = "compacted" // like Deleted, but the last record with each key has stayed
	ISRChanged BrokerKind = "isr-shrank"
	Rebalance  BrokerKind = "rebalance"
	Removed    BrokerKind = "member-removed"
	Expired    BrokerKind = "expired" // a group's offset, or a transactional id
)

// BrokerEventOf returns the event for a fact about a log or a member. Its kind is "" for other facts.
func BrokerEventOf(at time.Duration, node string, fact engine.Fact) BrokerEvent {
	e := BrokerEvent{At: at, Node: node}
	switch f := fact.(type) {
	case view.Appended:
		if !f.AsLeader {
			e.Kind, e.In, e.Offset, e.End, e.Epoch = Copied, PartitionOf(f.TP), f.Base, f.Last+1, f.LeaderEpoch
		}
	case view.BecameLeader:
		e.Kind, e.In, e.Offset, e.Epoch = Elected, PartitionOf(f.TP), f.Start, f.LeaderEpoch
	case view.Truncated:
		e.Kind, e.In, e.Offset, e.End = Truncated, PartitionOf(f.TP), f.To, f.End
	case view.LogOpened:
		e.Kind, e.In, e.Offset = Recovered, PartitionOf(f.TP), f.End
	case view.LogStartMoved:
		e.Kind, e.In, e.Offset = Deleted, PartitionOf(f.TP), f.To
	case view.LogCleaned:
		e.Kind, e.In, e.Offset = Compacted, PartitionOf(f.TP), f.To
	case view.PartitionRegistered:
		e.Kind, e.In, e.Offset, e.Node, e.InSync = ISRChanged, PartitionOf(f.TP), f.Offset, fmt.Sprint("n", f.Leader), len(f.ISR)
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

// PartitionOf returns a partition as clients name it.
func PartitionOf(tp view.TP) wiretap.Partition {
	return wiretap.Partition{Topic: tp.Topic, Number: int(tp.Partition)}
}
