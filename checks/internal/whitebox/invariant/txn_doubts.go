package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// doubt is a transactional id whose coordinator acts on another state than the committed one, by one of Kafka's weaknesses.
type doubt struct {
	kind     weakness.Kind
	id       string
	producer int64
	holder   holder
	records  []recordAt // uncommitted ones that the coordinator has loaded or forgotten
	// harmless means that the loaded record was committed after all, so the coordinator's markers and verifications were right.
	harmless bool
}

// recordAt identifies a record of __transaction_state.
type recordAt struct {
	epoch  int32
	offset int64
}

// onTxnWeakness handles a coordinator that has loaded a record above its high watermark, or has forgotten one that it wrote.
func (c *Checker) onTxnWeakness(n int, f *view.Weakness) {
	p := c.coordinatedBy(n, checks.TxnTopic, f.Partition, f.LeaderEpoch)
	if p == nil {
		return
	}
	record := recordAt{f.LeaderEpoch, f.Offset} // on a slow disk, a write can time out before it is in the log
	if f.Kind == weakness.UncommittedDecision {
		if f.Offset < p.rep(n).match {
			return // the previous leader had committed it
		}
		b, _ := batchAt(p.rep(n).log, f.Offset)
		record.epoch = b.LeaderEpoch
	}
	d := c.doubt(n, p, f.LeaderEpoch, f.Kind, f.Txn, f.ProducerID)
	d.records = append(d.records, record)
}

// doubtLoaded doubts the transactions that the coordinator of a fork may abort or complete.
func (c *Checker) doubtLoaded(n int, p *partition, f *view.TxnCoordinatorState) {
	for i := range f.Txns {
		if t := txnOf(&f.Txns[i]); p.rep(n).leadsFork() && (t.State == bytes.TxnOngoing || isPrepared(&t)) {
			c.doubt(n, p, f.Epoch, weakness.UnregisteredLeader, t.ID, t.ProducerID)
		}
	}
}

func (c *Checker) doubt(n int, p *partition, epoch int32, k weakness.Kind, id string, producer int64) *doubt {
	by := holder{c.id(n), epoch}
	if i := slices.IndexFunc(c.txns.doubts, func(d *doubt) bool { return d.kind == k && d.id == id && d.holder == by }); i >= 0 {
		return c.txns.doubts[i]
	}
	c.note(n, p, checks.Weakness{Kind: k, Txn: id})
	d := &doubt{kind: k, id: id, producer: producer, holder: by}
	c.txns.doubts = append(c.txns.doubts, d)
	return d
}

// doubted returns the doubt that excuses a rule for a transactional id or a producer id, and counts that. Else it returns nil.
func (c *Checker) doubted(rule, id string, producer int64) *doubt {
	if i := slices.IndexFunc(c.txns.doubts, func(d *doubt) bool {
		return (d.id == id || producer >= 0 && d.producer == producer) && d.kind.ExcusesIn(weakness.Transaction, rule)
	}); i >= 0 && c.f.Excuse(c.txns.doubts[i].kind, rule) {
		return c.txns.doubts[i]
	}
	return nil
}

// forgotten excuses T9 for an id whose state differs from its coordinator's own log. Only a forgotten write explains that.
func (c *Checker) forgotten(id string) bool {
	return slices.ContainsFunc(c.txns.doubts, func(d *doubt) bool {
		return d.id == id && d.kind == weakness.ForgottenWrite && c.f.Excuse(d.kind, "T9")
	})
}

// doubtRecords notes that a doubted coordinator may give an open transaction a wrong marker, or none.
func (c *Checker) doubtRecords(p *partition, t *openTxn, d *doubt) {
	if t != nil && !t.lacksMarker() {
		t.unmarked, t.doubt = new(c.place(p, checks.Weakness{Kind: d.kind, Txn: d.id})), d
	}
}

// settleDoubts handles a committed record of an id. A forgotten write has no effect after the next record. The other doubts end
// with the transaction.
func (c *Checker) settleDoubts(t *txnID, o *knownBatch) {
	c.txns.doubts = slices.DeleteFunc(c.txns.doubts, func(d *doubt) bool {
		switch own := slices.ContainsFunc(d.records, func(r recordAt) bool { return r.epoch == o.LeaderEpoch && o.Base <= r.offset && r.offset <= o.Last }); {
		case d.id != t.ID:
			return false
		case d.kind == weakness.ForgottenWrite:
			return !own && o.LeaderEpoch >= d.holder.epoch
		case own:
			d.harmless, t.holder = true, d.holder
			return !t.prepared() // markers may have come before the decision
		}
		isLater := o.LeaderEpoch > d.holder.epoch || d.harmless
		return isLater && t.State != bytes.TxnOngoing && !t.prepared()
	})
}

// Forgot reports whether a coordinator of a partition has forgotten the last record of a transactional id, and excuses C4 for it.
func (c *Checker) Forgot(partition string) bool {
	return checks.KindOfLog(partition) == checks.TxnLog && slices.ContainsFunc(c.txns.doubts, func(d *doubt) bool {
		t := c.txns.ids[d.id]
		return (t == nil || t.log.name == partition) && c.f.Excuse(d.kind, "C4")
	})
}

// MayStayPrepared reports whether a coordinator has acted on an uncommitted state of a transactional id, and excuses a rule. Its
// markers can have raised the producer epoch in the partitions. These then reject the markers of the committed decision, and Kafka
// doesn't retry (TransactionMarkerRequestCompletionHandler).
func (c *Checker) MayStayPrepared(id, rule string) bool { return c.doubted(rule, id, -1) != nil }
