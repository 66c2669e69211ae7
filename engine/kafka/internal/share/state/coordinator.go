package state

import (
	"container/list"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/internal/kafka/xkerr"
)

// Env gives a coordinator access to its broker.
type Env interface {
	engine.Host
	// Exists reports whether the metadata have the partition of a key.
	Exists(k Key) bool
	// DeleteBelow deletes the records below a committed offset from the log of the coordinator.
	DeleteBelow(offset int64)
}

// Settings are the broker configs that begin with "share.coordinator.".
type Settings struct {
	UpdatesPerSnapshot int            // snapshot.update.records.per.snapshot
	PruneInterval      clock.Duration // state.topic.prune.interval.ms
	ColdInterval       clock.Duration // cold.partition.snapshot.interval.ms
}

// Coordinator is the share coordinator of one partition of __share_group_state (ShareCoordinatorShard).
type Coordinator struct {
	env      Env
	log      coord.Writer
	settings Settings

	entries     map[Key]*entry
	byAge       list.List // of *entry, ordered by snapshotAt
	lastOffset  int64     // of the newest record
	waiting     list.List // of func(code int16): results that wait for a commit
	prune, cold engine.Timer
}

var _ coord.StateMachine = (*Coordinator)(nil)

// entry is the state of one key.
type entry struct {
	value
	key        Key
	fence      int32 // the highest leader epoch so far; Initialize does not reset it
	updates    int   // since the snapshot
	snapshotAt int64
	listed     *list.Element
}

// New returns an empty coordinator.
func New(env Env, log coord.Writer, settings Settings) *Coordinator {
	return &Coordinator{env: env, log: log, settings: settings, entries: map[Key]*entry{}}
}

// Progress returns the start offset of a share partition, and the number of final records from there on. ok is false
// before a leader has written them.
func (c *Coordinator) Progress(k Key) (start int64, complete int32, ok bool) {
	e := c.entries[k]
	if e == nil || e.StartOffset == Unset {
		return 0, 0, false
	}
	return e.StartOffset, max(e.DeliveryComplete, 0), true
}

// Apply implements coord.StateMachine.
func (c *Coordinator) Apply(rec *coord.Entry) {
	kind, key, v, err := decode(rec.Record)
	if err != nil {
		c.env.Logf(engine.Error, "share coordinator %d: skipping the record at offset %d: %v", c.log.Partition(), rec.Offset, err)
		return
	}
	c.lastOffset = rec.Offset
	e := c.entries[key]
	if e == nil { // also for an update: pruning has removed its snapshot, and a newer one follows
		e = &entry{key: key, snapshotAt: rec.Offset}
		e.StartOffset = Unset // none follows if log.retention.bytes has removed the snapshot
		c.entries[key], e.listed = e, c.byAge.PushBack(e)
	}
	switch {
	case v == nil:
		delete(c.entries, key)
		c.byAge.Remove(e.listed)
	case kind == snapshotRecord:
		e.value, e.updates, e.snapshotAt = *v, 0, rec.Offset
		c.byAge.MoveToBack(e.listed)
	default:
		if v.StartOffset != Unset {
			e.StartOffset = v.StartOffset
		}
		if v.LeaderEpoch != Unset {
			e.LeaderEpoch = v.LeaderEpoch
		}
		e.DeliveryComplete, e.Batches = v.DeliveryComplete, Combine(e.StartOffset, e.Batches, v.Batches)
		e.updates++
	}
	e.fence = max(e.fence, e.LeaderEpoch)
}

// ApplyMarker implements coord.StateMachine. The topic has no transactions.
func (c *Coordinator) ApplyMarker(coord.Marker) {}

// Loaded implements coord.StateMachine.
func (c *Coordinator) Loaded(int32) {
	c.every(&c.prune, c.settings.PruneInterval, c.pruneLog)
	c.every(&c.cold, c.settings.ColdInterval, c.snapshotCold)
}

// Unload implements coord.StateMachine.
func (c *Coordinator) Unload() {
	c.env.StopTimer(&c.prune)
	c.env.StopTimer(&c.cold)
	for c.waiting.Len() > 0 {
		c.waiting.Front().Value.(func(int16))(kerr.NotCoordinator.Code)
	}
}

// Do runs an operation. It calls done once, possibly before it returns.
func (c *Coordinator) Do(op *Op, done func(Result)) {
	var records []coord.Record
	result := c.check(op)
	if result.Code == 0 {
		result.State, records = c.decide(op)
	}
	waiter := c.waiting.PushBack(nil)
	finish := func(code int16) {
		if c.waiting.Remove(waiter); code != 0 {
			result = Failed(code)
		}
		done(result)
	}
	waiter.Value = finish
	if code := c.log.Write(coord.Batch{Records: records}, finish); code != 0 {
		finish(code)
	}
}

// check returns the error of an operation, in Kafka's order of priority.
func (c *Coordinator) check(op *Op) Result {
	invalid := func(why string) Result { return Result{Code: kerr.InvalidRequest.Code, Message: why} }
	e := c.entries[op.Key]
	reads, writes := op.API == kmsg.ReadShareGroupState, op.API == kmsg.WriteShareGroupState
	switch {
	case op.Key.Partition < 0:
		return invalid("The partition id cannot be a negative number.")
	case op.LeaderEpoch < 0:
		return invalid("The leader epoch cannot be a negative number.")
	case op.StateEpoch < 0:
		return invalid("The state epoch cannot be a negative number.")
	case reads && e == nil:
		return invalid("Read operation on uninitialized share partition not allowed.")
	case writes && e == nil:
		return invalid("Write operation on uninitialized share partition not allowed.")
	case (reads || writes) && op.LeaderEpoch < e.fence:
		return Failed(kerr.FencedLeaderEpoch.Code)
	case (writes || op.API == kmsg.InitializeShareGroupState) && e != nil && op.StateEpoch < e.StateEpoch:
		return Failed(xkerr.FencedStateEpoch.Code)
	case !c.env.Exists(op.Key):
		return Failed(kerr.UnknownTopicOrPartition.Code)
	}
	return Result{}
}

// decide returns the result of a valid operation, and the records to write.
func (c *Coordinator) decide(op *Op) (State, []coord.Record) {
	e := c.entries[op.Key]
	switch {
	case op.API == kmsg.InitializeShareGroupState:
		s := State{StateEpoch: op.StateEpoch, StartOffset: op.StartOffset}
		if s.StartOffset == Unset {
			s.DeliveryComplete = Unset
		}
		return State{}, c.snapshot(op.Key, s, c.env.WallMs())
	case e == nil:
		return State{StartOffset: Unset, DeliveryComplete: Unset}, nil
	case op.API == kmsg.DeleteShareGroupState:
		return State{}, tombstone(op.Key)
	case op.API == kmsg.WriteShareGroupState:
		s := op.State
		s.StateEpoch, s.LeaderEpoch = e.StateEpoch, e.LeaderEpoch
		s.keepProgress(&e.State)
		return State{}, c.change(e, s)
	case op.API == kmsg.ReadShareGroupState && op.LeaderEpoch > e.fence:
		// The next coordinator must reject the old leader, too (KAFKA-17796).
		s := e.State
		s.LeaderEpoch, s.Batches = op.LeaderEpoch, nil
		return e.State, c.change(e, s)
	}
	return e.State, nil
}

// change returns the record for a change: an update, or a snapshot after many updates.
func (c *Coordinator) change(e *entry, s State) []coord.Record {
	if e.updates >= c.settings.UpdatesPerSnapshot {
		s.Batches = Combine(s.StartOffset, e.Batches, s.Batches)
		return c.snapshot(e.key, s, c.env.WallMs())
	}
	s.Batches = Combine(s.StartOffset, s.Batches)
	return []coord.Record{encode(updateRecord, e.key, &value{State: s, snapshotEpoch: e.snapshotEpoch})}
}

func (c *Coordinator) snapshot(k Key, s State, createdMs int64) []coord.Record {
	v := value{State: s, createdMs: createdMs, writtenMs: c.env.WallMs()}
	if e := c.entries[k]; e != nil {
		v.snapshotEpoch = e.snapshotEpoch + 1
	}
	return []coord.Record{encode(snapshotRecord, k, &v)}
}

func tombstone(k Key) []coord.Record { return []coord.Record{encode(snapshotRecord, k, nil)} }
