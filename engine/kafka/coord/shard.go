package coord

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/engine/timers"
	"trial/internal/kafka/record"
)

// Shard connects a state machine to its partition for one leader epoch. It loads the log and
// writes for the state machine (CoordinatorRuntime's context).
type Shard struct {
	h        engine.Host
	part     *replica.Partition
	epoch    int32
	machine  StateMachine
	settings func() Settings

	state        state
	watcher      replica.Watcher
	next         int64 // offset of the next record to apply
	buf          []byte
	decompressed []byte // records of the last compressed batch; the memory is reused

	commitWaiters []commitWaiter // ordered by offset and deadline
	timer         engine.Timer
	builder       record.Builder
	guard         plog.Guard // for the writes of WithGuard
}

var _ Writer = (*Shard)(nil)

type state uint8

const (
	electing state = iota // the replica is not the leader yet
	loading
	active
	ended
)

// commitWaiter is a function to call once all records below an offset are committed.
type commitWaiter struct {
	offset   int64
	deadline clock.Instant
	done     func(code int16)
}

// Settings are the settings of all coordinators of one topic.
type Settings struct {
	Timeout   clock.Duration // timeout for the commit of a write
	LoadBytes int            // bytes per read while the log is loaded; at least one complete batch
}

// New creates the state machine with make and starts to load it. The replica p is the leader of
// its partition in leaderEpoch, or will be soon. settings is called for each use, because
// settings can change.
func New(h engine.Host, p *replica.Partition, leaderEpoch int32, settings func() Settings, make func(w Writer) StateMachine) *Shard {
	s := &Shard{h: h, part: p, epoch: leaderEpoch, settings: settings}
	s.machine = make(s)
	s.watcher.Wake, s.watcher.On = s.onPartitionChange, replica.HWChange
	s.timer.Class, s.timer.Fire = timers.CoordinatorWrite, s.expire
	s.part.Watch(&s.watcher)
	s.startLoading()
	return s
}

// StateMachine returns the state machine, or the error code for clients while it is not loaded.
func (s *Shard) StateMachine() (StateMachine, int16) {
	switch s.state {
	case active:
		return s.machine, 0
	case ended:
		return nil, kerr.NotCoordinator.Code
	}
	return nil, kerr.CoordinatorLoadInProgress.Code
}

// Partition implements Writer.
func (s *Shard) Partition() int32 { return s.part.TP().Partition }

// LeaderEpoch is the leader epoch of this shard.
func (s *Shard) LeaderEpoch() int32 { return s.epoch }

// End ends the shard, because the partition has a new leader or leader epoch.
func (s *Shard) End() {
	if s.state == ended {
		return
	}
	was := s.state
	s.state = ended
	s.emit(view.CoordinatorEnds, nil)
	s.part.Unwatch(&s.watcher)
	s.h.StopTimer(&s.timer)
	s.commitWaiters, s.buf = nil, nil
	if was == active {
		s.machine.Unload()
	}
}

// onPartitionChange is called when the high watermark or the role of the replica has changed.
func (s *Shard) onPartitionChange(w *replica.Watcher) {
	switch {
	case s.state == ended:
		return
	case s.part.Gone(): // the broker ends the shard when it gets the new leader
		s.h.Probe("coord.partition.gone")
		return
	}
	s.part.Watch(w)
	s.startLoading()
	s.completeCommitted()
}

// startLoading starts to load once the replica is the leader. Then no append is in progress in
// its log, and all its records will be committed.
func (s *Shard) startLoading() {
	if s.state == electing && s.part.Role() == replica.RoleLeader && s.part.LeaderEpoch() == s.epoch {
		s.state, s.next = loading, s.part.Log().Start()
		s.emit(view.CoordinatorBegins, nil)
		s.load()
	}
}

// maxLoadBytes limits the bytes that are applied in one event.
const maxLoadBytes = 1 << 20

func (s *Shard) load() {
	if s.state != loading {
		return
	}
	log := s.part.Log()
	s.next = max(s.next, log.Start())
	maxBytes := min(s.settings().LoadBytes, maxLoadBytes)
	slice, err := log.Locate(s.next, maxBytes, log.End(), true)
	switch {
	case errors.Is(err, plog.ErrCold):
		log.Load(s.next, func(err error) { s.continueLoading(err) })
	case err != nil:
		s.continueLoading(err)
	case slice.Len == 0: // the end was reached, or compaction has removed the rest
		s.loaded()
	default:
		s.buf = slices.Grow(s.buf[:0], slice.Len)
		log.Read(slice, s.buf[:slice.Len], func(n int, err error) {
			if err == nil && s.state == loading {
				if err = s.apply(s.buf[:n]); err != nil {
					s.continueLoading(fmt.Errorf("%w: %w", plog.ErrDamaged, err))
					return
				}
				s.next = slice.Next
			}
			s.continueLoading(err)
		})
	}
}

// continueLoading continues loading. If the log has failed, it stops, because the broker is
// about to end the shard. Records that were truncated or compacted in the meantime are located
// again.
func (s *Shard) continueLoading(err error) {
	if err == nil || errors.Is(err, plog.ErrTruncated) {
		s.load()
		return
	}
	if s.state == loading {
		s.h.Probe("coord.load.failed")
		s.h.Logf(engine.Error, "coordinator: cannot load %v: %v", s.part.TP(), err)
		if errors.Is(err, plog.ErrDamaged) { // so that an intact replica takes over
			s.part.Damaged(s.next, err)
		}
	}
}

func (s *Shard) loaded() {
	s.state, s.buf, s.decompressed = active, nil, nil
	s.next = s.part.Log().Next()
	s.h.Logf(engine.Info, "coordinator: loaded %s-%d up to offset %d, leader epoch %d", s.part.TP().Topic, s.part.TP().Partition, s.next, s.epoch)
	s.emit(view.CoordinatorLoaded, nil)
	s.machine.Loaded(s.epoch)
}

func (s *Shard) emit(step view.CoordinatorStep, batches []byte) {
	if s.h.Observed() {
		s.h.Emit(view.CoordinatorLog{TP: s.part.TP(), LeaderEpoch: s.epoch, Step: step, Data: batches})
	}
}

// apply passes the records of complete batches to the state machine.
func (s *Shard) apply(data []byte) error {
	s.emit(view.CoordinatorReads, data)
	for len(data) > 0 {
		b, rest, err := record.Next(data)
		if err != nil {
			return err
		}
		data = rest
		if b.NextOffset() <= s.next {
			continue
		}
		records, err := b.Records(s.decompressed)
		if err != nil {
			return err
		}
		if b.Codec() != record.None {
			s.decompressed = records // reuse the memory
		}
		it := b.Walk(records)
		var r record.Record
		for {
			ok, err := it.Next(&r)
			if err != nil {
				return err
			}
			if !ok {
				break
			}
			if !b.Control() {
				s.machine.Apply(&Entry{
					Record: Record{r.Key, r.Value}, Offset: r.Offset, Batch: b.BaseOffset(), TimestampMs: r.Timestamp,
					Transactional: b.Transactional(), ProducerID: b.ProducerID(), ProducerEpoch: b.ProducerEpoch(),
				})
			} else if kind, ok := record.ControlType(r.Key); ok && (kind == record.ControlCommit || kind == record.ControlAbort) {
				s.machine.ApplyMarker(Marker{
					ProducerID: b.ProducerID(), ProducerEpoch: b.ProducerEpoch(), Commit: kind == record.ControlCommit, Offset: r.Offset,
				})
			}
		}
	}
	return nil
}
