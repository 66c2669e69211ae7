package invariant

import (
	"maps"
	"math"
	"slices"
	"strconv"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine/kafka/view"
)

// content is what a batch contains for coordinators and read_committed consumers.
type content struct {
	txns   []bytes.TxnState
	txnAt  []int64 // offset of each
	groups []bytes.GroupRecord
	assign []bytes.ConsumerGroupRecord
	end    *bytes.EndTxn // set for the marker of a transaction
}

// note stores the content of a batch for later rules.
func (p *partition) note(o *knownBatch, b *bytes.Batch, nowMs int64) {
	if p.cleaned != nil {
		p.cleaned.note(o, b, nowMs)
	}
	p.read(o, b)
}

// read decodes a batch once, if it is a marker or belongs to a coordinator.
func (p *partition) read(o *knownBatch, b *bytes.Batch) {
	if o.content != nil || !o.Control && p.topic.Name != checks.TxnTopic && p.topic.Name != checks.GroupTopic {
		return
	}
	s := &content{}
	if m, ok := bytes.DecodeEndTxn(b); ok {
		s.end = &m
	} else if !o.Control {
		err := b.Each(func(r bytes.Record) {
			if p.topic.Name == checks.TxnTopic {
				if t, ok := bytes.DecodeTxn(&r); ok {
					s.txns, s.txnAt = append(s.txns, t), append(s.txnAt, r.Offset)
				}
			} else if g, ok := bytes.DecodeGroup(&r); ok {
				s.groups = append(s.groups, g)
			} else if g, ok := bytes.DecodeConsumerGroup(&r); ok {
				s.assign = append(s.assign, g)
			}
		})
		if err != nil {
			return
		}
	}
	o.content = s
}

// txnStates has the states of all transactional ids that result from the committed records of
// __transaction_state. The coordinators must have the same states.
type txnStates struct {
	ids        map[string]*txnID
	byProducer map[int64]*txnID
	order      int64 // counts committed batches over all partitions, so that decisions and markers can be compared
	doubts     []*doubt
	leftOut    []view.TxnMarkerLeftOut // omitted markers that coordinators reported, of transactions that are not complete
}

// txnID is a transactional id.
type txnID struct {
	bytes.TxnState
	decided    int64 // txnStates.order when its latest PrepareCommit or PrepareAbort was committed
	commit     bool  // the latest decision was PrepareCommit
	by         int32 // leader epoch in which its coordinator wrote the latest state
	log        *partition
	touched    clock.Instant // when its state last changed, or its coordinator last tried to abort its transaction
	holder     holder        // the coordinator that has applied the latest state
	tried      clock.Instant // when a coordinator last began to end its transaction; 0: never
	idleScans  int           // see checkApplied
	timedOutMs int64         // when its transaction last exceeded its timeout, by the clock of the coordinator's node
	mixedMs    int64         // the start of its latest transaction with view.TxnProtocolsMixed
}

// mustRenewEpoch reports whether PrepareCommit or PrepareAbort must bump the producer epoch. The version of EndTxn decides that.
func (t *txnID) mustRenewEpoch(decision *bytes.TxnState) bool {
	return decision.ClientVersion >= 2 || t.ClientVersion >= 2 && t.mixedMs != t.StartMs
}

func (t *txnID) has(p *partition) bool {
	at := bytes.NamedPartition{Topic: p.topic.Name, Partition: p.key.partition}
	return slices.Contains(t.Partitions, at)
}

func (t *txnID) prepared() bool { return isPrepared(&t.TxnState) }

func isPrepared(t *bytes.TxnState) bool {
	return t.State == bytes.TxnPrepareCommit || t.State == bytes.TxnPrepareAbort
}

var txnStateNames = [...]string{"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"}

func stateName(s int8) string {
	if s < 0 || int(s) >= len(txnStateNames) {
		return "state " + strconv.Itoa(int(s))
	}
	return txnStateNames[s]
}

func showTxn(t *bytes.TxnState) *checks.Sentence {
	id := itoa(t.ProducerID)
	if t.NextID > 0 {
		id += " and next producer id " + itoa(t.NextID)
	}
	return checks.Say("%s, producer id %s, producer epoch %d, partitions %v, started at %d ms, timeout %d ms", checks.Words(stateName(t.State)), id, t.ProducerEpoch, t.Partitions, t.StartMs, t.TimeoutMs)
}

// onCommitted handles the batches that have just been committed in a partition, from an offset on.
func (c *Checker) onCommitted(p *partition, from int64) {
	for i := p.committedAt(from); i < p.committed.Len(); i++ {
		o := p.committed.At(i)
		c.txns.order++
		switch {
		case p.topic.Name != checks.TxnTopic:
			c.onTxnBatch(p, o)
			c.onGroupRecords(p, o.content)
		case o.content == nil:
			c.lower(&p.logModel, checks.Shortened) // the batch cannot be read
		default:
			for k := range o.content.txns {
				c.onTxnState(p, o, &o.content.txns[k])
			}
		}
	}
}

// onTxnState checks T9 for a committed state change of a transactional id, and T6 when a
// transaction is complete.
func (c *Checker) onTxnState(p *partition, o *knownBatch, now *bytes.TxnState) {
	if !c.txnsComplete() {
		return
	}
	t := c.txns.ids[now.ID]
	if t == nil {
		t = &txnID{TxnState: bytes.TxnState{ID: now.ID, ProducerID: -1, ProducerEpoch: -1}}
		c.txns.ids[now.ID] = t
	}
	c.subject.txn = now.ID
	c.r.t9.Evaluated++
	if why, keptEpoch := c.mayBecome(t, now); why != nil && c.doubted("T9", now.ID, -1) == nil {
		if keptEpoch {
			c.subject.value = checks.Value{Name: "producer epoch", Of: stateName(now.State), Had: int64(now.ProducerEpoch), Want: int64(now.ProducerEpoch) + 1, Record: -1}
			defer func() { c.subject.value = checks.Value{} }()
		}
		c.r.t9.Fail(-1, c.now, p.where(o.Base), "transactional id %q changed from (%s) to (%s): %s", now.ID, showTxn(&t.TxnState), showTxn(now), why)
	}
	defer c.settleDoubts(t, o)
	was := t.TxnState
	t.TxnState, t.by = *now, o.LeaderEpoch
	t.log, t.touched, t.tried, t.holder, t.idleScans = p, c.now, 0, holder{}, 0
	switch {
	case now.Removed:
		delete(c.txns.ids, now.ID)
		return
	case t.prepared():
		t.decided, t.commit = c.txns.order, now.State == bytes.TxnPrepareCommit
	case now.State == bytes.TxnCompleteCommit || now.State == bytes.TxnCompleteAbort:
		c.registerOmitted(o, &was)
		c.checkAllMarked(p, o, t, &was)
	}
	c.txns.byProducer[now.ProducerID] = t
}

// mayBecome returns why a state change of a transactional id is wrong; "" if it is allowed
// (TransactionState.validPreviousStates, TransactionMetadata.completeTransitionTo).
func (c *Checker) mayBecome(t *txnID, now *bytes.TxnState) (why *checks.Sentence, keptEpoch bool) {
	rest := t.State == bytes.TxnEmpty || t.State == bytes.TxnCompleteCommit || t.State == bytes.TxnCompleteAbort
	allowed := rest
	switch now.State {
	case bytes.TxnOngoing, bytes.TxnPrepareAbort:
		allowed = rest || t.State == bytes.TxnOngoing
	case bytes.TxnPrepareCommit:
		allowed = t.State == bytes.TxnOngoing
	case bytes.TxnCompleteCommit, bytes.TxnCompleteAbort:
		allowed = t.State == now.State-2
	}
	if now.Removed {
		allowed = rest
	}
	other := c.txns.byProducer[now.ProducerID]
	switch {
	case !allowed:
		return checks.Say("Kafka has no such state change"), false
	case now.Removed:
	case other != nil && other != t && other.ID != now.ID:
		return checks.Say("the producer id belongs to %q", other.ID), false
	case t.ProducerID == now.ProducerID && now.ProducerEpoch < t.ProducerEpoch:
		return checks.Say("the producer epoch decreased"), false
	case t.ProducerID == now.ProducerID && int32(now.ProducerEpoch) > int32(t.ProducerEpoch)+1:
		return checks.Say("the producer epoch increased by more than 1"), false
	case t.ProducerID != now.ProducerID && other != nil:
		return checks.Say("the transactional id had this producer id before"), false
	case t.State == bytes.TxnOngoing && now.State == bytes.TxnOngoing && !includes(now.Partitions, t.Partitions),
		t.State == bytes.TxnOngoing && now.State != bytes.TxnOngoing && !slices.Equal(now.Partitions, t.Partitions):
		return checks.Say("partitions are missing"), false
	case t.State == bytes.TxnOngoing && isPrepared(now) && t.mustRenewEpoch(now) && now.ProducerEpoch == t.ProducerEpoch && now.ProducerEpoch < math.MaxInt16:
		return checks.Say("the producer epoch did not increase, so a late request can be added to the next transaction (KIP-890)"), true
	case t.timedOutMs > 0 && now.State == bytes.TxnPrepareAbort && now.UpdatedMs == t.timedOutMs && now.ProducerEpoch == t.ProducerEpoch && now.ProducerEpoch < math.MaxInt16:
		return checks.Say("the transaction was aborted after its timeout, but the producer epoch did not increase, so the producer is not fenced"), true
	}
	return nil, false
}

func includes(set, some []bytes.NamedPartition) bool {
	return !slices.ContainsFunc(some, func(p bytes.NamedPartition) bool { return !slices.Contains(set, p) })
}

// timeoutOf returns the timeout of the transaction that began at the given time. A deposed coordinator may
// still have an earlier transaction. The next producer may have set another timeout since then.
func (t *txnID) timeoutOf(startMs int64) int64 {
	if t.StartMs == startMs || t.log == nil {
		return int64(t.TimeoutMs)
	}
	for i := t.log.committed.Len() - 1; i >= 0; i-- {
		o := t.log.committed.At(i)
		if o.content == nil {
			continue
		}
		for k := range o.content.txns {
			if s := &o.content.txns[k]; s.ID == t.ID && s.State == bytes.TxnOngoing && s.StartMs == startMs {
				return int64(s.TimeoutMs)
			}
		}
	}
	return int64(t.TimeoutMs)
}

// onTxnTimedOut checks T9: a coordinator aborts no transaction before its timeout.
func (c *Checker) onTxnTimedOut(n int, f *view.TxnTimedOut) {
	t := c.txns.ids[f.ID]
	if !c.txnsComplete() || t == nil {
		return
	}
	c.subject.txn, t.touched = f.ID, c.now
	c.r.t9.Evaluated++
	if timeout := t.timeoutOf(f.StartMs); f.NowMs-f.StartMs < timeout && c.doubted("T9", f.ID, -1) == nil {
		c.r.t9.Fail(-1, c.now, nil, "n%d aborted a transaction of %q after %d ms, but its timeout is %d ms", c.id(n), f.ID, f.NowMs-f.StartMs, timeout)
	}
	if t.State == bytes.TxnOngoing && t.StartMs == f.StartMs {
		t.timedOutMs, t.tried = f.NowMs, c.now
	}
}

// onTxnChanged checks T9 for a transactional id whose new state its coordinator has just applied: it is
// the state in the latest committed record. A paused coordinator may apply a change after another broker
// has taken over.
func (c *Checker) onTxnChanged(n int, f *view.TxnChanged) {
	t := c.txns.ids[f.Txn.ID]
	if !c.txnsComplete() || t == nil || f.Removed || f.Epoch < t.by {
		return
	}
	c.subject.txn, t.touched, t.holder = f.Txn.ID, c.now, holder{c.id(n), f.Epoch}
	c.r.t9.Evaluated++
	if got := txnOf(&f.Txn); !sameTxn(&t.TxnState, &got) && c.doubted("T9", f.Txn.ID, -1) == nil {
		c.r.t9.Fail(-1, c.now, nil, "transactional id %q: n%d, its coordinator in leader epoch %d, has the state (%s), but the log has (%s)",
			f.Txn.ID, c.id(n), f.Epoch, showTxn(&got), showTxn(&t.TxnState))
	}
}

// txnReplay is the state after the first batches of a replica's log. The next check continues it.
type txnReplay struct {
	byID map[string]*bytes.TxnState
	replayPoint
}

// replayTxns returns the transactions in a replica's log up to an offset. It returns false if the content of a batch is unknown.
func (p *partition) replayTxns(n int, end int64) (map[string]*bytes.TxnState, bool) {
	r := p.rep(n)
	log := r.log[:at(r.log, end)]
	if r.txns == nil || !r.txns.continues(log, end) {
		r.txns = &txnReplay{byID: map[string]*bytes.TxnState{}}
	}
	x := r.txns
	for _, b := range log[x.batches:] {
		o := p.origin(b)
		if o == nil || o.content == nil {
			return nil, false
		}
		for i := range o.content.txns {
			if r.lacks(o, o.content.txnAt[i]) {
				continue
			}
			t := &o.content.txns[i]
			if x.byID[t.ID] = t; t.Removed {
				delete(x.byID, t.ID)
			}
		}
		x.batches, x.last = x.batches+1, b
	}
	return maps.Clone(x.byID), true
}

// onTxns checks T9: a coordinator has the state that results from all records in its partition's log.
func (c *Checker) onTxns(n int, f *view.TxnCoordinatorState) {
	p := c.coordinatedBy(n, checks.TxnTopic, f.Partition, f.Epoch)
	if p == nil {
		return
	}
	c.coordinates(n, p, f)
	want, known := p.replayTxns(n, f.End)
	if !known {
		return
	}
	c.r.t9.Evaluated++
	fail := func(id, format string, args ...any) {
		c.subject.txn = id
		c.r.t9.Fail(-1, c.now, p.where(f.End), "transactional id %q: n%d, coordinator of %s in leader epoch %d, has %s",
			id, c.id(n), p.name, f.Epoch, checks.Say(format, args...))
	}
	for i := range f.Txns {
		got := txnOf(&f.Txns[i])
		t := want[got.ID]
		if (t == nil || !sameTxn(t, &got)) && c.forgotten(got.ID) {
			delete(want, got.ID)
			continue
		}
		if t == nil {
			fail(got.ID, "the state (%s), but its log has none", showTxn(&got))
			return
		}
		if !sameTxn(t, &got) {
			fail(got.ID, "the state (%s), but its log has (%s)", showTxn(&got), showTxn(t))
			return
		}
		delete(want, got.ID)
	}
	for _, id := range slices.Sorted(maps.Keys(want)) {
		if !c.forgotten(id) {
			fail(id, "no state, but its log has (%s)", showTxn(want[id]))
			return
		}
	}
}

func txnOf(v *view.Txn) bytes.TxnState {
	t := bytes.TxnState{
		ID: v.ID, ProducerID: v.ProducerID, NextID: v.NextID, ProducerEpoch: v.ProducerEpoch, State: int8(slices.Index(txnStateNames[:], v.State)),
		TimeoutMs: v.TimeoutMs, StartMs: v.StartMs, UpdatedMs: v.UpdatedMs, ClientVersion: v.ClientsVersion,
	}
	for _, p := range v.Partitions {
		t.Partitions = append(t.Partitions, bytes.NamedPartition{Topic: p.Topic, Partition: p.Partition})
	}
	return t
}

func sameTxn(a, b *bytes.TxnState) bool {
	return a.ProducerID == b.ProducerID && a.NextID == b.NextID && a.ProducerEpoch == b.ProducerEpoch && a.State == b.State && a.TimeoutMs == b.TimeoutMs &&
		a.StartMs == b.StartMs && a.UpdatedMs == b.UpdatedMs && a.ClientVersion == b.ClientVersion && slices.Equal(a.Partitions, b.Partitions)
}

// coordinatedBy returns the partition of a coordinator; nil if its node does not lead the partition
// in this leader epoch.
func (c *Checker) coordinatedBy(n int, topic string, number, epoch int32) *partition {
	p := c.named(bytes.NamedPartition{Topic: topic, Partition: number})
	if p == nil || n >= len(p.reps) || !p.reps[n].leading || p.reps[n].epoch != epoch {
		return nil
	}
	return p
}
