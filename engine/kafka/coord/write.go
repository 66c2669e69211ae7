package coord

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/engine/timers"
)

// write is a batch or a marker that was appended and is not committed yet.
type write struct {
	shard    *Shard
	waiter   replica.ProduceWaiter
	timer    engine.Timer
	respond  func(code int16)
	done     bool // the write has failed or is committed
	appended bool // append has returned
	marker   bool // it belongs to no request of the state machine, so Unload does not respond to it
}

// Write implements Writer.
func (s *Shard) Write(b Batch, done func(code int16)) (code int16) {
	if len(b.Records) == 0 {
		s.WhenCommitted(done)
		return 0
	}
	now := s.h.WallMs()
	s.builder.Reset(nil) // the log keeps the batch until it is written
	if b.Transactional {
		s.builder.SetProducer(b.ProducerID, b.ProducerEpoch, -1)
		s.builder.SetTransactional()
	}
	for i := range b.Records {
		s.builder.Add(now, b.Records[i].Key, b.Records[i].Value)
	}
	batch := s.builder.Batch()
	base, code := s.append(&write{respond: done}, b.Timeout, func(w *replica.ProduceWaiter) { s.part.ProduceAs(w, batch, plog.OriginCoordinator) })
	if code != 0 {
		s.emit(view.CoordinatorRefused, nil)
		return code
	}
	s.emit(view.CoordinatorWrites, batch)
	e := Entry{Batch: base, TimestampMs: now, Transactional: b.Transactional, ProducerID: -1, ProducerEpoch: -1}
	if b.Transactional {
		e.ProducerID, e.ProducerEpoch = b.ProducerID, b.ProducerEpoch
	}
	for i := range b.Records {
		e.Record, e.Offset = b.Records[i], base+int64(i)
		s.machine.Apply(&e)
	}
	return 0
}

// WithGuard calls f, which may write the first records of a transaction in this partition. The
// guard proves that the transaction coordinator has verified the partition
// (Partition.StartVerification).
func (s *Shard) WithGuard(guard plog.Guard, f func()) {
	s.guard = guard
	f()
	s.guard = 0
}

// EndTransaction writes the marker of a producer's transaction, as WriteTxnMarkers requests,
// and passes it to the state machine. done is called as in Write, and also if nothing was
// written.
func (s *Shard) EndTransaction(m replica.Marker, done func(code int16)) {
	base, code := s.append(&write{respond: done, marker: true}, 0, func(w *replica.ProduceWaiter) { s.part.WriteMarker(w, m) })
	if code != 0 {
		done(code)
		return
	}
	s.machine.ApplyMarker(Marker{ProducerID: m.ProducerID, ProducerEpoch: m.ProducerEpoch, Commit: m.Commit, Offset: base})
}

// append calls put to append to the partition, and waits until the records are committed.
func (s *Shard) append(w *write, timeout clock.Duration, put func(w *replica.ProduceWaiter)) (base int64, code int16) {
	switch {
	case s.state != active:
		return 0, kerr.NotCoordinator.Code
	case s.part.WritesPaused(): // the write would wait, and could fail later
		return 0, kerr.CoordinatorNotAvailable.Code
	}
	w.shard = s
	w.waiter.Tag, w.waiter.Done, w.waiter.Guard = w, onProduceDone, s.guard
	w.timer.Class, w.timer.Fire = timers.CoordinatorWrite, func() { s.part.Expire(&w.waiter) }
	base = s.part.Log().Next()
	put(&w.waiter)
	if w.done { // decided during this call: nothing was appended
		return 0, ClientCode(w.waiter.Code)
	}
	w.appended = true
	s.next = s.part.Log().Next()
	s.h.SetTimer(&w.timer, s.h.Now().Add(cmp.Or(timeout, s.settings().Timeout)))
	return base, 0
}

func onProduceDone(p *replica.ProduceWaiter) {
	w := p.Tag.(*write)
	w.done = true
	if !w.appended {
		return
	}
	w.shard.h.StopTimer(&w.timer)
	if w.shard.state != ended {
		w.respond(ClientCode(p.Code))
	} else if w.marker {
		w.respond(kerr.NotCoordinator.Code)
	}
}

// Committed implements Writer.
func (s *Shard) Committed() int64 { return s.part.HW() }

// WhenCommitted implements Writer.
func (s *Shard) WhenCommitted(done func(code int16)) {
	if s.part.HW() >= s.next {
		done(0)
		return
	}
	until := s.h.Now().Add(s.settings().Timeout)
	if n := len(s.commitWaiters); n > 0 { // keep the order, even if the timeout setting has changed
		until = max(until, s.commitWaiters[n-1].deadline)
	}
	s.commitWaiters = append(s.commitWaiters, commitWaiter{s.next, until, done})
	if !s.timer.Armed() {
		s.h.SetTimer(&s.timer, until)
	}
}

// completeCommitted calls the waiting functions whose records are committed.
func (s *Shard) completeCommitted() {
	for s.state == active && len(s.commitWaiters) > 0 && s.commitWaiters[0].offset <= s.part.HW() {
		first := s.commitWaiters[0]
		s.commitWaiters = s.commitWaiters[1:]
		first.done(0)
	}
}

// expire calls the waiting functions whose timeout has expired.
func (s *Shard) expire() {
	for s.state == active && len(s.commitWaiters) > 0 && s.commitWaiters[0].deadline <= s.h.Now() {
		first := s.commitWaiters[0]
		s.commitWaiters = s.commitWaiters[1:]
		first.done(kerr.CoordinatorNotAvailable.Code)
	}
	if s.state == active && len(s.commitWaiters) > 0 {
		s.h.SetTimer(&s.timer, s.commitWaiters[0].deadline)
	}
}

// ClientCode converts an error code of the log into the one for clients of a coordinator
// (CoordinatorOperationExceptionHelper).
func ClientCode(code int16) int16 {
	switch code {
	case kerr.UnknownTopicOrPartition.Code, kerr.NotEnoughReplicas.Code, kerr.NotEnoughReplicasAfterAppend.Code, kerr.RequestTimedOut.Code:
		return kerr.CoordinatorNotAvailable.Code
	case kerr.NotLeaderForPartition.Code, kerr.KafkaStorageError.Code:
		return kerr.NotCoordinator.Code
	case kerr.MessageTooLarge.Code, kerr.RecordListTooLarge.Code, kerr.InvalidFetchSize.Code:
		return kerr.UnknownServerError.Code
	}
	return code
}
