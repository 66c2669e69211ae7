package view

// Broker is the state of one broker, without its replicas.
type Broker struct {
	ID             int32
	State          string   // NOT_RUNNING, STARTING, RECOVERY, RUNNING, PENDING_CONTROLLED_SHUTDOWN, SHUTTING_DOWN
	Epoch          int64    // of its registration, -1 before that
	Incarnation    [16]byte // of its registration
	Fenced         bool     // as in the last heartbeat response
	MetadataOffset int64    // end offset of the committed metadata that the broker has applied
	MetadataHash   uint64

	ControllerID    int32 // active controller that the broker uses, -1 unknown
	ControllerEpoch int32
	QuorumRole      string // unattached, follower, prospective, candidate, leader, resigned
}

// Replica is the state of one replica on a broker. Without an open log only TP, Volume and
// Phase are set.
type Replica struct {
	TP
	Volume int32
	Phase  string // opening, online, failed, deleting

	Leading                     bool
	Leader                      int32 // -1 without one
	LeaderEpoch, PartitionEpoch int32
	ISR, MaximalISR             []int32 // only for a leader
	LogStart, HW, LEO           int64
}
