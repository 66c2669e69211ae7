package txn

import (
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// highEpoch is a possible first producer epoch of a transactional id instead of 0. With it the 32766
// epochs are soon exhausted.
const highEpoch = math.MaxInt16 - 5

// initProducerIDRequest is an InitProducerId request in progress.
type initProducerIDRequest struct {
	name      string
	timeoutMs int32
	expected  producer // producer id and epoch in the request, noProducer for a new producer
	respond   func(r result)
}

// InitProducerID makes the caller the only producer of a transactional id
// (TransactionCoordinator.handleInitProducerId). It fences the previous producer and aborts its open
// transaction first.
func (c *Coordinator) InitProducerID(req *kmsg.InitProducerIDRequest, done func(*kmsg.InitProducerIDResponse)) {
	in := &initProducerIDRequest{timeoutMs: req.TransactionTimeoutMillis, expected: producer{req.ProducerID, req.ProducerEpoch}}
	in.respond = c.trackRequest(func(r result) {
		resp := kmsg.NewPtrInitProducerIDResponse()
		resp.Version = req.Version
		resp.ErrorCode = wire.CodeFor(kmsg.InitProducerID, req.Version, r.code)
		resp.ProducerID, resp.ProducerEpoch = r.id, r.epoch
		done(resp)
	})
	if req.TransactionalID != nil {
		in.name = *req.TransactionalID
	}
	switch {
	case in.name == "" || (in.expected.id == -1) != (in.expected.epoch == -1):
		in.respond(errorResult(kerr.InvalidRequest))
	case in.timeoutMs <= 0 || in.timeoutMs > c.env.Settings().MaxTimeoutMs:
		in.respond(errorResult(kerr.InvalidTransactionTimeout))
	case !c.ready:
		in.respond(errorResult(kerr.CoordinatorLoadInProgress))
	default:
		c.initProducerID(in, -1)
	}
}

// initProducerID handles the request in the current state. newID is a new producer id, or -1. If it needs
// one and has none, it requests one and is called again.
func (c *Coordinator) initProducerID(in *initProducerIDRequest, newID int64) {
	t := c.txns[in.name]
	m, lastProducer := initialMetadata, in.expected
	if t != nil {
		m = t.metadata
		switch {
		case t.transitionInProgress():
			in.respond(errorResult(kerr.ConcurrentTransactions))
			return
		case in.expected != noProducer && !t.hasProducerID(in.expected):
			in.respond(errorResult(kerr.ProducerFenced))
			return
		case t.state == ongoing: // the client retries until the abort has completed, and then gets another epoch
			c.fence(t, newID, func(r result) {
				if r.code == 0 {
					r = errorResult(kerr.ConcurrentTransactions)
				}
				in.respond(r)
			})
			return
		case in.expected != noProducer && in.expected != t.producer && in.expected != t.lastProducer:
			in.respond(errorResult(kerr.ProducerFenced))
			return
		}
	}
	switch {
	case t != nil && in.expected != noProducer && in.expected == t.lastProducer: // the client did not receive the response
		c.env.Probe("txn.init.repeated")
	case t != nil && !epochExhausted(m.epoch):
		m.epoch++
	case newID < 0:
		c.takeProducerID(in.respond, func(id int64) { c.initProducerID(in, id) })
		return
	case t == nil:
		m.producer, m.previousID, lastProducer = producer{newID, c.initialEpoch()}, newID, noProducer
	default:
		c.env.Probe("txn.init.rotated")
		m.producer, m.epochShift = producer{newID, 0}, 0
	}
	if t != nil {
		m.previousID = t.id
	}
	m.state, m.timeoutMs, m.partitions, m.startMs, m.updatedMs = empty, in.timeoutMs, nil, -1, c.env.WallMs()
	c.writeChange(in.name, m, lastProducer, func(code int16) {
		if code != 0 {
			in.respond(result{code, noProducer})
			return
		}
		c.emitProducerConfirmed(in.name, m.producer)
		in.respond(result{0, m.producer})
	})
}

// hasProducerID reports whether a producer has the current producer id of the transactional id, or the
// previous one with an exhausted epoch. Such a producer may abort an open transaction, even if it is
// fenced (prepareInitProducerIdTransit).
func (m *metadata) hasProducerID(p producer) bool {
	return p.id == m.id || p.id == m.previousID && epochExhausted(p.epoch)
}

func (c *Coordinator) initialEpoch() int16 {
	if c.highEpochs.Hit() { // allowed: clients only compare epochs
		return highEpoch
	}
	return 0
}

// writeChange changes one transactional id and stores the producer that may repeat its request.
func (c *Coordinator) writeChange(name string, m metadata, lastProducer producer, respond func(code int16)) {
	if c.write(respond, change{name: name, metadata: m}) {
		c.txns[name].lastProducer = lastProducer
	}
}

// fence aborts a transaction and increases the producer epoch. No producer gets the new epoch. The
// transaction.version of the cluster applies, not that of the producer.
func (c *Coordinator) fence(t *txn, newID int64, respond func(r result)) {
	m, lastProducer := t.metadata, noProducer
	m.clientVersion = 0
	if v := c.env.TransactionVersion(); v >= 2 {
		m.clientVersion, lastProducer = v, t.producer
		if epochExhausted(m.epoch) && newID < 0 {
			was := t.producer
			c.takeProducerID(respond, func(id int64) {
				if t.transitionInProgress() || t.state != ongoing || t.producer != was {
					respond(errorResult(kerr.ConcurrentTransactions))
					return
				}
				c.fence(t, id, respond)
			})
			return
		}
		if epochExhausted(m.epoch) {
			m.nextID = newID
		}
	}
	if m.epoch < math.MaxInt16 {
		m.epoch++
	}
	m.previousID, m.state, m.updatedMs = m.id, prepareAbort, c.env.WallMs()
	c.writeChange(t.name, m, lastProducer, func(code int16) { respond(result{code, noProducer}) })
}
