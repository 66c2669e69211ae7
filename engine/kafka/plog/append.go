package plog

import (
	"math"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine"
	"trial/internal/kafka/record"
)

// Origin is the source of an append on a leader (AppendOrigin).
type Origin uint8

// The origins.
const (
	OriginClient      Origin = iota // produce request: all checks apply
	OriginCoordinator               // group or transaction coordinator: may append control batches, and several batches at once
	OriginRaft                      // leader of the metadata quorum: as OriginCoordinator, without size limits
)

// Append is one append operation. The caller owns it, sets Data (complete batches), Done and
// Origin, and may reuse it after Done was called. Until then Data belongs to the log.
type Append struct {
	Data   []byte
	Done   func(a *Append)
	Origin Origin
	Tag    any // for the caller; the log does not use it

	// Look is the result of Inspect for Data, if the caller has run it: decompression is work
	// for Host.Offload. Without it AppendLeader inspects the records itself.
	Look *Look
	// Refusal is set by AppendLeader if records violate the rules of the topic.
	Refusal *Refusal

	// Guard proves that the coordinator has verified the transaction that the batch begins, see
	// StartVerification.
	Guard Guard
	// TransactionVersion is the transaction version of appended markers. From version 2 on,
	// each transaction has its own producer epoch.
	TransactionVersion int16

	// Base and Next are the offsets of the batches, set at submission.
	Base, Next int64
	// Err is set before Done is called. It is nil if the batches became visible, otherwise
	// ErrTruncated (a truncation was requested in between), ErrOffline or the disk error.
	Err error

	upto    int64 // end of the part that may become visible; a truncation lowers it
	seg     *segment
	pos     int64
	records int64
	flush   bool // becomes visible only when it is durable
	item    item
	op      engine.DiskOp
}

// Result is the outcome of an AppendLeader with code 0.
type Result struct {
	Base, Last int64
	// Duplicate reports that the batch is in the log already. Then nothing was submitted, Done
	// is not called, and Base and Last are the offsets of the original.
	Duplicate bool
	// Pending is set for a duplicate whose original has not completed yet: End() <= Last.
	Pending      bool
	AppendTimeMs int64 // the log append time with message.timestamp.type=LogAppendTime, the timestamp of a duplicate, otherwise -1
}

// AppendLeader validates the batches, assigns offsets and leader epoch in place and submits
// them. If it returns a code other than 0 (as in kerr) or a duplicate, nothing is submitted and
// Done is never called. The producer state already includes appends in progress: if one of them
// fails, the log stays offline.
func (l *Log) AppendLeader(a *Append, leaderEpoch int32) (Result, int16) {
	if l.usable() != nil {
		return Result{}, kerr.KafkaStorageError.Code
	}
	a.Refusal = nil
	if code := l.validate(a); code != 0 {
		return Result{}, code
	}
	if a.Origin != OriginRaft {
		original, code := l.checkProducers(a)
		if code != 0 {
			return Result{}, code
		}
		if original != nil {
			return l.duplicate(original), 0
		}
	}
	appendTime := int64(-1)
	if l.cfg.LogAppendTime {
		appendTime = l.h.WallMs()
	}
	next := l.next
	for rest := a.Data; len(rest) > 0; {
		b := record.Batch(rest[:record.Batch(rest).Size()])
		rest = rest[len(b):]
		if next > math.MaxInt64-int64(b.LastOffsetDelta())-1 {
			return Result{}, kerr.InvalidRecord.Code
		}
		b.SetBaseOffset(next)
		b.SetLeaderEpoch(leaderEpoch)
		if appendTime >= 0 {
			b.SetMaxTimestamp(appendTime, true)
		}
		next = b.NextOffset()
	}
	l.submit(a)
	return Result{Base: a.Base, Last: a.Next - 1, AppendTimeMs: appendTime}, 0
}

// duplicate returns the result of a retry. As in Kafka, it has the timestamp of the original also with CreateTime.
func (l *Log) duplicate(original *ProducerBatch) Result {
	return Result{Base: original.Base, Last: original.Last, Duplicate: true, Pending: original.Last >= l.end, AppendTimeMs: original.Timestamp}
}

// AppendFollower submits batches as the leader sent them. They must begin at Next(), or with
// Config.Gaps at or above it. If it returns an error (ErrOutOfOrder, ErrOffline, ErrClosed, or
// one of package record for damaged bytes), nothing is submitted and Done is never called.
func (l *Log) AppendFollower(a *Append) error {
	if err := l.usable(); err != nil {
		return err
	}
	next, last := l.next, l.lastBatchEpoch()
	if len(a.Data) == 0 {
		return record.ErrShort
	}
	for rest := a.Data; len(rest) > 0; {
		b, r, err := record.Next(rest)
		if err == nil {
			err = b.Check()
		}
		if err != nil {
			return err
		}
		if b.BaseOffset() < next || b.BaseOffset() > next && !l.cfg.Gaps || b.LeaderEpoch() < last {
			return ErrOutOfOrder
		}
		next, last, rest = b.NextOffset(), b.LeaderEpoch(), r
	}
	l.submit(a)
	return nil
}

// lastBatchEpoch is the leader epoch of the last batch, -1 without one.
func (l *Log) lastBatchEpoch() int32 {
	epoch, _ := l.EpochAt(l.next - 1)
	return epoch
}

// submit assigns the checked batches, which already have their offsets, to a segment and queues
// the write.
func (l *Log) submit(a *Append) {
	defer l.check()
	l.maybeRoll(a)
	s := l.active()
	a.seg, a.pos, a.records, a.flush, a.Err = s, s.size, 0, false, nil
	a.Base = record.Batch(a.Data).BaseOffset()
	newEpoch := false
	for rest := a.Data; len(rest) > 0; {
		b := record.Batch(rest[:record.Batch(rest).Size()])
		e := entryOf(b, s.size)
		l.add(s, e)
		a.records += int64(e.delta) + 1
		l.next = e.next()
		newEpoch = l.epochs.assign(e.epoch, e.base) || newEpoch
		l.applyToProducers(&e)
		l.endVerification(&e)
		rest = rest[len(b):]
	}
	a.Next, a.upto = l.next, l.next
	s.latest = appendedBytes{a.pos, s.size, s.firstTs}
	if newEpoch {
		l.saveEpochs()
	}
	a.item.app = a
	l.queue.waiting.push(&a.item)
	l.pump()
}
