package txn

import (
	"cmp"
	"slices"

	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// changesPerState is the number of committed changes after which the checkers get the complete state
// again.
const changesPerState = 64

func (m *metadata) view(name string) view.Txn {
	v := view.Txn{
		ID: name, ProducerID: m.id, ProducerEpoch: m.epoch, PreviousID: m.previousID, NextID: m.nextID, State: m.state.String(),
		TimeoutMs: m.timeoutMs, StartMs: m.startMs, UpdatedMs: m.updatedMs, ClientsVersion: m.clientVersion,
	}
	for _, p := range m.partitions {
		v.Partitions = append(v.Partitions, view.TxnPartition{Topic: p.topic, Partition: p.id})
	}
	return v
}

// emitChange emits a fact about a change that was just committed.
func (c *Coordinator) emitChange(t *txn, was *metadata) {
	if !c.env.Observed() {
		return
	}
	f := view.TxnChanged{Epoch: c.epoch, Removed: t.state == dead}
	if was.id >= 0 {
		f.Was = was.view(t.name)
	}
	if f.Txn = f.Was; !f.Removed {
		f.Txn = t.committed.view(t.name)
	}
	c.env.Emit(f)
	c.changesSinceState++
}

// emitWeakness reports that the last record of a transactional id and the coordinator may disagree about its state.
func (c *Coordinator) emitWeakness(k weakness.Kind, t *txn) {
	if c.env.Observed() {
		c.env.Emit(view.Weakness{Kind: k, TP: view.TP{Partition: c.log.Partition()}, LeaderEpoch: c.epoch, Offset: t.offset, Txn: t.name, ProducerID: t.id})
	}
}

// emitProducerConfirmed emits a fact: a producer gets the producer id and epoch for its next
// transaction.
func (c *Coordinator) emitProducerConfirmed(name string, next producer) {
	if c.env.Observed() {
		c.env.Emit(view.TxnEndConfirmed{Partition: c.log.Partition(), Epoch: c.epoch, ID: name, ProducerID: next.id, ProducerEpoch: next.epoch})
	}
}

// emitOldEnd emits a fact if EndTxn of version 4 or lower arrives for an open transaction of transaction.version 2 (KIP-890).
func (c *Coordinator) emitOldEnd(name string) {
	if t := c.txns[name]; c.env.Observed() && t.state == ongoing && t.clientVersion >= 2 {
		c.env.Emit(view.TxnProtocolsMixed{ID: name, StartMs: t.startMs})
	}
}

// emitState emits the complete state, if enough changes were committed and none is in progress.
func (c *Coordinator) emitState() {
	if !c.env.Observed() || c.stateEmitted && c.changesSinceState < changesPerState || slices.ContainsFunc(c.all, func(t *txn) bool { return t.pendingWrite }) {
		return
	}
	c.stateEmitted, c.changesSinceState = true, 0
	f := view.TxnCoordinatorState{Partition: c.log.Partition(), Epoch: c.epoch, End: c.end, Txns: make([]view.Txn, len(c.all))}
	for i, t := range c.all {
		f.Txns[i] = t.metadata.view(t.name)
	}
	slices.SortStableFunc(f.Txns, func(a, b view.Txn) int { return cmp.Compare(a.ID, b.ID) })
	c.env.Emit(f)
}
