package client

import (
	"fmt"

	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
)

// Special offsets of ListOffsets. The first two are also start offsets of an assignment.
const (
	OffsetLatest   int64 = -1
	OffsetEarliest int64 = -2
	// OffsetMaxTimestamp requests the record with the largest timestamp (KIP-734). Only an Admin
	// supports it.
	OffsetMaxTimestamp int64 = -3
)

type fetchState uint8

const (
	needsOffset fetchState = iota // a ListOffsets request finds the start offset
	validating                    // an OffsetForLeaderEpoch request checks whether the log still has the position (KIP-320)
	fetchable
	needsCommitted // the member of its group fetches the committed offset, unless the program seeks first
	stopped        // without a position and with auto.offset.reset=none
)

// assignment is a partition that a consumer reads, with its position.
type assignment struct {
	k         *Consumer
	topic     string
	partition int32
	id        TopicID // topic id the position belongs to
	state     fetchState
	query     int64  // OffsetLatest or OffsetEarliest, in state needsOffset
	why       string // reason for the next change of the position
	stoppedBy error  // in state stopped

	resetEpoch     int32 // leader epoch of the last fetch that was out of range, see ResetEpoch
	resetLagging   bool  // a follower responded to that fetch
	offset         int64
	offsetEpoch    int32           // leader epoch of the last record read, -1 unknown
	leaderEpoch    int32           // leader epoch for which the position was last valid, -1 none
	validatingIn   int32           // leader epoch of the metadata when state became validating
	gen            int64           // changes whenever the position is set by anything but reading
	offsetInFlight bool            // an offset request is in flight
	session        *fetchSession   // of the last fetch
	round          uint64          // fetchSession.round of the last fetch
	lastFetch      *wire.FetchPart // of the last fetch
	preferred      preferredReplica
	leader         cachedLeader
	checked        uint64 // Cluster.version for which advance had nothing to do
	paused         bool
	retryAt        clock.Instant
	fails          int
	completed      *completedFetch // nil, or fetched
	fetched        completedFetch
	plain          []byte // decompressed records of the batch that is being delivered
}

// cachedLeader is the result of Cluster.Leader for one version of the metadata.
type cachedLeader struct {
	version uint64
	node    int32
	epoch   int32
	known   bool
}

// leaderOf returns the leader of a partition and its leader epoch. A consumer needs it for all its
// partitions after every event, so a look-up by name would take too long.
func (k *Consumer) leaderOf(a *assignment) (node, epoch int32, ok bool) {
	return a.leader.get(k.c, a.topic, a.partition)
}

func (l *cachedLeader) get(c *Cluster, topic string, partition int32) (node, epoch int32, ok bool) {
	if l.version != c.version {
		l.node, l.epoch, l.known = c.Leader(topic, partition)
		l.version = c.version
	}
	return l.node, l.epoch, l.known
}

// responseBuffer is a response whose buffer several partitions refer to.
type responseBuffer struct {
	buf  *engine.Buf
	refs int
}

// completedFetch is fetched data of one partition that has not been delivered completely.
type completedFetch struct {
	frame   *responseBuffer
	data    []byte
	arrival uint64       // see pollState.arrivals
	aborted []abortedTxn // by first offset, without those before the current batch
	inTxn   []int64      // ids of producers with an open aborted transaction at the current batch

	batch record.Batch // being delivered, nil between batches
	iter  record.Iter
}

type abortedTxn struct{ producer, first int64 }

// moved changes the state after the position was set. Responses to earlier requests are ignored.
func (a *assignment) moved(state fetchState) {
	a.gen++
	a.uncheck()
	a.state, a.offsetInFlight, a.fails, a.retryAt = state, false, 0, 0
}

// stop leaves the partition without a position.
func (a *assignment) stop(reason error) {
	a.moved(stopped)
	a.stoppedBy = fmt.Errorf("%s-%d: %w", a.topic, a.partition, reason)
}

// readTo moves the position after a record or batch with that leader epoch.
func (a *assignment) readTo(offset int64, epoch int32) {
	if a.offset = offset; a.offsetEpoch != epoch {
		a.offsetEpoch = epoch
		a.uncheck()
	}
}

// uncheck makes the consumer call advance again.
func (a *assignment) uncheck() { a.checked, a.k.checked = 0, 0 }
