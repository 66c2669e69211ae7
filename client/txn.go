package client

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client/internal/sequence"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// Errors of a transactional producer for a call that is not allowed in its state, or for a
// transaction that cannot be committed.
var (
	ErrNotTransactional = errors.New("the producer has no transactional.id")
	ErrNoTransaction    = errors.New("no transaction is open")
	ErrOpenTransaction  = errors.New("a transaction is open")
	ErrMustAbort        = errors.New("the transaction can only be aborted")
	ErrAborted          = errors.New("the transaction was aborted before the message was sent")
	ErrFenced           = errors.New("the producer can no longer be used: create another one with its transactional.id")
)

// TxnResult is the result of a call about a transaction.
type TxnResult struct {
	// Outcome is OK (done), Fail (certainly not done) or Info (unknown). After Info the transaction
	// has certainly ended only when another producer with the same transactional id has initialized.
	Outcome history.Outcome
	Err     error
	// MustAbort reports that the transaction is still open and can only be aborted.
	MustAbort bool
}

// txn is the transaction state of a producer (TransactionManager).
type txn struct {
	p     *Producer
	state txnState
	id    string
	v2    bool // transaction.version 2 (KIP-890): brokers add partitions, and each EndTxn returns a new epoch

	parts       []*sendQueue // in the transaction
	adding      []*sendQueue // version 1 only: sent to the coordinator, but not confirmed yet
	addInFlight bool         // an AddPartitionsToTxn request is in progress
	offsetsSent bool         // offsets were sent
	bump        bool         // the next transaction needs another producer epoch (version 1)
	unanswered  int          // Cluster.unanswered when this producer epoch began

	ending   *ending
	timedOut *ending // the call whose timeout has caused txnFatal; the program may repeat it
	calls    []*coordinatorCall
	nodes    [2]int32 // coordinators of groups and transactions, -1 unknown
}

type txnState uint8

const (
	txnNew       txnState = iota // before InitTransactions
	txnReady                     // no transaction is open
	txnOpen                      // records may be sent
	txnMustAbort                 // a part of the transaction has failed
	txnEnding
	txnFatal
)

// ending is a requested commit or abort.
type ending struct {
	commit  bool
	sent    bool // EndTxn was sent
	unknown bool // an earlier call may have had an effect
	done    func(r TxnResult)
}

func newTxn(p *Producer) *txn {
	return &txn{p: p, id: p.cfg.TransactionalID, nodes: [2]int32{-1, -1}}
}

// InitTransactions makes this producer the current one of its transactional id. A transaction that
// an earlier producer left open is ended first (InitProducerId).
func (p *Producer) InitTransactions(done func(r TxnResult)) {
	t := p.txn
	switch {
	case t == nil:
		p.c.later(func() { done(TxnResult{Outcome: history.Fail, Err: ErrNotTransactional}) })
	case t.state != txnNew:
		p.c.later(func() { done(TxnResult{Outcome: history.Fail, Err: ErrOpenTransaction}) })
	default:
		t.initID(-1, -1, done)
	}
}

// initID requests a producer id and epoch. If the current ones are given, it gets the next epoch
// (KIP-360).
func (t *txn) initID(id int64, epoch int16, done func(r TxnResult)) {
	t.send(&coordinatorCall{kind: 1, key: t.id, max: -1, build: func() kmsg.Request {
		req := kmsg.NewPtrInitProducerIDRequest()
		req.TransactionalID, req.TransactionTimeoutMillis = &t.id, int32(t.p.cfg.TransactionTimeout.Ms())
		req.ProducerID, req.ProducerEpoch = id, epoch
		return req
	}, code: func(r kmsg.Response) int16 { return r.(*kmsg.InitProducerIDResponse).ErrorCode }, done: func(r kmsg.Response, code int16, unknown bool) {
		if code != codeNone {
			if code != codeRequestTimedOut || t.state != txnNew {
				t.state = txnFatal
			}
			done(failed(code, unknown))
			return
		}
		resp := r.(*kmsg.InitProducerIDResponse)
		t.v2 = t.p.c.txnVersion >= 2 && t.p.c.cfg.cap(int16(kmsg.EndTxn), endTxnV2) == endTxnV2
		t.setProducerID(resp.ProducerID, resp.ProducerEpoch)
		t.state = txnReady
		done(TxnResult{Outcome: history.OK})
	}})
}

// setProducerID sets another producer id or epoch, in which all sequence numbers restart.
func (t *txn) setProducerID(id int64, epoch int16) {
	p := t.p
	if id == p.pid && epoch == p.epoch {
		return
	}
	p.pid, p.epoch, t.bump, t.unanswered = id, epoch, false, p.c.unanswered
	for _, q := range p.queues {
		q.seq = sequence.New()
	}
}

func failed(code int16, unknown bool) TxnResult {
	r := TxnResult{Outcome: history.Fail, Err: kafkaError(code)}
	if unknown {
		r.Outcome = history.Info
	}
	return r
}

// refusal returns why nothing can be added to a transaction. As in Java, an earlier error comes before the lack of a transaction
// (TransactionManager.maybeFailWithError). t may be nil.
func (t *txn) refusal() error {
	switch {
	case t == nil:
		return ErrNotTransactional
	case t.state == txnMustAbort:
		return ErrMustAbort
	case t.state == txnFatal:
		return ErrFenced
	}
	return ErrNoTransaction
}

// BeginTransaction opens a transaction. All messages sent from now on belong to it.
func (p *Producer) BeginTransaction() error {
	switch t := p.txn; {
	case t == nil:
		return ErrNotTransactional
	case t.state == txnFatal:
		return ErrFenced
	case t.state != txnReady:
		return ErrOpenTransaction
	default:
		t.state, t.parts, t.adding, t.offsetsSent = txnOpen, t.parts[:0], t.adding[:0], false
		return nil
	}
}

// EndTransaction commits the open transaction after all its messages have been acknowledged, or
// aborts it. If the result has MustAbort, call it again to abort. After REQUEST_TIMED_OUT the same
// call may be repeated, as in Java; all other calls fail until it has succeeded.
func (p *Producer) EndTransaction(commit bool, done func(r TxnResult)) {
	t := p.txn
	refuse := func(err error, abort bool) {
		p.c.later(func() { done(TxnResult{Outcome: history.Fail, Err: err, MustAbort: abort}) })
	}
	switch {
	case t == nil:
		refuse(ErrNotTransactional, false)
	case t.timedOut != nil && t.timedOut.commit == commit:
		t.ending = &ending{commit: commit, done: done, unknown: t.timedOut.unknown}
		t.state, t.timedOut = txnEnding, nil
		p.wake(p.h.Now())
	case t.state == txnFatal:
		refuse(ErrFenced, false)
	case t.state == txnMustAbort && commit:
		refuse(ErrMustAbort, true)
	case t.state != txnOpen && t.state != txnMustAbort:
		refuse(ErrNoTransaction, false)
	default:
		t.state = txnEnding
		t.ending = &ending{commit: commit, done: done}
		p.wake(p.h.Now())
	}
}

// FailTransaction makes the open transaction one that can only be aborted, which drops its unsent messages. Java's producer
// does so after every error of a send (KafkaProducer.doSend).
func (p *Producer) FailTransaction() {
	p.txn.mustAbort()
	p.wake(p.h.Now())
}

// mustAbort notes that a part of the open transaction has failed.
func (t *txn) mustAbort() {
	switch t.state {
	case txnOpen:
		t.state = txnMustAbort
	case txnEnding:
		if e := t.ending; e != nil && e.commit && !e.sent {
			t.state, t.ending = txnMustAbort, nil
			t.p.c.later(func() { e.done(TxnResult{Outcome: history.Fail, Err: ErrMustAbort, MustAbort: true}) })
		}
	}
}

// fatal ends the producer's transactions permanently.
func (t *txn) fatal(code int16) {
	t.state = txnFatal
	t.drop(true)
	if e := t.ending; e != nil && !e.sent {
		t.ending = nil
		t.p.c.later(func() { e.done(TxnResult{Outcome: history.Fail, Err: kafkaError(code)}) })
	}
}

// onMessagesFailed is called when messages of the transaction have failed.
func (t *txn) onMessagesFailed(code int16) {
	if t.state == txnFatal {
		return
	}
	switch code {
	case codeProducerFenced, codeInvalidProducerIDMapping, codeClusterAuthorization, codeUnsupportedVersion, codeTxnAuthorization:
		t.fatal(code)
	default:
		t.bump = true // the sequence numbers of the failed batches are missing
		t.mustAbort()
	}
}

// run sends the commit or abort when every message has its result.
func (t *txn) run() {
	e := t.ending
	t.abandon() // batches that were queued for a retry
	if e == nil || e.sent {
		return
	}
	p := t.p
	if p.outstanding > 0 { // this includes batches that expired in flight
		return
	}
	if len(t.calls) > 0 { // requests that add partitions and offsets to the transaction
		return
	}
	if e.sent = true; len(t.parts) == 0 && !t.offsetsSent && !(t.v2 && !e.commit) {
		p.c.later(func() { t.ended(e, nil, codeNone, false) }) // the coordinator has no such transaction
		return
	}
	t.send(&coordinatorCall{kind: 1, key: t.id, max: t.maxVersion(4), build: func() kmsg.Request {
		req := kmsg.NewPtrEndTxnRequest()
		req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Commit = t.id, p.pid, p.epoch, e.commit
		return req
	}, code: func(r kmsg.Response) int16 { return r.(*kmsg.EndTxnResponse).ErrorCode }, done: func(r kmsg.Response, code int16, unknown bool) {
		resp, _ := r.(*kmsg.EndTxnResponse)
		t.ended(e, resp, code, unknown)
	}})
}

// endTxnV2 is the first version of EndTxn for transactions of version 2.
const endTxnV2 = 5

// maxVersion returns the highest version of a request: v1 with transaction version 1, otherwise no limit.
func (t *txn) maxVersion(v1 int16) int16 {
	if t.v2 {
		return -1
	}
	return v1
}

func (t *txn) ended(e *ending, resp *kmsg.EndTxnResponse, code int16, unknown bool) {
	t.ending, unknown = nil, unknown || e.unknown
	if code == codeRequestTimedOut && t.state != txnFatal {
		t.timedOut, e.unknown = e, unknown
	}
	switch {
	case t.state == txnFatal && code == codeNone: // this transaction has ended, but the producer cannot start another one
		e.done(TxnResult{Outcome: history.OK})
		return
	case code == codeTransactionAbortable && e.commit:
		t.state = txnMustAbort
		r := failed(code, unknown)
		r.MustAbort = true
		e.done(r)
		return
	case code != codeNone:
		t.state = txnFatal
		e.done(failed(code, unknown))
		return
	}
	if resp != nil && resp.Version >= endTxnV2 && resp.ProducerID >= 0 {
		t.setProducerID(resp.ProducerID, resp.ProducerEpoch)
	}
	if t.bump && t.p.c.lacks(kmsg.InitProducerID, initProducerIDBumps) { // only a new producer gets another epoch
		t.state = txnFatal
		e.done(TxnResult{Outcome: history.OK})
		return
	}
	if t.bump { // version 1, after an abort
		t.initID(t.p.pid, t.p.epoch, e.done)
		return
	}
	if t.mustRenew() { // if that fails, this transaction has still ended
		t.initID(t.p.pid, t.p.epoch, func(TxnResult) { e.done(TxnResult{Outcome: history.OK}) })
		return
	}
	t.state = txnReady
	e.done(TxnResult{Outcome: history.OK})
}

// abandon drops batches that need not be sent. After a fatal error these are all batches. In a
// transaction that can only be aborted, these are the batches without a sequence number. The others
// are sent until they have a result (RecordAccumulator.abortBatches, abortUndrainedBatches).
func (t *txn) abandon() {
	if t.state == txnFatal || t.state == txnMustAbort || t.ending != nil && !t.ending.commit {
		t.drop(t.state == txnFatal)
	}
}

func (t *txn) drop(all bool) {
	p := t.p
	for _, topic := range p.topics {
		waiting := topic.pending
		topic.pending = nil
		for _, w := range waiting {
			p.buffered -= w.m.sizeBound()
			p.complete(w.m, Result{Outcome: history.Fail, Offset: -1, LeaderEpoch: -1, Partition: w.m.Partition, Err: ErrAborted, Code: codeOf(ErrAborted)})
		}
	}
	for i := 0; i < len(p.queues); i++ {
		q := p.queues[i]
		for n := 0; n < len(q.waiting) && !p.closed; {
			if q.waiting[n].Sequenced && !all {
				n++
				continue
			}
			b := q.take(n)
			p.failBatch(q, b, ErrAborted, false)
			p.recycle(b)
		}
	}
}

// maySend reports whether batches of a partition may be sent: the partition must belong to the
// transaction, confirmed by the coordinator with version 1 (isSendToPartitionAllowed).
func (t *txn) maySend(q *sendQueue) bool {
	return t.state != txnFatal && slices.Contains(t.parts, q)
}

// addPartition adds a partition to the open transaction, with its first record (maybeAddPartition).
func (t *txn) addPartition(q *sendQueue) {
	switch {
	case slices.Contains(t.parts, q) || slices.Contains(t.adding, q):
	case t.v2:
		t.parts = append(t.parts, q) // the broker sends it to the coordinator
	default:
		t.adding = append(t.adding, q)
		t.sendPartitions()
	}
}

// sendPartitions sends new partitions to the coordinator before their first record (AddPartitionsToTxn). One
// request has all of them, because the coordinator handles one request of a transaction at a time.
func (t *txn) sendPartitions() {
	if t.addInFlight || len(t.adding) == 0 {
		return
	}
	t.addInFlight = true
	asked := 0
	t.send(&coordinatorCall{kind: 1, key: t.id, max: 3, first: len(t.parts) == 0, build: func() kmsg.Request {
		asked = len(t.adding)
		return t.addRequest()
	}, code: func(r kmsg.Response) int16 {
		worst := int16(codeNone)
		for _, topic := range r.(*kmsg.AddPartitionsToTxnResponse).Topics {
			for _, p := range topic.Partitions { // after an error for one partition the others have OPERATION_NOT_ATTEMPTED
				if worst == codeNone || worst == kerr.OperationNotAttempted.Code {
					worst = p.ErrorCode
				}
			}
		}
		return worst
	}, done: func(_ kmsg.Response, code int16, unknown bool) {
		t.addInFlight = false
		if code == codeNone || unknown { // if unknown, an abort must write markers to them
			t.parts = append(t.parts, t.adding[:asked]...)
		}
		if code != codeNone {
			t.adding = t.adding[:0]
			t.handleError(code)
			return
		}
		t.adding = slices.Delete(t.adding, 0, asked)
		t.sendPartitions()
	}})
}

func (t *txn) addRequest() kmsg.Request {
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.TransactionalID, req.ProducerID, req.ProducerEpoch = t.id, t.p.pid, t.p.epoch
	for _, q := range t.adding {
		i := slices.IndexFunc(req.Topics, func(rt kmsg.AddPartitionsToTxnRequestTopic) bool { return rt.Topic == q.topic.name })
		if i < 0 {
			rt := kmsg.NewAddPartitionsToTxnRequestTopic()
			rt.Topic = q.topic.name
			i = len(req.Topics)
			req.Topics = append(req.Topics, rt)
		}
		req.Topics[i].Partitions = append(req.Topics[i].Partitions, q.partition)
	}
	return req
}

// handleError handles an error within the open transaction.
func (t *txn) handleError(code int16) {
	switch code {
	case codeProducerFenced, codeInvalidProducerEpoch, codeInvalidTxnState, codeInvalidProducerIDMapping, codeTxnAuthorization:
		t.fatal(code)
	default:
		t.mustAbort()
	}
}

// coordinatorCall is a request to a coordinator. It is retried until the response is final.
type coordinatorCall struct {
	t        *txn
	kind     int8 // of the coordinator: 0 group, 1 transaction
	key      string
	max      int16
	first    bool // it adds the first partitions of a transaction
	build    func() kmsg.Request
	code     func(r kmsg.Response) int16
	done     func(r kmsg.Response, code int16, unknown bool)
	deadline clock.Instant
	fails    int
	unknown  bool // an attempt may have had an effect
	timer    engine.Timer
}

func (t *txn) send(c *coordinatorCall) {
	c.t, c.deadline = t, t.p.h.Now().Add(t.p.cfg.MaxBlock)
	c.timer.Class, c.timer.Fire = timers.TxnRequest, c.attempt
	t.calls = append(t.calls, c)
	t.p.h.SetTimer(&c.timer, t.p.h.Now())
}

func (c *coordinatorCall) attempt() {
	t := c.t
	p := t.p
	if p.closed {
		return
	}
	if !p.h.Now().Before(c.deadline) {
		c.end(nil, codeRequestTimedOut)
		return
	}
	if t.nodes[c.kind] < 0 {
		findCoordinator(p.c, c.kind, c.key, func(node int32, code int16) {
			if code != codeNone {
				c.retry(code)
				return
			}
			t.nodes[c.kind] = node
			c.attempt()
		})
		return
	}
	left := min(p.cfg.RequestTimeout, c.deadline.Sub(p.h.Now()))
	p.c.submitCoordinator(t.nodes[c.kind], &call{req: c.build(), timeout: left, max: c.max, done: func(r *Reply) {
		code := codeOf(r.Err)
		if r.Err == nil {
			code = c.code(r.Resp)
		}
		c.unknown = c.unknown || r.Sent && (r.Err != nil || p.c.mayHaveCommitted(code))
		switch {
		case p.closed:
		case code == kerr.NotCoordinator.Code || code == kerr.CoordinatorNotAvailable.Code || r.Err != nil && r.Err != ErrNoVersion:
			// The coordinator may have written the change before it lost this role.
			c.unknown = c.unknown || r.Err == nil
			t.nodes[c.kind] = -1
			c.retry(code)
		case retriable(code):
			c.retry(code)
		default:
			c.end(r.Resp, code)
		}
	}})
}

// retry retries after a back-off, which doesn't grow while the transaction is changing. Java shortens it only for the
// AddPartitionsToTxn that begins a transaction, because the previous one completes soon (ADD_PARTITIONS_RETRY_BACKOFF_MS).
func (c *coordinatorCall) retry(code int16) {
	p := c.t.p
	pause := backoff(p.cfg.RetryBackoff, p.cfg.RetryBackoffMax, c.fails, p.rng)
	if code != kerr.ConcurrentTransactions.Code {
		c.fails++
	} else if c.first {
		pause = min(pause, 20*clock.Millisecond)
	}
	p.h.SetTimer(&c.timer, min(p.h.Now().Add(pause), c.deadline))
}

func (c *coordinatorCall) end(r kmsg.Response, code int16) {
	t := c.t
	t.calls = slices.DeleteFunc(t.calls, func(o *coordinatorCall) bool { return o == c })
	c.done(r, code, c.unknown && code != codeNone)
	t.p.wake(t.p.h.Now())
}

func (t *txn) close() {
	for _, c := range t.calls {
		t.p.h.StopTimer(&c.timer)
	}
	t.calls = nil
}
