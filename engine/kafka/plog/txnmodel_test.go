package plog

import (
	"fmt"
	"slices"

	"pgregory.net/rapid"

	"trial/internal/kafka/record"
)

// In the model, producers 10 to 12 use transactions.

// span is a transaction according to the batches; last is -1 while it is open.
type span struct {
	producer, first, last int64
	aborted               bool
}

// txns returns the transactions in the batches, in order of their markers, open ones last.
func (c content) txns() (list []span) {
	open := map[int64]int64{}
	for _, b := range c.batches {
		id := b.ProducerID()
		first, was := open[id]
		switch m, ends := b.EndTxn(); {
		case ends && was:
			list = append(list, span{id, first, b.BaseOffset(), !m.Commit})
			delete(open, id)
		case !b.Control() && b.Transactional() && !was:
			open[id] = b.BaseOffset()
		}
	}
	for id := int64(10); id <= 12; id++ {
		if first, is := open[id]; is {
			list = append(list, span{id, first, -1, false})
		}
	}
	return list
}

// transaction returns a random transactional batch. Batches of a group coordinator have no
// sequence numbers. In this model only producer 12 has them.
func (w *world) transaction(coordinator bool) record.Batch {
	id := rapid.Int64Range(10, 11).Draw(w.t, "producer")
	epoch, seq := int16(0), int32(0)
	if coordinator {
		id = 12
	}
	if p := w.log.producers.byID[id]; p != nil {
		epoch, seq = p.epoch, p.nextSeq()
	}
	if coordinator {
		seq = -1
	}
	return transactional(id, epoch, seq, rapid.IntRange(1, 3).Draw(w.t, "records"))
}

// marker returns a random marker, possibly for a producer without an open transaction.
func (w *world) marker() (m record.Batch, version int16) {
	id := rapid.Int64Range(10, 12).Draw(w.t, "producer")
	version = int16(rapid.IntRange(1, 2).Draw(w.t, "transaction.version"))
	epoch, coordinator := int16(0), int32(0)
	if p := w.log.producers.byID[id]; p != nil {
		epoch, coordinator = p.epoch, max(p.coordinatorEpoch, 0)+int32(rapid.IntRange(0, 1).Draw(w.t, "failover"))
		if version == 2 && p.txnFirst >= 0 {
			epoch++
		}
	}
	return marker(id, epoch, rapid.Bool().Draw(w.t, "commit"), coordinator), version
}

// transact appends a batch or the marker of a transaction as the leader.
func (w *world) transact(end bool) {
	if w.log.producers.stale {
		return
	}
	a := &Append{Done: w.done}
	if end {
		a.Data, a.TransactionVersion = w.marker()
		a.Origin = OriginCoordinator
	} else if a.Data = w.transaction(false); rapid.IntRange(0, 3).Draw(w.t, "offsets") == 0 {
		a.Data, a.Origin = w.transaction(true), OriginCoordinator
	}
	if res, code := w.log.AppendLeader(a, w.epoch); code != 0 || res.Duplicate {
		w.t.Fatalf("append of %v: code %d, %+v", end, code, res)
	}
	w.submitted(a.Data)
}

// agreeTxns compares the last stable offset and the aborted transactions with the model.
func (w *world) agreeTxns() {
	l := w.log
	txns := w.now.txns()
	hw := rapid.Int64Range(max(w.committed, l.Start()), max(w.committed, l.End())).Draw(w.t, "high watermark")
	want := hw
	for _, x := range txns {
		if x.last < 0 || x.last >= hw {
			want = min(want, x.first)
		}
	}
	if got := l.Stable(hw); got != max(want, l.Start()) && (!l.producers.txns.incomplete || got > l.Start()) {
		w.t.Fatalf("last stable offset %d for high watermark %d, want %d: %v", got, hw, want, txns)
	}
	if l.producers.stale { // the index is rebuilt together with the producer state
		return
	}
	from := rapid.Int64Range(l.Start(), l.End()).Draw(w.t, "from")
	to := rapid.Int64Range(from, l.End()).Draw(w.t, "to")
	l.withAborted(from, to, func(got []Aborted, err error) {
		if err != nil && l.readable() == nil {
			w.t.Fatal(err)
		}
		if now := w.now.txns(); err != nil || !slices.Equal(txns, now) {
			return // truncated while the index was read
		}
		if d := w.misses(txns, got, from, to); d != "" {
			w.t.Fatalf("aborted in [%d,%d): %v: %s: %v", from, to, got, d, txns)
		}
	})
}

// misses returns the error in a list of aborted transactions, or "". If a transaction began
// below the log start offset, the log may know an earlier start than the remaining batches
// show.
func (w *world) misses(txns []span, got []Aborted, from, to int64) string {
	start := w.log.Start()
	for _, x := range txns {
		if !x.aborted || x.last < from || x.first >= to {
			continue
		}
		i := slices.IndexFunc(got, func(a Aborted) bool { return a.Last == x.last })
		if i < 0 || got[i].Producer != x.producer || got[i].First != x.first && got[i].First >= start {
			return fmt.Sprintf("want %+v", x)
		}
	}
	for i, a := range got {
		known := slices.ContainsFunc(txns, func(x span) bool { return x.last == a.Last && x.aborted })
		if !known && a.First >= start || i > 0 && got[i-1].Last >= a.Last {
			return fmt.Sprintf("%+v is too much", a)
		}
	}
	return ""
}
