package history

import "trial/clock"

// ShareKind is the type of a ShareEvent.
type ShareKind uint8

// The kinds of events, with the fields that they use besides times, nodes and Group.
const (
	// ShareAcquired: a response gave a range of offsets to Member. It has Deliveries, Lock, Records and Limit.
	ShareAcquired ShareKind = iota + 1
	// ShareAcked: Member acknowledged a range of offsets with Ack.
	ShareAcked
	// ShareFetchLost: a fetch of Member may have acquired records that no response shows. It has no partition.
	ShareFetchLost
	// ShareSessionEnded: Member closed its share session, or a connection ended on which it had used one. It has no partition.
	ShareSessionEnded
	// ShareAssigned: a heartbeat gave Member a partition. Each new assignment lists all its partitions again.
	ShareAssigned
	// ShareDescribed: DescribeShareGroupOffsets returned Start and Lag.
	ShareDescribed
	// ShareDeletionAsked: an administrator asked to delete the group. With a Topic, it has deleted the offsets of that topic.
	ShareDeletionAsked

	// The requests to share coordinators. Client is a broker, unless a client imitates one.

	// ShareStateInitialized creates or resets the state, with StateEpoch and Start.
	ShareStateInitialized
	// ShareStateRead is the read of a leader with LeaderEpoch. A successful one has StateEpoch, Start and States.
	ShareStateRead
	// ShareStateWritten is a write with StateEpoch, LeaderEpoch, Start and States.
	ShareStateWritten
	// ShareStateDeleted removes the state.
	ShareStateDeleted
)

// ShareAck is the type of an acknowledgement, with the numbers of the protocol.
type ShareAck int8

// The types. A consumer reports a gap for an acquired offset without a record.
const (
	AckGap ShareAck = iota
	AckAccept
	AckRelease
	AckReject
	AckRenew
)

// String returns the type as a verb, such as "accept".
func (a ShareAck) String() string {
	if a < AckGap || a > AckRenew {
		return "invalid"
	}
	return [...]string{"gap", "accept", "release", "reject", "renew"}[a]
}

// ShareEvent is a part of a request about a share group (KIP-932), with its result.
type ShareEvent struct {
	Kind ShareKind
	// Outcome is OK if the response confirmed the request, Fail if it proves that the request had no effect, and else Info.
	Outcome Outcome
	Code    int16 // the error of the response
	// At is the time of the request, and Done that of its response. Without a response Done is clock.Never. A lost
	// fetch is done when it can no longer acquire records.
	At, Done clock.Instant

	Client      int32  // the node that sent the request
	Broker      int32  // the node that received it; 0 in the frames of a client
	Incarnation uint64 // of the process that leads the partition: Broker, or Client for a share coordinator

	Group, Member string
	Topic         TopicID
	Partition     int32

	First, Last int64 // Last belongs to the range
	Deliveries  int16
	Ack         ShareAck
	Lock        clock.Duration
	// Records are the records of the range that the response contained. Markers and compacted records are missing.
	Records []ShareRecord
	// Corrupt means that Records ends early, at a batch that cannot be read.
	Corrupt bool
	// Limit is MaxRecords of a fetch in record-limit mode (KIP-1206), or 0. Before is the number of records that the response
	// acquired before this range.
	Limit, Before int32

	StateEpoch, LeaderEpoch int32
	Start, Lag              int64 // -1: not set
	States                  []ShareState
}

// ShareRecord is a record that a share consumer received.
type ShareRecord struct {
	Offset      int64
	LeaderEpoch int32
	Label       Label // ContentLabel
}

// ShareState is the stored state of a range of offsets. Last belongs to it.
type ShareState struct {
	First, Last int64
	Status      int8 // 0 available, 2 acknowledged, 3 archiving, 4 archived
	Deliveries  int16
}

// Final reports whether the records are not delivered again.
func (s ShareState) Final() bool { return s.Status >= 2 }
