package txn

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/engine/timers"
	"trial/internal/must"
)

// Coordinator is the transaction coordinator for one partition of __transaction_state
// (TransactionCoordinator, TransactionStateManager). It implements coord.StateMachine.
type Coordinator struct {
	env Env
	log coord.Writer

	epoch    int32 // leader epoch of the partition
	end      int64 // offset after the last applied record
	loaded   bool
	ready    bool // requests are served
	unloaded bool

	txns map[string]*txn
	all  []*txn // the same transactional ids; the last one moves to an index that becomes free

	pendingRequests []*pendingRequest
	markerQueues    []*markerQueue // by broker, in the order in which they were created
	retries         []func()
	retryTimer      engine.Timer
	abortTimer      engine.Timer // next check for transactions that exceeded their timeout
	removeTimer     engine.Timer // next check for expired transactional ids

	misplaced []*txn // loaded from a wrong partition and not moved yet, see Moved

	highEpochs        *engine.Site // buggify: a transactional id starts with an epoch close to the maximum
	stateEmitted      bool         // the checkers have received the complete state
	changesSinceState int          // committed changes since then
}

var _ coord.StateMachine = (*Coordinator)(nil)

// txn is the state of one transactional id.
type txn struct {
	name  string
	index int // index in Coordinator.all

	metadata              // state after all records of the log
	committed    metadata // state after the committed records, which responses may show
	pendingWrite bool     // the last change is not committed yet
	offset       int64    // of its last record

	// lastProducer is the producer id and epoch before their last change. If the producer did
	// not receive the response, it repeats the request with these values (KIP-360). As in Kafka, they are
	// not in the log.
	lastProducer producer
	unmarked     []partition // partitions without a marker yet, after PrepareCommit or PrepareAbort
	superseded   bool        // a partition has rejected its marker, so a newer coordinator completes the transaction
	misplaced    bool        // the id belongs to another partition, see Moved
}

// transitionInProgress reports whether a change is in progress
// (TransactionMetadata.pendingTransitionInProgress). As in Kafka, it lasts until the markers are written.
func (t *txn) transitionInProgress() bool { return t.pendingWrite || t.prepared() }

// New returns the coordinator of a partition whose log is loaded next.
func New(env Env, w coord.Writer) *Coordinator {
	c := &Coordinator{env: env, log: w, txns: map[string]*txn{}, highEpochs: env.Site("txn.epoch.high")}
	c.retryTimer.Class, c.retryTimer.Fire = timers.CoordinatorRetry, c.onRetry
	c.abortTimer.Class, c.abortTimer.Fire = timers.TxnTimeout, c.abortTimedOut
	c.removeTimer.Class, c.removeTimer.Fire = timers.TxnIDExpiration, c.removeExpired
	return c
}

// Apply applies a record of the log to the state.
func (c *Coordinator) Apply(e *coord.Entry) {
	c.end = e.Offset + 1
	name, m, err := decode(e.Record)
	if err != nil {
		level := engine.Error
		if errors.Is(err, errUnknownVersion) {
			level = engine.Warn
		}
		c.env.Logf(level, "transaction log: skipped the record at offset %d: %v", e.Offset, err)
		return
	}
	t := c.txns[name]
	if m.state == dead && !c.loaded {
		if t != nil {
			c.removeID(t)
		}
		return
	}
	if t == nil {
		t = &txn{name: name, index: len(c.all), committed: initialMetadata, lastProducer: noProducer}
		c.txns[name] = t
		c.all = append(c.all, t)
	}
	t.metadata, t.offset = m, e.Offset
}

// ApplyMarker does nothing: this partition has no transactional records.
func (c *Coordinator) ApplyMarker(coord.Marker) {}

func (c *Coordinator) removeID(t *txn) {
	last := c.all[len(c.all)-1]
	c.all[t.index], last.index = last, t.index
	c.all[len(c.all)-1] = nil
	c.all = c.all[:len(c.all)-1]
	delete(c.txns, t.name)
}

// Loaded starts the coordinator after the log was loaded. The last records may not be committed yet and may still be lost, but a
// marker cannot be undone. Kafka does not wait for them (TransactionStateManager.loadTransactionsForTxnTopicPartition).
func (c *Coordinator) Loaded(leaderEpoch int32) {
	c.loaded, c.epoch = true, leaderEpoch
	if c.env.Settings().Repaired {
		c.whenCommitted(c.start)
		return
	}
	for _, t := range c.all {
		if t.offset >= c.log.Committed() {
			c.emitWeakness(weakness.UncommittedDecision, t)
		}
	}
	c.start()
}

func (c *Coordinator) start() {
	c.ready = true
	for _, t := range c.all {
		t.committed = t.metadata
		c.startRemoveTimer()
	}
	c.emitState()
	c.findMisplaced()
	for _, t := range c.all {
		switch {
		case t.misplaced:
		case t.open():
			c.startAbortTimer()
		case t.prepared():
			c.env.Probe("txn.decision.inherited")
			c.startMarkers(t)
		}
	}
	c.sendMarkers()
}

// Unload stops the coordinator.
func (c *Coordinator) Unload() {
	c.unloaded = true
	c.env.StopTimer(&c.retryTimer)
	c.env.StopTimer(&c.abortTimer)
	c.env.StopTimer(&c.removeTimer)
	requests := c.pendingRequests
	c.pendingRequests = nil
	for _, r := range requests {
		r.index = -1
		r.respond(errorResult(kerr.NotCoordinator))
	}
}

// change is a new state of a transactional id.
type change struct {
	name string
	metadata
	misplaced    bool     // the id moves between two partitions, so every state is allowed
	lastProducer producer // that of the id before the change; write sets it
}

// write appends changes to the log, all or none, and reports whether it could. It calls respond with the
// error code for the client.
func (c *Coordinator) write(respond func(code int16), changes ...change) bool {
	b := coord.Batch{ProducerID: -1, ProducerEpoch: -1}
	version := c.env.TransactionVersion()
	for i := range changes {
		m := &changes[i]
		from := empty
		if t := c.txns[m.name]; t != nil {
			from, m.lastProducer = t.state, t.lastProducer
			must.Hold(!t.pendingWrite, "transactional id %q: change to %v while another change is in progress", m.name, m.state)
		}
		must.Hold(m.misplaced || validTransition(from, m.state), "transactional id %q: invalid state transition from %v to %v", m.name, from, m.state)
		b.Records = append(b.Records, encode(m.name, &m.metadata, version))
		b.Timeout = clock.Ms(int64(m.timeoutMs)) // TransactionStateManager.appendTransactionToLog; 0 for tombstones
	}
	code := c.log.Write(b, func(code int16) {
		if code == 0 {
			c.applyCommitted(changes)
		} else {
			c.onWriteTimeout(changes)
		}
		respond(code)
	})
	if code != 0 {
		respond(code)
		return false
	}
	for i := range changes {
		t := c.txns[changes[i].name]
		t.pendingWrite = true
		if t.committed.state == ongoing && !t.open() && c.env.Observed() {
			c.env.Emit(view.TxnEndStarted{ID: t.name})
		}
	}
	return true
}

// onWriteTimeout handles changes that remain in the log, and may still be committed. Kafka returns to the old state, except at the
// end of a transaction, whose write it repeats (TransactionStateManager.appendTransactionToLog).
func (c *Coordinator) onWriteTimeout(changes []change) {
	c.env.Probe("txn.write.uncertain")
	if first := c.txns[changes[0].name]; c.env.Settings().Repaired || changes[0].misplaced || first.committed.prepared() || first.offset < c.log.Committed() {
		c.whenCommitted(func() { c.applyCommitted(changes) })
		return
	}
	for i := range changes {
		t := c.txns[changes[i].name]
		c.emitWeakness(weakness.ForgottenWrite, t)
		t.pendingWrite, t.metadata, t.lastProducer = false, t.committed, changes[i].lastProducer
		switch {
		case t.id < 0:
			c.removeID(t)
		case t.open():
			c.startAbortTimer()
		default:
			c.startRemoveTimer()
		}
	}
}

// applyCommitted stores committed changes and starts what follows from them, such as the markers of a
// prepared transaction.
func (c *Coordinator) applyCommitted(changes []change) {
	for i := range changes {
		t := c.txns[changes[i].name]
		was := t.committed
		t.pendingWrite, t.committed = false, t.metadata
		c.emitChange(t, &was)
		switch {
		case t.state == dead:
			c.removeID(t)
		case t.prepared():
			c.startMarkers(t)
		case t.misplaced:
			c.endMisplaced(t)
		case t.open():
			c.startAbortTimer()
		default:
			c.startRemoveTimer()
		}
	}
	c.sendMarkers()
	c.emitState()
}

// whenCommitted calls then after all records that were written so far are committed.
func (c *Coordinator) whenCommitted(then func()) {
	c.log.WhenCommitted(func(code int16) {
		if code == 0 {
			then()
			return
		}
		c.retryLater(func() { c.whenCommitted(then) })
	})
}

// retryBackoff is the time between two attempts of an operation that must succeed eventually.
const retryBackoff = 100 * clock.Millisecond

// retryLater calls f after the backoff, unless the coordinator is unloaded before.
func (c *Coordinator) retryLater(f func()) {
	if len(c.retries) == 0 {
		c.env.SetTimer(&c.retryTimer, c.env.Now().Add(retryBackoff))
	}
	c.retries = append(c.retries, f)
}

func (c *Coordinator) onRetry() {
	list := c.retries
	c.retries = nil
	for _, f := range list {
		f()
	}
	c.sendMarkers()
}
