package run

import (
	"cmp"
	"slices"
	"strconv"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka/control/image"
	"trial/sim/cluster/plan"
)

// lossEffects says which progress allowed losses may prevent. No effect ends during a run. V5 and V7 leave out:
//
//   - after a loss in a data partition: that partition, and the clients that have written to it in a transaction
//   - after a loss in a coordinator's topic, or while one of its partitions has no leader or too few replicas: all transactional clients, and
//     the partitions with transactions
//   - after an omitted marker in __consumer_offsets: all transactional clients, and all partitions until the marker comes
type lossEffects struct {
	asked           bool // it is known whether the coordinators have leaders
	noGroups        bool // no group needs to work
	txnsMayHang     bool // any transaction may stay open
	offsetsWithheld bool // a transactional commit of offsets may stay pending (loss case T)
}

// noteLosses updates the effects of losses, also those on each partition.
func (t *watch) noteLosses(now clock.Instant, im *image.Image) {
	e, logs := &t.losses, t.checkers.Logs()
	if d, _ := t.checkers.Deadlines(); !e.asked && now >= d.V3 && t.w.Plan.Transacts() {
		groups, txns := t.checkers.Coordinators(t.w.Disks())
		e.asked, e.noGroups, e.txnsMayHang = true, e.noGroups || !groups, e.txnsMayHang || !groups || !txns
	}
	if t.w.Other != nil && !logs.Complete() { // its losses are known less exactly, and a wait for the deadline costs as much as the run
		e.noGroups, e.txnsMayHang = true, true
	}
	stuck := func(name string) bool { return im.Topic(name) != nil && t.stuckBelowMinISR(im, im.Topic(name)) }
	e.noGroups = e.noGroups || !logs.Allow("V7") || stuck(checks.GroupTopic)
	e.txnsMayHang = e.txnsMayHang || max(logs[checks.GroupLog], logs[checks.TxnLog]) != checks.Complete || stuck(checks.GroupTopic) || stuck(checks.TxnTopic)
	e.offsetsWithheld = e.offsetsWithheld || t.checkers.OffsetsWithheld()
	if logs[checks.DataLog] == checks.Complete {
		return
	}
	for i := range t.parts {
		p := &t.parts[i]
		if topic := im.TopicByID(image.UUID(p.topic)); topic != nil && !p.shortened {
			p.shortened = t.checkers.ReplicaLogs(plan.PartitionName(topic.Name, p.partition)) != checks.Complete
		}
	}
}

// noteStuckTransactions finds the transactions that a weakness has left prepared. Their ids get only CONCURRENT_TRANSACTIONS.
func (t *watch) noteStuckTransactions(lists []all.WorkList) {
	t.stuckTxns = nil
	for _, l := range lists {
		for _, w := range l.Work {
			if w.MarkerRejected && t.checkers.MayStayPrepared(w.Of, "V7") {
				t.stuckTxns = append(t.stuckTxns, w.Of)
			}
		}
	}
}

// hasStuckTransaction reports whether a client's transactional id is one of those.
func (t *watch) hasStuckTransaction(c *plan.Client) bool {
	return slices.ContainsFunc(t.stuckTxns, func(id string) bool {
		usual := "x" + strconv.Itoa(c.TxnID)
		return id == cmp.Or(t.w.Plan.NameMap()[usual], usual)
	})
}

// onCorruptRead shows the checkers the replicas of a partition at the time when its final read stops.
func (t *watch) onCorruptRead(e *history.Event) {
	topic := t.w.NewestImage().TopicByID(image.UUID(e.Topic))
	if p := topic.Partition(e.Partition); p != nil {
		t.checkers.OnCorruptRead(plan.PartitionName(topic.Name, e.Partition), p.Leader, p.Replicas, t.w.Disks())
	}
}

// mayStayOpen reports whether a transaction may stay open in a partition, because a loss has removed its marker or its decision.
func (t *watch) mayStayOpen(p *partitionWatch) bool {
	return len(p.transactors) > 0 && (p.shortened || t.losses.txnsMayHang)
}

// mayHangInTransaction reports whether a client of the plan may wait for the end of one of its transactions forever.
func (t *watch) mayHangInTransaction(client int32) bool {
	c := t.planClient(client)
	if c == nil || c.Role == workload.Worker && c.Promise != workload.ExactlyOnce || c.Role != workload.Worker && c.TxnID == 0 {
		return false
	}
	return t.losses.txnsMayHang || t.losses.offsetsWithheld || t.hasStuckTransaction(c) ||
		slices.ContainsFunc(t.parts, func(p partitionWatch) bool { return p.shortened && slices.Contains(p.transactors, client) })
}
