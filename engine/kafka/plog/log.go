package plog

import (
	"math"

	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/timers"
	"trial/internal/must"
)

// Log is the log of one partition on one volume. Its methods may be called only inside an event
// of the program that owns the host.
type Log struct {
	h   engine.Host
	vol engine.VolumeID
	dir string
	cfg Config

	state state

	closesFiles bool // the last step of closing has begun

	failure   error // why the log is offline; never cleared
	onOffline func(err error)
	onDurable func(end int64)
	onStart   func()

	segs      []*segment // ascending, at least one once open; the last one is active
	end       int64      // visible log end offset: all appends below it have completed
	written   int64      // all appends below it have been written; above end while a flush is awaited
	next      int64      // next offset to assign; at or above written
	synced    int64      // everything below it is durable; Synced returns at most end
	start     int64      // log start offset: nothing below it is served; it lies in the first segment
	cleaned   int64      // compacted up to here; for each removed record there is a newer one below this offset
	compacted int64      // value of cleaned that was stored when the log was opened
	doubted   bool       // see Doubted
	cleanEnd  cleanEnd
	gen       int64 // number of truncations that removed something

	cached, maxCached, maxPageEntries int    // entries in memory, and their limits: per log, per page
	clock                             uint64 // incremented at each use of a page
	truncating                        int    // truncations that have not reached the files yet
	fullTruncations                   int    // those of them that remove the whole log
	swapping                          int    // compacted segments that are replacing others at the moment

	epochs          epochCache
	producers       producers
	verifying       map[int64]*verification // by producer id
	guards          Guard                   // the last one that was issued
	snapshots       []int64                 // offsets of the producer snapshots on disk, ascending
	finalizing      finalizing
	pendingDeletion pendingDeletion
	loader          pageLoader
	queue           queue
	sync            syncer
	reads           readPool
	epochFile       epochFile

	timer      engine.Timer // runs the deferred functions in a later event
	deferred   []func()
	flushTimer engine.Timer // flush.ms
}

type state uint8

const (
	fresh state = iota
	opening
	open
	closing // nothing new is accepted
	closed
)

// New returns a log for the directory dir of a volume, such as "t-0". There is no disk access
// before Open.
func New(h engine.Host, vol engine.VolumeID, dir string, cfg Config) *Log {
	l := &Log{h: h, vol: vol, dir: dir, cfg: cfg.normal(), maxCached: defaultMaxCached, maxPageEntries: pageEntries}
	if cfg.Warm {
		l.maxCached = math.MaxInt
	} else if h.Site("plog.cold").Hit() { // allowed: fewer entries stay in memory
		l.maxCached, l.maxPageEntries = 4, 2
	}
	l.timer.Class, l.timer.Fire = timers.Deferred, l.runDeferred
	l.flushTimer.Class, l.flushTimer.Fire = timers.LogFlush, func() { l.Sync(nil) }
	l.pendingDeletion.timer.Class, l.pendingDeletion.timer.Fire = timers.FileDeletion, l.deleteRenamed
	l.queue.onWritten = l.onWritten
	l.sync.onSynced = l.onSynced
	l.reads.onRead = l.onRead
	return l
}

// OnOffline sets the function that is called once, after the first write, sync or read that
// fails: the whole volume must then go offline until restart.
func (l *Log) OnOffline(f func(err error)) { l.onOffline = f }

// OnSynced sets the function that is called after each sync, except during TruncateFully, with
// the offset below which the log is durable. A truncation lowers this offset without a call.
func (l *Log) OnSynced(f func(end int64)) { l.onDurable = f }

// Offline reports whether the log is offline. It stays so until restart.
func (l *Log) Offline() bool { return l.failure != nil }

// Fail takes the log offline because its volume failed elsewhere. OnOffline is not called.
func (l *Log) Fail(err error) {
	if l.failure == nil {
		l.failure = err
		l.abandon()
	}
}

// fail takes the log offline after an operation of its own failed. Writes are neither retried
// nor rolled back: after a failed write or sync the content of the disk is unknown
// (LogDirFailureChannel in Kafka).
func (l *Log) fail(err error) {
	if l.failure != nil {
		return
	}
	l.failure = err
	l.h.Probe("plog.offline")
	l.h.Logf(engine.Error, "log %s: offline: %v", l.dir, err)
	if l.onOffline != nil {
		l.onOffline(err)
	}
	l.abandon()
}

// abandon fails all operations that were not passed to the host yet. It does so in a later
// event, because the caller may own one of them.
func (l *Log) abandon() {
	l.h.StopTimer(&l.flushTimer)
	l.later(func() {
		l.queue.abandon(l)
		l.sync.abandon()
		l.notifyStartSaved()
		l.loadNext()
	})
}

// usable returns the reason why nothing can be submitted, or nil.
func (l *Log) usable() error {
	switch {
	case l.failure != nil:
		return ErrOffline
	case l.state != open:
		return ErrClosed
	}
	return nil
}

// later calls f in a later event.
func (l *Log) later(f func()) {
	l.deferred = append(l.deferred, f)
	if !l.timer.Armed() {
		l.h.SetTimer(&l.timer, l.h.Now())
	}
}

func (l *Log) runDeferred() {
	fs := l.deferred
	l.deferred = nil
	for _, f := range fs {
		f()
	}
}

// SetConfig replaces the settings. They apply from the next append on.
func (l *Log) SetConfig(cfg Config) {
	was := l.cfg
	l.cfg = cfg.normal()
	if len(l.segs) > 0 {
		l.active().latest = appendedBytes{}
	}
	if l.state == open && l.failure == nil && (was.FlushMs != l.cfg.FlushMs || was.FlushRuns != l.cfg.FlushRuns) {
		l.h.StopTimer(&l.flushTimer)
		l.armFlushTimer()
	}
}

// Config returns the settings.
func (l *Log) Config() Config { return l.cfg }

// Dir is the log's directory on its volume.
func (l *Log) Dir() string { return l.dir }

// Volume is the volume that contains the log.
func (l *Log) Volume() engine.VolumeID { return l.vol }

// Start is the log start offset: nothing below it is served. The first segment may begin below
// it.
func (l *Log) Start() int64 { return l.start }

// FirstSegment is the offset at which the first segment begins, at or below Start.
func (l *Log) FirstSegment() int64 { return l.segs[0].base }

// SegmentBase is the base offset of the segment that contains an offset.
func (l *Log) SegmentBase(offset int64) int64 { return l.segs[l.segmentAt(offset)].base }

// End is the visible log end offset: every append below it has completed.
func (l *Log) End() int64 { return l.end }

// Next is the offset that the next submitted batch gets.
func (l *Log) Next() int64 { return l.next }

// Synced is the durable end: records below it survive a power failure.
func (l *Log) Synced() int64 { return min(l.synced, l.end) }

// Size is the number of bytes of all segments, including appends in progress.
func (l *Log) Size() int64 {
	n := int64(0)
	for _, s := range l.segs {
		n += s.size
	}
	return n
}

// Segments is the number of segments.
func (l *Log) Segments() int { return len(l.segs) }

// LastEpoch is the last entry of the epoch cache.
func (l *Log) LastEpoch() (epoch int32, ok bool) {
	e, ok := l.epochs.last()
	return e.Epoch, ok
}

// EndOffsetFor returns the end offset of a leader epoch in this log. If the log does not have
// this epoch, it returns the largest lower one and its end, or -1, -1 if that is undefined
// (LeaderEpochFileCache.endOffsetFor).
func (l *Log) EndOffsetFor(epoch int32) (e int32, end int64) {
	return l.epochs.endOffsetFor(epoch, l.end)
}

// AssignEpoch records that a leader epoch starts at an offset, before the first append of this
// epoch (Partition.makeLeader).
func (l *Log) AssignEpoch(epoch int32, start int64) {
	if l.epochs.assign(epoch, start) {
		l.saveEpochs()
	}
}

// Epochs is a copy of the epoch cache.
func (l *Log) Epochs() []view.EpochStart {
	return append([]view.EpochStart(nil), l.epochs.entries...)
}

// EpochAt is the leader epoch in which the record at an offset was appended.
func (l *Log) EpochAt(offset int64) (epoch int32, ok bool) { return l.epochs.at(offset) }

// Producer returns the state of one producer id.
func (l *Log) Producer(id int64) (Producer, bool) {
	p := l.producers.byID[id]
	if p == nil {
		return Producer{}, false
	}
	return p.view(), true
}

// Producers returns the state of all producer ids, sorted by id. It returns nil after a
// truncation until the state has been rebuilt.
func (l *Log) Producers() []Producer {
	if l.producers.stale {
		return nil
	}
	return l.producers.view()
}

// check verifies the cheap invariants. Every method that changes an offset calls it at its end.
func (l *Log) check() {
	if l.Start() > l.end || l.end > l.written || l.written > l.next {
		must.Fail("log %s: start %d <= end %d <= written %d <= next %d", l.dir, l.Start(), l.end, l.written, l.next)
	}
}
