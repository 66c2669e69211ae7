package replica

import (
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/engine/timers"
	"trial/internal/must"
)

// Role is the role of a replica in its partition.
type Role uint8

// The roles. A replica has none before its first registration, and while a new leadership
// waits for operations of the log to end.
const (
	RoleNone Role = iota
	RoleLeader
	RoleFollower
)

// Partition is the replica of one topic partition on one broker (Kafka's Partition). It
// calls no callback before its own state is consistent: ProduceWaiter.Done is called at
// the end of a call, Watcher.Wake in a later event.
type Partition struct {
	env  Env
	h    engine.Host
	tp   view.TP
	self int32
	log  *plog.Log

	opened  bool
	offline bool
	closed  bool
	removed bool // see Remove

	role           Role
	leaderID       int32
	leaderEpoch    int32 // -1 before the first registration
	partitionEpoch int32 // -1 before the first registration
	epochStart     int64 // leader only: log end offset when its epoch began
	replicas       []int32
	pending        *Registration // a leadership that waits for operations of the log to end

	hw           int64
	maxLeaderHW  int64      // the highest high watermark that leaders have sent
	electable    bool       // as a follower it is in the ISR or the ELR
	start        int64      // log start offset in the last fact
	deletedBelow int64      // leader only: records below it may be deleted permanently
	followers    []follower // leader only, in the order of replicas
	isr          isrState   // leader only

	stable           int64    // last stable offset in the last fact
	stableBelowHW    bool     // stable was below the high watermark
	batchesSinceFact int      // batches since the last fact with the producer state
	ops              int      // operations in progress: appends and truncations of the log, and a write pause
	fetcher          *Fetcher // started again when ops is 0 or the epoch has changed; nil if there is none
	onIdle           func()   // called once when ops is 0, before anything else begins
	refetchFrom      int64    // remove the segment with this offset when ops is 0; -1 none
	mutant           mutantREP01

	pause             writePause
	waiting           waiterList // appended, but not covered by the high watermark
	pendingDuplicates waiterList // duplicates whose original is still being appended
	ready             waiterList // decided: Done is called at the end of the call

	deletions   chain[*DeleteWaiter] // in order of arrival
	deleteReady chain[*DeleteWaiter] // decided
	inCallbacks bool

	changes   uint64 // counts calls of wake: everything that changes the result of a fetch
	watchers  watcherList
	woken     watcherList
	wakeTimer engine.Timer

	inRound bool       // its fetcher looks at it in the next round, see Fetcher.active
	facts   *lentFacts // nil unless facts are observed

	siteShort *engine.Site
	siteLate  *engine.Site
}

// New returns the replica of a partition on the broker self. The log must be open before
// the first Apply.
func New(env Env, tp view.TP, self int32, log *plog.Log) *Partition {
	p := &Partition{
		env: env, h: env.Host(), tp: tp, self: self, log: log,
		leaderID: -1, leaderEpoch: -1, partitionEpoch: -1, refetchFrom: -1,
	}
	p.siteShort = p.h.Site("fetch.short")
	p.siteLate = p.h.Site("isr.late")
	p.wakeTimer.Class, p.wakeTimer.Fire = timers.Deferred, p.deliverWakes
	p.isr.timer.Class, p.isr.timer.Fire = timers.AlterPartition, p.retryAlter
	p.pause.timer.Class, p.pause.timer.Fire = timers.Deferred, p.onPauseIdle
	return p
}

// Opened is called when recovery of the log has ended. clean means that the last shutdown
// was clean. hw is the high watermark in the checkpoint, -1 without one. If Opened was not
// called before the first Apply, that calls Opened(false, -1).
func (p *Partition) Opened(clean bool, hw int64) {
	if p.opened || p.log.Offline() {
		return
	}
	p.opened = true
	p.hw = min(max(hw, p.log.Start()), p.log.End())
	p.log.Committed(p.hw)
	p.start, p.stable = p.log.Start(), p.hw
	if p.h.Observed() {
		p.h.Emit(view.LogOpened{
			TP: p.tp, Volume: int32(p.log.Volume()), Start: p.log.Start(), End: p.log.End(), HW: p.hw, Clean: clean,
			Epochs: p.log.Epochs(), Batches: p.log.Batches(),
		})
		p.emitProducers()
		p.emitStable()
	}
	if p.storedStart() < p.start {
		// Recovery has derived this offset from the leader epochs. Until it is stored,
		// this replica reports the lower one, and no leader adds it to the ISR.
		p.env.StoreStart(p.tp, p.finish)
	}
}

// TP names the partition.
func (p *Partition) TP() view.TP { return p.tp }

// Role is the current role of this replica.
func (p *Partition) Role() Role { return p.role }

// LeaderID is the leader in the last registration, -1 for none.
func (p *Partition) LeaderID() int32 { return p.leaderID }

// LeaderEpoch is the leader epoch in the last registration, -1 for none.
func (p *Partition) LeaderEpoch() int32 { return p.leaderEpoch }

// PartitionEpoch is the partition epoch in the last registration.
func (p *Partition) PartitionEpoch() int32 { return p.partitionEpoch }

// HW is the high watermark.
func (p *Partition) HW() int64 { return p.hw }

// Log is the partition's log.
func (p *Partition) Log() *plog.Log { return p.log }

// Offline reports whether the log has failed: every request gets KAFKA_STORAGE_ERROR.
func (p *Partition) Offline() bool { return p.offline || p.log.Offline() }

// Gone reports whether this replica is closed or offline. Its state will not change any
// more.
func (p *Partition) Gone() bool { return p.closed || p.Offline() }

// ISR is the committed ISR on a leader, in ascending order; nil on others. The caller must
// not change it.
func (p *Partition) ISR() []int32 { return p.isr.committed }

// MaximalISR returns a copy of the ISR with a proposed new member; nil if this replica is
// not the leader.
func (p *Partition) MaximalISR() []int32 {
	return append([]int32(nil), p.isr.maximal()...)
}

// MarkOffline is called when the volume of this partition has failed. Every waiting
// produce fails with KAFKA_STORAGE_ERROR.
func (p *Partition) MarkOffline() {
	if p.offline || p.closed {
		return
	}
	p.offline = true
	p.pending = nil
	p.isr.clear(p.h)
	p.failWaiting(codeStorageError)
	p.wakeAll()
	p.finish()
}

// Remove is Close for a replica that was deleted or reassigned.
func (p *Partition) Remove() {
	p.removed = true
	p.Close()
}

// Close ends this replica. Every waiting produce fails, and
// watchers are woken. Appends in progress still report their end.
func (p *Partition) Close() {
	if p.closed {
		return
	}
	p.role = RoleNone
	p.closed = true
	p.pending = nil
	p.isr.clear(p.h)
	p.failWaiting(codeNotLeader)
	p.wakeAll()
	p.finish()
}

// finish ends every call from outside. It runs the callbacks of decided produces and
// checks the invariants.
func (p *Partition) finish() {
	p.runCallbacks()
	if !p.deletions.empty() {
		p.completeDeletions()
	}
	// Not must.Hold: its arguments would be allocated on every event.
	if p.opened && !p.Offline() && (p.hw < p.log.Start() || p.hw > p.log.End()) {
		must.Fail("%v: high watermark %d outside the log [%d, %d)", p.tp, p.hw, p.log.Start(), p.log.End())
	}
}

// opDone ends an append or a truncation. After the last one a postponed leadership begins,
// and the fetcher continues.
func (p *Partition) opDone() {
	if p.ops--; p.ops < 0 {
		must.Fail("%v: more log operations have ended than were started", p.tp)
	}
	if p.ops == 0 {
		p.onLogIdle()
	}
	p.checkPauseIdle()
}

func (p *Partition) onLogIdle() {
	if then := p.onIdle; then != nil {
		p.onIdle = nil
		if then(); p.ops > 0 {
			return
		}
	}
	if p.offline || p.closed {
		return
	}
	if p.pending != nil {
		reg := *p.pending
		p.pending = nil
		p.becomeLeader(reg)
		return
	}
	if p.bugREP01Truncate() {
		return
	}
	if at := p.refetchFrom; at >= 0 && p.role == RoleFollower {
		if p.refetchFrom = -1; at < p.log.End() {
			p.Refetch(at)
			return
		}
	}
	p.scheduleFetch()
}

func (p *Partition) scheduleFetch() {
	if p.fetcher == nil {
		return
	}
	if !p.inRound {
		p.fetcher.reviewAt = 0
	}
	p.fetcher.scheduleRound()
}
