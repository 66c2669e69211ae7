package group

import (
	"maps"
	"slices"

	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/view"
	"trial/engine/timers"
)

// Coordinator coordinates the groups of one partition of __consumer_offsets. It is a
// coord.StateMachine: the broker loads it, passes requests to it, and unloads it when another
// broker becomes leader of the partition.
//
// The done functions of requests are called exactly once, possibly before the call returns.
// They must not call the coordinator.
type Coordinator struct {
	env Env
	log coord.Writer

	loaded           bool
	epoch            int32 // leader epoch of the partition
	end              int64 // end of the records that were applied
	writesSinceState int   // writes since the last fact with all offsets
	groups           map[string]group
	offsets          offsetStore
	previous         previousValues
	pending          pendingResponses
	awaited          map[awaitedRequest]*engine.Timer
	expiry           engine.Timer
	misplaced        misplacedGroups
}

// group is a group of any protocol.
type group interface {
	kind() *groupKind
	// state is the name of the group's current state.
	state() string
	// protocolKind is the protocol type of the members, such as "consumer".
	protocolKind() string
	empty() bool
	// subscribes reports whether members subscribe to a topic. While their subscriptions are
	// unknown, it returns true.
	subscribes(topic string) bool
	// validateOffsetCommit checks an offset commit. It returns an error code or a check for each
	// partition. The check is nil if there is nothing more to check.
	validateOffsetCommit(c *Coordinator, by committer) (each func(t Topic, partition int32) int16, code int16)
	// validateOffsetFetch checks the sender of an OffsetFetch.
	validateOffsetFetch(member *string, epoch int32) int16
	// retentionStart is the time from which the retention of an offset counts. ok is false if
	// the offset cannot expire now.
	retentionStart(o *offset) (ms int64, ok bool)
	// loadedView is the state of the group after loading, for checkers.
	loadedView(c *Coordinator) view.GroupState
	// summarize sets the fields of a summary that depend on the kind, with or without the members.
	summarize(c *Coordinator, s *Summary, members bool)
	// resume continues the group after loading.
	resume(c *Coordinator)
	// tombstones are the records that delete the group from the log.
	tombstones() []coord.Record
	// stop stops all timers and sends an error response to all waiting requests.
	stop(c *Coordinator, code int16)
}

// committer is the sender of an offset commit, as stated in its request.
type committer struct {
	member        string
	instance      *string
	generation    int32 // generation, or member epoch
	transactional bool
	version       int16
	misplaced     bool // another coordinator has found the offsets in a wrong partition, see Adopt
}

// New returns the coordinator of a partition. It is not loaded yet.
func New(env Env, w coord.Writer) *Coordinator {
	c := &Coordinator{
		env: env, log: w, awaited: map[awaitedRequest]*engine.Timer{},
		groups:   map[string]group{},
		offsets:  offsetStore{byGroup: map[string]groupOffsets{}, txns: map[int64][]groupPartition{}},
		previous: newPreviousValues(),
		pending:  pendingResponses{byTicket: map[uint64]func(int16){}},
	}
	c.expiry.Class, c.expiry.Fire = timers.OffsetExpiration, c.expire
	return c
}

// Apply applies a record to the state.
func (c *Coordinator) Apply(e *coord.Entry) {
	c.end = e.Offset + 1
	switch kind := recordKind(e.Key); kind {
	case kindOffsetCommitV0, kindOffsetCommit:
		c.applyOffset(e)
	case kindGroupMetadata:
		c.applyClassicGroup(e)
	default:
		if c.applyManaged(kind, e) {
			return
		}
		// The record was written by a newer broker. A broker that does not know a record ignores it (KIP-915).
		c.env.Logf(engine.Warn, "group coordinator: skipped the record at offset %d, which has the unknown type %d", e.Offset, kind)
	}
}

func (c *Coordinator) logUnreadable(e *coord.Entry, err error) {
	c.env.Logf(engine.Error, "group coordinator: skipped the record at offset %d, which cannot be read: %v", e.Offset, err)
	if c.env.Observed() {
		c.env.Emit(view.DamageFound{Of: "the log of a group coordinator"})
	}
}

// Loaded starts the coordinator. Each member has a full session timeout to send its next
// heartbeat.
func (c *Coordinator) Loaded(leaderEpoch int32) {
	c.loaded, c.epoch = true, leaderEpoch
	c.emitState(true)
	for _, id := range c.groupIDs() {
		c.groups[id].resume(c)
	}
	c.scheduleExpiry()
	c.findMisplaced()
}

// Unload ends the coordinator.
func (c *Coordinator) Unload() {
	c.loaded = false
	c.env.StopTimer(&c.expiry)
	for _, t := range c.awaited { // unordered: it only stops timers
		c.env.StopTimer(t)
	}
	c.env.StopTimer(&c.misplaced.retry)
	for _, id := range c.groupIDs() {
		c.groups[id].stop(c, notCoordinator)
	}
	c.pending.completeAll(notCoordinator)
}

// groupIDs are the group ids, sorted.
func (c *Coordinator) groupIDs() []string { return slices.Sorted(maps.Keys(c.groups)) }

// removeGroup deletes a group whose tombstone was written.
func (c *Coordinator) removeGroup(id string) {
	if g := c.groups[id]; g != nil {
		g.stop(c, rebalanceInProgress) // a remaining member belongs to the next group with this name
		delete(c.groups, id)
	}
}
