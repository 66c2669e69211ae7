package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/txn"
	"trial/engine/kafka/view"
)

// handleInitProducerID answers InitProducerId 0-5. Without a transactional id, the
// producer gets a new id from this broker's block. With one, the transaction coordinator
// handles the request.
func handleInitProducerID(r *request) {
	req := r.body.(*kmsg.InitProducerIDRequest)
	answer := func(id int64, epoch, code int16) {
		if r.dropped() {
			return
		}
		resp := kmsg.NewPtrInitProducerIDResponse()
		resp.Version, resp.ProducerID, resp.ProducerEpoch, resp.ErrorCode = req.Version, id, epoch, code
		r.reply(resp)
	}
	switch {
	case req.TransactionalID != nil && *req.TransactionalID == "", (req.ProducerID == -1) != (req.ProducerEpoch == -1):
		answer(-1, -1, kerr.InvalidRequest.Code)
	case req.TransactionalID != nil:
		r.b.withTxn(*req.TransactionalID, func(c *txn.Coordinator, code int16) {
			if code != 0 {
				if t := req.TransactionTimeoutMillis; t <= 0 || int64(t) > r.b.settings.long("transaction.max.timeout.ms") {
					code = kerr.InvalidTransactionTimeout.Code // Kafka checks the timeout first
				}
				answer(-1, -1, code)
				return
			}
			c.InitProducerID(req, func(resp *kmsg.InitProducerIDResponse) { r.Respond(resp) })
		})
	default:
		r.b.producerIDs.take(func(id int64, code int16) {
			if code != 0 {
				answer(-1, -1, code)
				return
			}
			answer(id, 0, 0)
		})
	}
}

// producerIDs assigns producer ids from the block that the controller allocated to this
// broker (RPCProducerIdManager). Requests wait while a block is being fetched.
type producerIDs struct {
	b         *Broker
	next, end int64
	fetching  bool
	waiting   []func(id int64, code int16)
}

func (p *producerIDs) take(done func(id int64, code int16)) {
	if p.next < p.end && len(p.waiting) == 0 {
		done(p.assign(), 0)
		return
	}
	p.waiting = append(p.waiting, done)
	if !p.fetching {
		p.fetchBlock()
	}
}

// assign returns the next id of the block.
func (p *producerIDs) assign() int64 {
	if p.b.h.Observed() {
		p.b.h.Emit(view.ProducerIDAssigned{ID: p.next})
	}
	p.next++
	return p.next - 1
}

func (p *producerIDs) fetchBlock() {
	p.fetching = true
	req := kmsg.NewPtrAllocateProducerIDsRequest()
	req.BrokerID, req.BrokerEpoch = p.b.cfg.NodeID, p.b.lifecycle.epoch
	p.b.forwards.Send(req, p.b.settings.ms("request.timeout.ms"), func(resp kmsg.Response, err error) {
		p.fetching = false
		r, ok := resp.(*kmsg.AllocateProducerIDsResponse)
		if err != nil || !ok || r.ErrorCode != 0 || r.ProducerIDLen <= 0 || r.ProducerIDStart < 0 {
			p.b.h.Probe("broker.producer-ids.failed")
			p.b.h.Logf(engine.Info, "cannot get a block of producer ids: %v", err)
			p.fail()
			return
		}
		p.next, p.end = r.ProducerIDStart, r.ProducerIDStart+int64(r.ProducerIDLen)
		p.serve()
	})
}

// serve assigns the available ids in order, and fetches another block if they are not
// enough.
func (p *producerIDs) serve() {
	for len(p.waiting) > 0 && p.next < p.end {
		done := p.waiting[0]
		p.waiting = p.waiting[1:]
		done(p.assign(), 0)
	}
	if len(p.waiting) > 0 {
		p.fetchBlock()
	}
}

// fail sends all waiting clients an error that they retry.
func (p *producerIDs) fail() {
	waiting := p.waiting
	p.waiting = nil
	for _, done := range waiting {
		done(-1, kerr.CoordinatorLoadInProgress.Code)
	}
}
