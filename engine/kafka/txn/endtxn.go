package txn

import (
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// endTxnRequest is an EndTxn request in progress.
type endTxnRequest struct {
	name         string
	sender       producer
	prepareState state // prepareCommit or prepareAbort
	respond      func(r result)
}

// completeState returns the state after the markers are written.
func (e *endTxnRequest) completeState() state { return e.prepareState + completeCommit - prepareCommit }

// EndTxn commits or aborts a transaction (TransactionCoordinator.handleEndTransaction). Since request
// version 5 the client uses transaction.version 2.
func (c *Coordinator) EndTxn(req *kmsg.EndTxnRequest, done func(*kmsg.EndTxnResponse)) {
	e := &endTxnRequest{name: req.TransactionalID, sender: producer{req.ProducerID, req.ProducerEpoch}, prepareState: prepareAbort}
	if req.Commit {
		e.prepareState = prepareCommit
	}
	e.respond = c.trackRequest(func(r result) {
		resp := kmsg.NewPtrEndTxnResponse()
		resp.Version, resp.ErrorCode = req.Version, wire.CodeFor(kmsg.EndTxn, req.Version, r.code)
		resp.ProducerID, resp.ProducerEpoch = r.id, r.epoch
		done(resp)
	})
	switch {
	case e.name == "":
		e.respond(errorResult(kerr.InvalidRequest))
	case !c.ready:
		e.respond(errorResult(kerr.CoordinatorLoadInProgress))
	case c.txns[e.name] == nil:
		e.respond(errorResult(kerr.InvalidProducerIDMapping))
	case req.Version > 4:
		c.endTransactionV2(e, -1)
	default:
		c.emitOldEnd(e.name)
		c.endTransactionV1(e)
	}
}

// endTransactionV1 follows the rules before KIP-890 (endTransactionWithTV1). The next transaction has the
// same epoch, so a delayed request may end the wrong transaction.
func (c *Coordinator) endTransactionV1(e *endTxnRequest) {
	t := c.txns[e.name]
	switch {
	case t.committed.id != e.sender.id:
		e.respond(errorResult(kerr.InvalidProducerIDMapping))
	case e.sender.epoch != t.committed.epoch:
		e.respond(errorResult(kerr.ProducerFenced))
	case t.transitionInProgress():
		e.respond(errorResult(kerr.ConcurrentTransactions))
	case t.state == ongoing:
		m := t.metadata
		m.previousID, m.state, m.updatedMs, m.clientVersion = m.id, e.prepareState, c.env.WallMs(), 0
		c.writeChange(e.name, m, t.lastProducer, func(code int16) { e.respond(result{code, noProducer}) })
	case t.state == e.completeState():
		e.respond(result{0, noProducer})
	default:
		e.respond(errorResult(kerr.InvalidTxnState))
	}
}

// endTransactionV2 follows the rules of transaction.version 2 (KIP-890 part 2). The end of a transaction
// increases the epoch, and the response contains the next one. So a repeated request is recognised by
// the previous epoch.
//
//	               abort               commit
//	               repeated  current   repeated  current
//	Ongoing        fenced    end       fenced    end
//	Empty          fenced    abort     fenced    invalid
//	CompleteAbort  ok        abort     invalid   invalid
//	CompleteCommit invalid   abort     ok        invalid
//
// An abort without a transaction is allowed, because the client may not know whether one exists: its
// produce request may have been lost before or after the transaction was started.
func (c *Coordinator) endTransactionV2(e *endTxnRequest, newID int64) {
	t := c.txns[e.name]
	if t.transitionInProgress() { // check this first: the producer may have received a new producer id before its change is committed here
		e.respond(errorResult(kerr.ConcurrentTransactions))
		return
	}
	completed := t.state == completeCommit || t.state == completeAbort
	rotated := t.epoch == 0 && t.previousID == e.sender.id && e.sender.epoch == math.MaxInt16-1 // the last epoch that a producer can get
	repeated := completed && rotated || completed && t.id == e.sender.id && t.epoch-1 == e.sender.epoch
	switch {
	case t.id != e.sender.id && !rotated:
		e.respond(errorResult(kerr.InvalidProducerIDMapping))
	case !repeated && e.sender.epoch != t.epoch:
		e.respond(errorResult(kerr.ProducerFenced))
	case repeated && t.state == e.completeState():
		c.env.Probe("txn.end.repeated")
		c.emitProducerConfirmed(e.name, t.producer)
		e.respond(result{0, t.producer})
	case repeated, t.state != ongoing && e.prepareState == prepareCommit:
		e.respond(errorResult(kerr.InvalidTxnState))
	case epochExhausted(t.epoch) && newID < 0:
		c.takeProducerID(e.respond, func(id int64) { c.endWithNewID(e, id) })
	default:
		m := t.metadata
		if m.state != ongoing {
			m.startMs = c.env.WallMs()
		}
		m.previousID, m.state, m.updatedMs, m.clientVersion = m.id, e.prepareState, c.env.WallMs(), 2
		if epochExhausted(m.epoch) {
			c.env.Probe("txn.end.rotated")
			m.nextID = newID
		}
		if m.epoch < math.MaxInt16 { // no producer ever gets the last epoch
			m.epoch++
		}
		c.writeChange(e.name, m, t.producer, func(code int16) {
			if code != 0 {
				e.respond(result{code, noProducer})
				return
			}
			next := m.completed(0).producer
			c.emitProducerConfirmed(e.name, next)
			e.respond(result{0, next})
		})
	}
}

// endWithNewID continues with a new producer id for the next transaction. The transactional id may have
// expired in the meantime.
func (c *Coordinator) endWithNewID(e *endTxnRequest, newID int64) {
	if c.txns[e.name] == nil {
		e.respond(errorResult(kerr.InvalidProducerIDMapping))
		return
	}
	c.endTransactionV2(e, newID)
}
