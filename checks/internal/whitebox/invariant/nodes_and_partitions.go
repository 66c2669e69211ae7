package invariant

import (
	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// node is a simulated node, with the state of its broker in the metadata log.
type node struct {
	id          int32
	incarnation engine.Incarnation
	up          bool

	registered bool
	epoch      int64
	incarnID   [16]byte
	fenced     bool
	stopping   bool
	unclean    bool // the process before this registration certainly ended uncleanly
	doubtful   bool // the process before this registration may have ended uncleanly
	regOffset  int64
	dirs       [][16]byte // log directories that are online
	applied    int64      // end offset of the metadata that it has applied
	// Since the last registration: crashed means that a fault ended the process, stopped that it
	// was asked to stop.
	crashed, stopped bool
	unopened         bool // no log was opened since it was asked to stop, so a crash leaves its shutdown clean
	dirOf            map[string]*partition
	points           map[int32]map[string]int64 // recovery points in the file of each volume, see recoveryPoints
	static           map[string]string          // configs with which the broker was started

	diskFailed      bool // a fault has made operations of its disks fail or write only a part
	metadataDamaged bool // a fault has corrupted a file in the directory of the metadata log

	*pace.Node
	contact    contact
	caughtUp   map[int64]bool // by broker epoch: whether a heartbeat has allowed a controller to unfence it
	wrongDirs  wrongDirs
	waiting    engine.Incarnation // its incarnation, while it has a request that V13 has not decided yet; else 0
	unanswered clock.Instant      // arrival of the last request that V13 has reported
	deleted    []deletedTopic     // since its last metadata image

	offline []int32 // volumes that the running process has taken offline
}

// works reports whether an incarnation of the node runs and must meet its deadlines.
func (n *node) works(inc engine.Incarnation) bool { return n.up && !n.Halted() && n.incarnation == inc }

type brokerName struct {
	id          int32
	incarnation [16]byte
}

type image struct {
	hash uint64
	node int32
}

// partition is the state of one topic partition: its logs and its committed registration.
type partition struct {
	logModel
	key   partKey
	topic checks.Topic
	reg   registration
	regs  []applied     // hash of the partition record at each metadata offset, sorted by offset
	led   int32         // highest leader epoch in which a broker has begun to lead
	roles []appliedRole // by node, of its current incarnation

	uncommittedGenerations []uncommittedGeneration // see noteUncommitted

	highestStart int64    // highest log start offset that a replica had
	recreated    bool     // a deleted partition had the same name
	retained     retained // if it is recreated

	changedAt clock.Instant // when a node first applied the registration

	coordinator    coordinator // in a partition of __transaction_state
	leaderless     []int32     // leader epochs in which there was no leader
	txns           partitionTxns
	generations    map[string]*bytes.GroupRecord // latest committed generation of each classic group, in a partition of __consumer_offsets
	consumerGroups consumerGroups                // consumer groups (KIP-848) by their committed records, in a partition of __consumer_offsets

	// accepted are the ISR changes that a controller has accepted and that no node has applied yet.
	// The ISR of the controller may already be one of them.
	accepted []acceptedISR

	fewestReplicas int // the smallest replica count that it has had; 0 until it is registered

	proposed view.ISRProposed // the latest ISR change that a leader has proposed

	// uncleanEpochs are the leader epochs of the unclean elections, in order. Several can be above led, because the
	// controller can elect the next leader before a broker has applied its own election.
	uncleanEpochs []int32

	lastLeader int32   // latest leader; -1 if there was none yet
	lastKnown  bool    // the latest unclean election chose the last known leader, because ISR and ELR had no member left
	before     []int32 // ISR and ELR before the latest unclean election
	electable  []int32 // members of `before` that could lead when the election was written
	unresolved bool    // alive is not determined yet, see resolve
	alive      int32   // a member of `before` that was alive; -1 if none was
}
