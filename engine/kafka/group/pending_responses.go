package group

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine/kafka/coord"
)

// pendingResponses contains the responses that wait for a commit, in the order in which they
// started to wait. After Unload the log does not call back, but each request must still get a
// response.
type pendingResponses struct {
	next     uint64
	byTicket map[uint64]func(code int16)
}

func (p *pendingResponses) add(done func(code int16)) uint64 {
	p.next++
	p.byTicket[p.next] = done
	return p.next
}

func (p *pendingResponses) complete(ticket uint64, code int16) {
	if done, ok := p.byTicket[ticket]; ok {
		delete(p.byTicket, ticket)
		done(code)
	}
}

func (p *pendingResponses) completeAll(code int16) {
	for _, ticket := range slices.Sorted(maps.Keys(p.byTicket)) {
		p.complete(ticket, code)
	}
}

// write appends records to the log. As with coord.Writer, nothing was written if it returns a
// code. Otherwise done is called later, with NOT_COORDINATOR if the coordinator is unloaded
// first.
func (c *Coordinator) write(b coord.Batch, done func(code int16)) (refused int16) {
	ticket := c.pending.add(done)
	refused = c.log.Write(b, func(code int16) {
		c.previous.commit(c.log.Committed())
		c.pending.complete(ticket, code)
		c.countWrite()
	})
	if refused != 0 {
		delete(c.pending.byTicket, ticket)
	}
	return refused
}

// whenCommitted calls done once all records in the current state are committed, possibly during
// this call.
func (c *Coordinator) whenCommitted(done func(code int16)) {
	ticket := c.pending.add(done)
	c.log.WhenCommitted(func(code int16) { c.pending.complete(ticket, code) })
}

// waitingResponse is the response to a JoinGroup or SyncGroup, which waits for other members. If the writes that are
// pending at its arrival fail first, the client gets their error. The group doesn't notice that, as in Kafka, so its own
// response is then dropped.
type waitingResponse[R any] struct{ done func(R) }

func (w *waitingResponse[R]) send(r R) {
	if done := w.done; done != nil {
		w.done = nil
		done(r)
	}
}

func (w *waitingResponse[R]) failWithPendingWrites(c *Coordinator, refuse func(code int16)) {
	if w.done != nil {
		c.whenCommitted(func(code int16) {
			if code != 0 {
				refuse(code)
			}
		})
	}
}

// ignoreResult is the done function of writes without a waiting request. If such a write is
// lost, the coordinator is replaced, too.
func ignoreResult(int16) {}

// kerr's error codes as numbers.
var (
	notCoordinator            = kerr.NotCoordinator.Code
	coordinatorNotAvailable   = kerr.CoordinatorNotAvailable.Code
	unknownMember             = kerr.UnknownMemberID.Code
	illegalGeneration         = kerr.IllegalGeneration.Code
	fencedInstance            = kerr.FencedInstanceID.Code
	rebalanceInProgress       = kerr.RebalanceInProgress.Code
	inconsistentGroupProtocol = kerr.InconsistentGroupProtocol.Code
	invalidGroup              = kerr.InvalidGroupID.Code
	groupNotFound             = kerr.GroupIDNotFound.Code
	nonEmptyGroup             = kerr.NonEmptyGroup.Code
	unknownTopic              = kerr.UnknownTopicOrPartition.Code
	unknownTopicID            = kerr.UnknownTopicID.Code
)
