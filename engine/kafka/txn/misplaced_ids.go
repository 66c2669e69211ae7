package txn

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine"
	"trial/engine/kafka/coord"
)

// Moved is the state of a transactional id that one coordinator sends to another.
//
// The first release of this engine used another rule than Kafka to choose the partition of
// __transaction_state. So ids with a negative hash code can have their state in a wrong partition,
// where no client looks for it. The coordinator that loads such a misplaced id does not continue its
// transaction. It sends the state to the coordinator of the right partition. After the state is
// committed there, it deletes its own copy. After a crash in between, it sends the state again, and the
// other coordinator already has it.
//
// If the id has another producer there, that one is newer. The old coordinator then aborts the
// transaction of the misplaced id, or completes it if it is prepared, before it deletes the copy.
type Moved struct {
	ID    string
	Value []byte // of the record in the log
	// Epoch is the highest coordinator epoch that markers of the producer can have. A partition rejects
	// markers with a lower one.
	Epoch int32
}

// findMisplaced starts to move the ids that were loaded from a wrong partition.
func (c *Coordinator) findMisplaced() {
	for _, t := range c.all {
		if t.misplaced = c.env.Misplaced(t.name); t.misplaced {
			c.misplaced = append(c.misplaced, t)
		}
	}
	c.moveMisplaced()
}

// moveMisplaced sends the state of the first misplaced id. If that fails, the id goes to the end of the
// list.
func (c *Coordinator) moveMisplaced() {
	if len(c.misplaced) == 0 {
		return
	}
	t := c.misplaced[0]
	m := Moved{ID: t.name, Value: encode(t.name, &t.metadata, c.env.TransactionVersion()).Value, Epoch: c.epoch + t.epochShift}
	c.env.HandOver(m, func(producerID int64, code int16) {
		if c.unloaded {
			return
		}
		c.misplaced = c.misplaced[1:]
		if code != 0 {
			c.misplaced = append(c.misplaced, t)
			c.retryLater(c.moveMisplaced)
			return
		}
		c.env.Probe("txn.stray.moved")
		c.env.Logf(engine.Info, "transactional id %q: moved its state from partition %d to the correct partition", t.name, c.log.Partition())
		if producerID == t.id {
			c.removeMisplaced(t)
		} else {
			c.endMisplaced(t)
		}
		c.moveMisplaced()
	})
}

// Misplaced returns the number of ids that are not moved yet, and whether an id can be one of them.
func (c *Coordinator) Misplaced(id string) (left int, here bool) {
	return len(c.misplaced), !c.ready || slices.ContainsFunc(c.misplaced, func(t *txn) bool { return t.name == id })
}

// Has reports whether the coordinator has state of an id, or is still loading.
func (c *Coordinator) Has(id string) bool { return !c.ready || c.txns[id] != nil }

// endMisplaced ends the transaction of a misplaced id that has a newer producer in the right partition,
// then deletes the id here. It is called again after each step.
func (c *Coordinator) endMisplaced(t *txn) {
	switch {
	case t.pendingWrite:
		c.retryLater(func() { c.endMisplaced(t) })
	case t.open():
		c.env.Probe("txn.stray.ended")
		c.fence(t, -1, func(r result) {
			if r.code != 0 && t.open() {
				c.retryLater(func() { c.endMisplaced(t) })
			}
		})
	case t.prepared():
		c.startMarkers(t)
		c.sendMarkers()
	default:
		c.removeMisplaced(t)
	}
}

func (c *Coordinator) removeMisplaced(t *txn) {
	if !c.write(func(int16) {}, change{name: t.name, metadata: metadata{state: dead}, misplaced: true}) {
		c.retryLater(func() { c.removeMisplaced(t) })
	}
}

// Adopt stores the state of an id that another coordinator has found in a wrong partition. It calls
// done with the current producer id after the state is committed. An id that exists here keeps its
// state.
func (c *Coordinator) Adopt(in Moved, done func(producerID int64, code int16)) {
	respond := c.trackRequest(func(r result) { done(r.id, r.code) })
	key := encode(in.ID, &metadata{state: dead}, 0).Key
	_, m, err := decode(coord.Record{Key: key, Value: in.Value})
	t := c.txns[in.ID]
	switch {
	case !c.ready:
		respond(errorResult(kerr.CoordinatorLoadInProgress))
	case t != nil && t.pendingWrite:
		respond(errorResult(kerr.ConcurrentTransactions))
	case t != nil:
		respond(result{0, t.producer})
	case err != nil, in.ID == "", m.id < 0, m.epoch < 0, !slices.Contains(validStates, m.state):
		respond(errorResult(kerr.InvalidRequest))
	default:
		m.epochShift = max(0, in.Epoch-c.epoch)
		c.write(func(code int16) { respond(result{code, m.producer}) }, change{name: in.ID, metadata: m, misplaced: true})
	}
}

// validStates are all states except dead.
var validStates = []state{empty, ongoing, prepareCommit, prepareAbort, completeCommit, completeAbort}
