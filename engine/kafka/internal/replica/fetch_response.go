package replica

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
)

// fetchAppend is one append of fetched records.
type fetchAppend struct {
	op          plog.Append
	f           *Fetcher
	it          *fetchedPartition
	leaderHW    int64
	leaderStart int64
	epoch       int32 // leader epoch in which it was fetched
}

// onFetched handles the response of a round.
func (f *Fetcher) onFetched(resp *kmsg.FetchResponse, release func(), err error) {
	f.inFlight, f.skips.inFlight = false, false
	f.release = release
	f.appends++ // this function itself: the round must not end before its last line
	switch {
	case err != nil:
		f.session.Failed()
		f.backOffAll()
	case f.session.Answered(resp):
		f.onPartitions()
	case resp.ErrorCode != 0 && !wire.SessionError(resp.ErrorCode):
		f.backOffAll()
	default:
		f.h.Probe("replica.fetcher.session-lost")
	}
	f.endAppend()
}

// onPartitions applies a response to its partitions and to the other active ones. Those that it changes stay
// active.
func (f *Fetcher) onPartitions() {
	visited := f.inRotatedOrder(f.session.Answers(f.active))
	f.active = visited[:0]
	for _, i := range visited {
		item := &f.items[i]
		rp := item.it.sessionPart.Take(&f.omitted)
		idle := rp == &f.omitted && item.current() && item.it.p.hasApplied(rp)
		if item.it.p.fetcher == f {
			item.it.p.inRound = !idle
		}
		if idle {
			item.it.backoffs, item.it.inSync = 0, item.offset >= rp.HighWatermark
			if !item.it.inSync { // a throttle may apply to it
				f.skips.left = 0
			}
			continue
		}
		f.active = append(f.active, i)
		f.onPartition(item, rp)
	}
}

// hasApplied reports whether a response without records would change nothing. Most partitions of a response
// with few records are like this.
func (p *Partition) hasApplied(rp *kmsg.FetchResponseTopicPartition) bool {
	return p.hw == max(min(rp.HighWatermark, p.log.End()), p.log.Start()) && rp.HighWatermark <= p.maxLeaderHW && rp.LogStartOffset <= p.log.Start()
}

func (f *Fetcher) backOffAll() {
	for i := range f.items {
		if item := &f.items[i]; item.current() {
			f.backOff(item.it)
		}
	}
}

// endAppend ends an append. The last one ends the round.
func (f *Fetcher) endAppend() {
	f.appends--
	if f.appends > 0 {
		return
	}
	if f.release != nil {
		f.release()
		f.release = nil
	}
	f.send()
}

// current reports whether the partition is still in the same state as at the request.
func (item *roundItem) current() bool {
	it := item.it
	return !it.removed && it.gen == item.gen && it.state == following && it.p.role == RoleFollower && it.p.ops == 0 &&
		it.p.leaderEpoch == item.epoch && it.p.log.End() == item.offset && !it.p.closed && !it.p.Offline()
}

// onPartition applies the response for one partition, if its offset, leader epoch and state
// have not changed since the request (KAFKA-7786).
func (f *Fetcher) onPartition(item *roundItem, rp *kmsg.FetchResponseTopicPartition) {
	if !item.current() {
		f.h.Probe("replica.fetcher.stale")
		return
	}
	p := item.it.p
	if rp.ErrorCode != 0 {
		f.onError(item, rp.ErrorCode)
		return
	}
	item.it.backoffs = 0
	if p.h.Observed() {
		l := &p.lent().applied
		l.fact = view.FetchApplied{
			TP: p.tp, AskedEpoch: item.epoch, NowEpoch: p.leaderEpoch,
			AskedOffset: item.offset, NowOffset: p.log.End(),
		}
		l.emit(p.h)
	}
	// Without the tagged field, the epoch is -1.
	if d := rp.DivergingEpoch; d.Epoch >= 0 || d.EndOffset >= 0 {
		if start := rp.LogStartOffset; start > 0 && d.EndOffset == start && p.log.Start() <= start && (p.electable || p.hw == start) {
			// This replica has the committed records up to that offset, so the logs diverge exactly there. It may become
			// leader, and would lose its log end offset in a crash during a full truncation.
			p.truncate(start)
		} else if start > 0 && d.EndOffset >= 0 && d.EndOffset <= start {
			// The leader cannot find the point where the logs diverge: it is below its log
			// start. The records that this replica has there may be wrong, and must not
			// become readable if the log start falls again.
			p.h.Probe("replica.diverged.below-start")
			p.truncateFully(start)
		} else {
			p.truncateDiverged(Diverging{Epoch: d.Epoch, End: d.EndOffset}, item.offset)
		}
		p.finish()
		return
	}
	f.onRecords(item, rp)
}

// onRecords appends the fetched records. Without records it only applies the high watermark
// and the log start.
func (f *Fetcher) onRecords(item *roundItem, rp *kmsg.FetchResponseTopicPartition) {
	p := item.it.p
	if base, ok := p.startsWithinBatch(rp.RecordBatches, rp.LogStartOffset); ok {
		f.restartAtBatch(item, rp, base)
		return
	}
	data, err := validPrefix(rp.RecordBatches, item.offset, item.epoch)
	if err != nil {
		f.onCorrupt(item.it, err)
		return
	}
	f.env.Replicated(p.tp, len(data))
	if len(data) == 0 {
		item.it.inSync = p.log.End() >= rp.HighWatermark
		p.applyLeaderHW(rp.HighWatermark)
		p.applyLeaderStart(rp.LogStartOffset)
		p.finish()
		return
	}
	a := f.newAppend()
	a.it, a.leaderHW, a.leaderStart, a.epoch = item.it, rp.HighWatermark, rp.LogStartOffset, item.it.p.leaderEpoch
	a.op.Data = data
	if err := p.appendFetched(&a.op); err != nil {
		f.freeAppend(a)
		if p.Offline() {
			f.fail(item.it)
			return
		}
		f.onCorrupt(item.it, err)
		return
	}
	item.it.inSync = p.log.Next() >= rp.HighWatermark
	f.appends++
}

// restartAtBatch restarts a log at the base offset of the first batch that it gets.
// Records were deleted up to an offset within that batch, and batches are never split
// (Partition.appendRecordsToFollowerOrFutureReplica).
func (f *Fetcher) restartAtBatch(item *roundItem, rp *kmsg.FetchResponseTopicPartition, base int64) {
	f.h.Probe("replica.begins-within-batch")
	asked := *item
	asked.offset = base
	p := asked.it.p
	f.appends++ // keeps the records until then
	p.onIdle = func() {
		if asked.current() {
			f.onRecords(&asked, rp)
		}
		f.endAppend()
	}
	p.truncateFully(base)
	p.finish()
}

// onCorrupt drops the response for one partition and retries later: the records may have been
// corrupted on the network (KAFKA-4384).
func (f *Fetcher) onCorrupt(it *fetchedPartition, err error) {
	f.h.Probe("replica.fetcher.corrupt")
	f.h.Logf(engine.Info, "replica: %s-%d: rejected the fetched records, fetching again: %v", it.p.tp.Topic, it.p.tp.Partition, err)
	f.backOff(it)
}

func onFetchAppended(op *plog.Append) {
	a := op.Tag.(*fetchAppend)
	f, it := a.f, a.it
	it.p.fetchedAppended(op, a.leaderHW, a.leaderStart, a.epoch)
	f.freeAppend(a)
	f.endAppend()
}

func (f *Fetcher) newAppend() *fetchAppend {
	if n := len(f.free); n > 0 {
		a := f.free[n-1]
		f.free = f.free[:n-1]
		return a
	}
	a := &fetchAppend{f: f}
	a.op.Done = onFetchAppended
	a.op.Tag = a
	return a
}

func (f *Fetcher) freeAppend(a *fetchAppend) {
	a.it, a.op.Data, a.op.Err = nil, nil, nil
	f.free = append(f.free, a)
}

// onError handles an error code of one partition.
func (f *Fetcher) onError(item *roundItem, code int16) {
	it := item.it
	switch code {
	case codeOutOfRange:
		f.handleOutOfRange(item)
	case codeFencedEpoch:
		// The epoch has not changed since the request, so only new metadata can help.
		if it.p.leaderEpoch == item.epoch {
			f.fail(it)
		}
	default:
		// For UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER and unknown topics, this broker or
		// the leader will soon get newer metadata. Other errors are problems of the leader.
		f.backOff(it)
	}
}
