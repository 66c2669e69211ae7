package invariant

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	encode "trial/internal/kafka/record"
)

// Partitions that only n1 has, including those of the coordinators.
var (
	soloA   = view.TP{Topic: "a", ID: view.TopicID{7}}
	soloB   = view.TP{Topic: "b", ID: view.TopicID{8}}
	txnLog  = view.TP{Topic: checks.TxnTopic, ID: view.TopicID{9}}
	groupAt = view.TP{Topic: checks.GroupTopic, ID: view.TopicID{10}}
)

// single is a configuration in which n1 has one partition of each.
func single() checks.Config {
	c := checks.Config{Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 2}}}
	for _, tp := range []view.TP{soloA, soloB, txnLog, groupAt} {
		c.Topics = append(c.Topics, checks.Topic{Name: tp.Topic, Partitions: 1, Replication: 1, MinISR: 1, Compacted: tp == txnLog || tp == groupAt, CompactedFrom: clock.Instant(clock.Minute)})
	}
	return c
}

// alone makes n1 the leader of those partitions.
func (w *world) alone() {
	for _, tp := range []view.TP{soloA, soloB, txnLog, groupAt} {
		w.commit(func(o int64) engine.Fact {
			return view.PartitionRegistered{TP: tp, Offset: o, Leader: 1, Replicas: []int32{1}, ISR: []int32{1}}
		})
		w.fact(1, view.LogOpened{TP: tp})
		w.fact(1, view.BecameLeader{TP: tp, ISR: []int32{1}, Epochs: []view.EpochStart{{}}})
	}
}

// solo appends a batch and commits it.
func (w *world) solo(tp view.TP, b *encode.Builder) {
	r := w.Checker.part(&tp).rep(w.node(1))
	epoch := max(r.epoch, 0)
	b.SetBase(r.end, epoch)
	raw := b.Batch()
	w.fact(1, view.Appended{
		TP: tp, Batch: view.Batch{Base: raw.BaseOffset(), Last: raw.LastOffset(), LeaderEpoch: epoch, CRC: raw.CRC(), Control: raw.Control()}, AsLeader: true, Data: view.Raw(raw),
		Producer: view.ProducerBatch{ID: raw.ProducerID(), Epoch: raw.ProducerEpoch(), First: raw.BaseSequence(), Last: raw.LastSequence(), Transactional: raw.Transactional(), TimestampMs: raw.MaxTimestamp()},
	})
	if !w.uncommitted {
		w.fact(1, view.HWMoved{TP: tp, LeaderEpoch: epoch, From: r.hw, To: r.end, End: r.end, Leader: true, MaximalISR: []int32{1}, MinISR: 1})
	}
}

// writes commits one record of producer 5 in a transaction.
func (w *world) writes(tp view.TP, epoch int16, sequence int32) {
	var b encode.Builder
	b.Reset(nil)
	b.SetProducer(5, epoch, sequence)
	b.SetTransactional()
	b.Add(1000, nil, []byte("x"))
	w.solo(tp, &b)
}

// marks commits a marker of producer 5.
func (w *world) marks(tp view.TP, epoch int16, commit bool, coordinator int32) {
	var b encode.Builder
	b.Reset(nil)
	b.SetProducer(5, epoch, -1)
	b.SetTransactional()
	b.SetControl()
	b.AddEndTxn(1000, encode.EndTxn{Commit: commit, CoordinatorEpoch: coordinator})
	w.solo(tp, &b)
}

// goes commits a state of transactional id "x" with producer 5.
func (w *world) goes(state int8, epoch int16, partitions ...view.TP) {
	w.goesAs(5, state, epoch, partitions...)
}

func (w *world) goesAs(producer int64, state int8, epoch int16, partitions ...view.TP) {
	k, v := kmsg.NewTxnMetadataKey(), kmsg.NewTxnMetadataValue()
	k.TransactionalID = "x"
	v.ProducerID, v.ProducerEpoch, v.TimeoutMillis, v.State, v.LastUpdateTimestamp, v.StartTimestamp = producer, epoch, 100+w.timeoutMs, kmsg.TransactionState(state), 1000, 900+int64(w.startMs)
	for _, tp := range partitions {
		v.Topics = append(v.Topics, kmsg.TxnMetadataValueTopic{Topic: tp.Topic, Partitions: []int32{tp.Partition}})
	}
	v.Version, v.ClientTransactionVersion = 1, w.version
	var b encode.Builder
	b.Reset(nil)
	b.Add(1000, k.AppendTo(nil), v.AppendTo(nil))
	w.solo(txnLog, &b)
}

const (
	empty, ongoing   = bytes.TxnEmpty, bytes.TxnOngoing
	toCommit, ended  = bytes.TxnPrepareCommit, bytes.TxnCompleteCommit
	toAbort, aborted = bytes.TxnPrepareAbort, bytes.TxnCompleteAbort
)

// whole is a transaction with records in a and b, from its begin to its completion.
func whole(w *world, epoch int16, sequence int32, decision int8) {
	w.goes(ongoing, epoch, soloA, soloB)
	w.writes(soloA, epoch, sequence)
	w.writes(soloB, epoch, sequence)
	w.goes(decision, epoch, soloA, soloB)
	w.marks(soloA, epoch, decision == toCommit, 0)
	w.marks(soloB, epoch, decision == toCommit, 0)
	w.goes(decision+2, epoch)
}

// replaced aborts a transaction, and begins another one with a longer timeout.
func replaced(w *world) {
	w.goes(empty, 0)
	whole(w, 0, 0, toAbort)
	w.startMs, w.timeoutMs = 50, 5000
	w.goes(ongoing, 0, soloA)
}

func TestCoordinatorsOfTransactions(t *testing.T) {
	tell := func(f func(w *world)) func(w *world) { return func(w *world) { w.alone(); f(w) } }
	knows := func(w *world, list ...view.Txn) {
		w.fact(1, view.TxnCoordinatorState{End: w.Checker.part(&txnLog).rep(w.node(1)).end, Txns: list})
	}
	run(t, []testCase{
		{name: "correct transactions", cfg: single(), events: tell(func(w *world) {
			w.goes(empty, 0)
			whole(w, 0, 0, toCommit)
			whole(w, 0, 1, toAbort)
			w.marks(soloA, 0, false, 0) // the same marker again
			w.goes(empty, 1)
			whole(w, 1, 0, toCommit)
			knows(w, view.Txn{ID: "x", ProducerID: 5, NextID: -1, ProducerEpoch: 1, State: "CompleteCommit", TimeoutMs: 100, StartMs: 900, UpdatedMs: 1000})
		})},
		{name: "T4 a record arrives after its transaction was completed", cfg: single(), want: []string{"T4"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			whole(w, 0, 0, toCommit)
			w.writes(soloA, 0, 1)
		})},
		{name: "T4 a record arrives after its marker", cfg: single(), want: []string{"T4"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA, soloB)
			w.writes(soloA, 0, 0)
			w.goes(toAbort, 0, soloA, soloB)
			w.marks(soloA, 0, false, 0)
			w.writes(soloA, 0, 1)
		})},
		{name: "T4 a partition that the coordinator does not have", cfg: single(), want: []string{"T4"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.writes(soloB, 0, 0)
		})},
		{name: "T4 the next transaction starts before the marker of the previous one", cfg: single(), want: []string{"T4"}, events: tell(func(w *world) {
			w.version = 2
			w.opensFirstTxn()
			w.goes(toCommit, 1, soloA)
			w.writes(soloA, 1, 0)
		})},
		{name: "T6 a marker contradicts the decision", cfg: single(), want: []string{"T6"}, events: tell(func(w *world) {
			w.opensFirstTxn()
			w.goes(toAbort, 0, soloA)
			w.marks(soloA, 0, true, 0)
		})},
		{name: "T6 a late marker ends the next transaction", cfg: single(), want: []string{"T6"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			whole(w, 0, 0, toCommit)
			w.goes(ongoing, 0, soloA)
			w.writes(soloA, 0, 1)
			w.marks(soloA, 0, true, 0)
		})},
		{name: "a late copy of a marker ends nothing", cfg: single(), events: tell(func(w *world) {
			w.goes(empty, 0)
			whole(w, 0, 0, toAbort)
			whole(w, 0, 1, toCommit)
			w.marks(soloA, 0, false, 0)
		})},
		{name: "T6 a marker that ends nothing has a result that was never decided", cfg: single(), want: []string{"T6"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			whole(w, 0, 0, toCommit)
			w.marks(soloA, 0, false, 0)
		})},
		{name: "T6 a marker of an older coordinator", cfg: single(), want: []string{"T6"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.goes(toAbort, 0, soloA)
			w.marks(soloA, 0, false, 2)
			w.marks(soloA, 0, false, 1)
		})},
		{name: "the same after the first marker was deleted", cfg: single(), events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.goes(toAbort, 0, soloA)
			w.marks(soloA, 0, false, 2)
			w.Checker.part(&soloA).rep(w.node(1)).start = 1
			w.marks(soloA, 0, false, 1)
		})},
		{name: "the same after the producer has expired", cfg: single(), events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.goes(toAbort, 0, soloA)
			w.marks(soloA, 0, false, 2)
			w.fact(1, view.ProducersExpired{TP: soloA, IDs: []int64{5}, NowMs: 1 << 50})
			w.marks(soloA, 0, false, 1)
		})},
		{name: "a client's marker follows that of the coordinator", cfg: single(), events: tell(func(w *world) {
			w.MarkedByClient = func(int64) bool { return true }
			w.opensFirstTxn()
			w.goes(toCommit, 0, soloA)
			w.marks(soloA, 0, true, 0)
			w.marks(soloA, 0, false, 0)
			w.goes(ended, 0)
		})},
		{name: "T6 complete without a marker", cfg: single(), want: []string{"T6"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA, soloB)
			w.writes(soloB, 0, 0)
			w.goes(toCommit, 0, soloA, soloB)
			w.marks(soloA, 0, true, 0)
			w.goes(ended, 0)
		})},
		{name: "W16 a producer is removed too early after its transaction", cfg: single(), want: []string{"W16"}, events: tell(func(w *world) {
			w.version = 2
			w.opensFirstTxn()
			w.goes(toCommit, 1, soloA)
			w.marks(soloA, 1, true, 0)
			w.fact(1, view.ProducersExpired{TP: soloA, IDs: []int64{5}, NowMs: 1999, AfterMs: 1000})
		})},
		{name: "T9 complete without a decision", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0)
			w.goes(aborted, 0)
		})},
		{name: "T9 a producer epoch decreases", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) { w.goes(empty, 1); w.goes(empty, 0) })},
		{name: "T9 a producer epoch is skipped", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) { w.goes(empty, 1); w.goes(empty, 3) })},
		{name: "T9 a partition is missing", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA, soloB)
			w.goes(toCommit, 0, soloB)
		})},
		{name: "T9 no new producer epoch after a transaction", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			w.version = 2
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.goes(toCommit, 0, soloA)
		})},
		{name: "an old EndTxn keeps the producer epoch", cfg: single(), events: tell(func(w *world) {
			w.version = 2
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.fact(1, view.TxnProtocolsMixed{ID: "x", StartMs: 900})
			w.version = 0
			w.goes(toCommit, 0, soloA)
		})},
		{name: "T9 only an earlier transaction had an old EndTxn", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			w.version = 2
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.fact(1, view.TxnProtocolsMixed{ID: "x", StartMs: 800})
			w.version = 0
			w.goes(toCommit, 0, soloA)
		})},
		{name: "T9 an earlier producer id returns", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) { w.goes(empty, 0); w.goesAs(6, empty, 0); w.goes(empty, 0) })},
		{name: "T9 a transaction is aborted too early", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.fact(1, view.TxnTimedOut{ID: "x", StartMs: 900, NowMs: 999, TimeoutMs: 1})
		})},
		{name: "a deposed coordinator aborts an earlier transaction after its timeout", cfg: single(), events: tell(func(w *world) {
			replaced(w)
			w.fact(1, view.TxnTimedOut{ID: "x", StartMs: 900, NowMs: 1000, TimeoutMs: 100})
		})},
		{name: "T9 a deposed coordinator aborts an earlier transaction too early", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			replaced(w)
			w.fact(1, view.TxnTimedOut{ID: "x", StartMs: 900, NowMs: 999, TimeoutMs: 1})
		})},
		{name: "T9 the producer of an aborted transaction is not fenced", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.fact(1, view.TxnTimedOut{ID: "x", StartMs: 900, NowMs: 1000, TimeoutMs: 100})
			w.goes(toAbort, 0, soloA)
		})},
		{name: "a producer gets the producer id and epoch in the log", cfg: single(), events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.goes(toCommit, 0, soloA)
			w.fact(1, view.TxnEndConfirmed{ID: "x", ProducerID: 5})
		})},
		{name: "a paused coordinator responds with an earlier state", cfg: single(), events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.goes(toCommit, 0, soloA)
			w.fact(1, view.TxnEndConfirmed{Epoch: -1, ID: "x", ProducerID: 4})
		})},
		{name: "a paused coordinator responds after its successor has let the id expire", cfg: single(), events: tell(func(w *world) {
			w.coordinatedBy(w.node(1), checks.TxnTopic, 0, 0).led = 1
			w.fact(1, view.TxnEndConfirmed{ID: "x", ProducerID: 5})
		})},
		{name: "T9 a producer of an unknown id gets a producer id", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			w.fact(1, view.TxnEndConfirmed{ID: "x", ProducerID: 5})
		})},
		{name: "T9 a producer gets another producer id", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.goes(toCommit, 0, soloA)
			w.fact(1, view.TxnEndConfirmed{ID: "x", ProducerID: 4})
		})},
		{name: "T9 a coordinator lacks a transactional id", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) { w.goes(empty, 0); knows(w) })},
		{name: "T9 the state of a coordinator differs from its log", cfg: single(), want: []string{"T9"}, events: tell(func(w *world) {
			w.goes(empty, 0)
			knows(w, view.Txn{ID: "x", ProducerID: 5, NextID: -1, ProducerEpoch: 1, State: "Empty", TimeoutMs: 100, StartMs: 900, UpdatedMs: 1000})
		})},
	})
}

func (w *world) opensFirstTxn() {
	w.goes(empty, 0)
	w.goes(ongoing, 0, soloA)
	w.writes(soloA, 0, 0)
}
