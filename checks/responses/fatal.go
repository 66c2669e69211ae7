package responses

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/internal/kafka/wire"
)

// Fatal is an error after which a client has given up its consumer or producer.
type Fatal struct {
	At     clock.Instant
	Client int32
	Err    error
	Code   int16 // NETWORK_EXCEPTION for errors of the client itself, such as the use of a fenced producer
	// Configured means that the plan explains this error: by an ACL, an assignor that brokers lack, or an injected error.
	Configured bool
	// Contested means that the client may lose its place without a fault: it has missed a timeout, or others use its ids.
	Contested bool
}

// lostPlace are the errors of a client whose membership or transaction has ended behind its back. R1 and the fencing model
// compare each response that has one with the state of the coordinator.
var lostPlace = []*kerr.Error{
	kerr.FencedInstanceID, kerr.UnreleasedInstanceID, kerr.UnknownMemberID, kerr.FencedMemberEpoch, kerr.GroupIDNotFound,
	kerr.ProducerFenced, kerr.InvalidProducerEpoch, kerr.InvalidProducerIDMapping, kerr.InvalidTxnState, kerr.TransactionAbortable,
	kerr.RequestTimedOut, kerr.NetworkException,
}

// OnFatal checks R7. Delays and crashes can cost a client its place, but they explain no other fatal error.
func (c *Checker) OnFatal(f Fatal) {
	c.r7.Evaluated++
	mayHaveRaced := c.faulted || f.Contested || c.unsure[f.Client] || c.awaitsCoordinator(f.Client)
	c.unsure[f.Client] = true // its successor meets what it has left behind
	if f.Configured || c.corrupted || mayHaveRaced && slices.ContainsFunc(lostPlace, func(e *kerr.Error) bool { return e.Code == f.Code }) {
		return
	}
	c.r7.As(wire.ErrorName(f.Code)).Fail(-1, f.At, &checks.Subject{Client: f.Client},
		"%s gave up after a fatal error that no fault or setting explains: %v", c.cfg.ClientName(f.Client), f.Err)
}

// noteUnknownOutcome handles a retriable error. The client repeats its request, although the first one may have had an effect.
func (x *exchange) noteUnknownOutcome(code int16) {
	if (code == kerr.NotCoordinator.Code || code == kerr.CoordinatorNotAvailable.Code) && slices.Contains(coordinatorWrites, x.key) {
		x.unsure[x.client] = true
	}
}

// patience is below the request timeout of any generated client.
const patience = 400 * clock.Millisecond

// noteSlowResponse is noteUnknownOutcome for a request that may have timed out. JoinGroup has a longer timeout.
func (x *exchange) noteSlowResponse() {
	if x.now.Sub(x.arrived) > patience && x.key != kmsg.JoinGroup && slices.Contains(coordinatorWrites, x.key) {
		x.unsure[x.client] = true
	}
}

func (c *Checker) awaitsCoordinator(client int32) bool {
	return slices.ContainsFunc(c.nodes, func(n node) bool {
		return slices.ContainsFunc(n.waiting, func(w waiting) bool { return w.x.client == client && slices.Contains(coordinatorWrites, w.x.key) })
	})
}
