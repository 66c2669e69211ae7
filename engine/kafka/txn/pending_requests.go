package txn

import "github.com/twmb/franz-go/pkg/kerr"

// result is the result of a request: an error code, or the producer id and epoch to use from now on.
type result struct {
	code int16
	producer
}

func errorResult(e *kerr.Error) result { return result{e.Code, noProducer} }

// pendingRequest is a request without a response yet.
type pendingRequest struct {
	respond func(r result)
	index   int // index in Coordinator.pendingRequests, -1 after the response
}

// trackRequest registers a request and ensures that it gets exactly one response: from the returned
// function, or when the coordinator is unloaded.
func (c *Coordinator) trackRequest(respond func(r result)) func(r result) {
	pending := &pendingRequest{respond: respond, index: len(c.pendingRequests)}
	c.pendingRequests = append(c.pendingRequests, pending)
	return func(r result) {
		if pending.index < 0 {
			return
		}
		last := c.pendingRequests[len(c.pendingRequests)-1]
		c.pendingRequests[pending.index], last.index = last, pending.index
		c.pendingRequests = c.pendingRequests[:len(c.pendingRequests)-1]
		pending.index = -1
		c.countError(r.code)
		pending.respond(r)
	}
}

// countError counts the errors that show a race between producers, requests or coordinators.
func (c *Coordinator) countError(code int16) {
	switch code {
	case kerr.ConcurrentTransactions.Code:
		c.env.Probe("txn.request.concurrent")
	case kerr.ProducerFenced.Code:
		c.env.Probe("txn.request.fenced")
	case kerr.InvalidProducerIDMapping.Code:
		c.env.Probe("txn.request.other-producer")
	case kerr.InvalidTxnState.Code:
		c.env.Probe("txn.request.wrong-state")
	case kerr.CoordinatorLoadInProgress.Code:
		c.env.Probe("txn.request.loading")
	case kerr.NotCoordinator.Code:
		c.env.Probe("txn.request.not-coordinator")
	}
}

// takeProducerID requests a new producer id and calls use with it. The state of the coordinator may have
// changed in the meantime.
func (c *Coordinator) takeProducerID(respond func(r result), use func(id int64)) {
	c.env.TakeProducerID(func(id int64, code int16) {
		switch {
		case c.unloaded:
		case code != 0:
			respond(result{code, noProducer})
		default:
			use(id)
		}
	})
}
