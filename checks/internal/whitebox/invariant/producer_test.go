package invariant

import (
	"testing"

	"trial/checks"
	"trial/checks/internal/bytestest"
	"trial/engine/kafka/view"
)

// sent appends batches of one record each, with sequence numbers from 0 on.
func sent(w *world, n int32, id int64, records int) {
	for i := range int32(records) {
		b := batch(w.end(n), 0)
		w.fact(n, view.Appended{TP: tp, Batch: b, Producer: view.ProducerBatch{ID: id, First: i, Last: i, TimestampMs: 1000 + b.Base}})
	}
}

// known is the expected state of a producer whose sequence numbers first to last have the offsets
// from base on.
func known(id int64, first, last int32, base int64) view.Producer {
	p := view.Producer{ID: id, TxnFirst: -1, CoordinatorEpoch: -1}
	for s := first; s <= last; s++ {
		o := base + int64(s-first)
		p.TimestampMs = 1000 + o
		p.Batches = append(p.Batches, view.ProducerSpan{FirstSeq: s, LastSeq: s, Base: o, Last: o, TimestampMs: 1000 + o})
	}
	return p
}

func (w *world) remembers(n int32, list ...view.Producer) {
	w.fact(n, view.ProducerStates{TP: tp, End: w.end(n), Producers: list})
}

// undone has n2 replace an empty log that begins at 2 by one that begins at another offset, and
// lose power before that is durable.
func undone(w *world, anew int64) {
	sent(w, 2, 7, 2)
	w.part().rep(w.node(2)).start = 2
	w.truncate(2, view.Truncated{To: anew, End: 2, Full: true})
	w.OnPower(w.at, 2, nil)
	w.OnRestart(w.at, 2)
	w.inc[2]++
	w.fact(2, view.LogOpened{TP: tp, Start: 2, End: 2, Epochs: []view.EpochStart{{Start: 2}}})
}

func TestProducerStateOfALog(t *testing.T) {
	run(t, []testCase{
		{name: "the last five batches of each", events: func(w *world) {
			sent(w, 2, 7, 6)
			sent(w, 2, 8, 1)
			w.remembers(2, known(7, 1, 5, 1), known(8, 0, 0, 6))
		}},
		{name: "W16 only four of the last five batches", want: []string{"W16"}, events: func(w *world) {
			sent(w, 2, 7, 6)
			w.remembers(2, known(7, 2, 5, 2))
		}},
		{name: "W16 one producer is missing", want: []string{"W16"}, events: func(w *world) {
			sent(w, 2, 7, 1)
			sent(w, 2, 8, 1)
			w.remembers(2, known(7, 0, 0, 0))
		}},
		{name: "W16 a truncated batch is in the producer state", want: []string{"W16"}, events: func(w *world) {
			sent(w, 2, 7, 2)
			w.truncate(2, view.Truncated{To: 1, End: 2})
			w.remembers(2, known(7, 0, 1, 0))
		}},
		{name: "a truncation removes the last batch of a producer", events: func(w *world) {
			sent(w, 2, 7, 2)
			w.truncate(2, view.Truncated{To: 1, End: 2})
			w.remembers(2, known(7, 0, 0, 0))
		}},
		{name: "W16 another offset", want: []string{"W16"}, events: func(w *world) {
			sent(w, 2, 7, 1)
			w.remembers(2, known(7, 0, 0, 1))
		}},
		{name: "producer state stays after the records were deleted, also after a restart", events: func(w *world) {
			sent(w, 2, 7, 2)
			sent(w, 2, 8, 1)
			w.killAndStart(2)
			w.fact(2, view.LogOpened{TP: tp, Start: 2, End: 3, Batches: []view.Batch{batch(2, 0)}, Epochs: []view.EpochStart{{Start: 2}}})
			w.remembers(2, known(7, 0, 1, 0), known(8, 0, 0, 2))
		}},
		{name: "a copy on another volume lacks producers of deleted records", events: func(w *world) {
			sent(w, 2, 7, 3)
			sent(w, 2, 8, 1)
			w.part().rep(w.node(2)).start = 2
			w.fact(2, view.ReplicaMoved{TP: tp, To: 1, End: 4})
			w.remembers(2, known(7, 2, 2, 2), known(8, 0, 0, 3))
			w.remembers(2, known(7, 2, 2, 2), known(8, 0, 0, 3))
		}},
		{name: "a copy begins above the original, which a crash has restored from its first record on", events: func(w *world) {
			for _, n := range []int32{1, 2, 3} {
				sent(w, n, 7, 3)
				sent(w, n, 8, 1)
			}
			w.fetched(1, 0, 2, 3)
			w.advance(1, 0, 3, 1, 2, 3)
			w.fact(2, view.ReplicaMoved{TP: tp, To: 1, End: 4})
			w.OnFact(w.at, 2, w.inc[2], view.HWMoved{TP: tp, To: 3, End: 4, Leader: true, MaximalISR: []int32{2}, MinISR: 2})
			w.OnFact(w.at, 2, w.inc[2], view.LogStartMoved{TP: tp, To: 3})
			w.remembers(2, known(8, 0, 0, 3))
		}},
		{name: "W4 a leader commits records with too small an ISR at the instant of a move", want: []string{"W3", "W4"}, events: func(w *world) {
			sent(w, 1, 7, 3)
			w.fact(1, view.ReplicaMoved{TP: tp, To: 1, End: 3})
			w.OnFact(w.at, 1, w.inc[1], view.HWMoved{TP: tp, To: 3, End: 3, Leader: true, MaximalISR: []int32{1}, MinISR: 2})
		}},
		{name: "W16 a log start offset that increases later removes no producer", want: []string{"W16"}, events: func(w *world) {
			sent(w, 2, 7, 3)
			sent(w, 2, 8, 1)
			w.part().rep(w.node(2)).hw = 4
			w.fact(2, view.ReplicaMoved{TP: tp, To: 1, End: 4})
			w.fact(2, view.LogStartMoved{TP: tp, To: 3})
			w.remembers(2, known(8, 0, 0, 3))
		}},
		{name: "W16 a copy lacks the producer of a batch in its log", want: []string{"W16"}, events: func(w *world) {
			sent(w, 2, 7, 3)
			w.part().rep(w.node(2)).start = 1
			w.fact(2, view.ReplicaMoved{TP: tp, To: 1, End: 3})
			w.remembers(2, known(7, 2, 2, 2))
		}},
		{name: "a log that restarts empty has no producers", events: func(w *world) {
			sent(w, 2, 7, 2)
			w.truncate(2, view.Truncated{To: 5, End: 2, Full: true})
			w.remembers(2)
		}},
		{name: "a crash restores an empty log with its producer state", events: func(w *world) {
			undone(w, 0)
			w.remembers(2, known(7, 0, 1, 0))
		}},
		{name: "a crash restores an empty log without its producer state", events: func(w *world) {
			undone(w, 0)
			w.remembers(2)
		}},
		{name: "a crash restores a log that ends below the new start", events: func(w *world) {
			undone(w, 5)
			w.remembers(2)
		}},
		{name: "a crash keeps a part of the new log that was not reported", events: func(w *world) {
			sent(w, 2, 7, 2)
			w.fact(1, view.Appended{TP: tp, Batch: batch(5, 1), Producer: view.ProducerBatch{ID: 8, TimestampMs: 1005}})
			w.truncate(2, view.Truncated{To: 5, End: 2, Full: true})
			w.OnPower(w.at, 2, nil)
			w.OnRestart(w.at, 2)
			w.inc[2]++
			w.fact(2, view.LogOpened{TP: tp, Start: 5, End: 6, Batches: []view.Batch{batch(5, 1)}, Epochs: []view.EpochStart{{Epoch: 1, Start: 5}}})
			w.remembers(2, known(8, 0, 0, 5))
		}},
		{name: "an expired producer is removed", events: func(w *world) {
			sent(w, 2, 7, 1)
			w.fact(2, view.ProducersExpired{TP: tp, IDs: []int64{7}, NowMs: 2000, AfterMs: 1000})
			w.remembers(2)
		}},
		{name: "W16 a producer is removed too early", want: []string{"W16"}, events: func(w *world) {
			sent(w, 2, 7, 1)
			w.fact(2, view.ProducersExpired{TP: tp, IDs: []int64{7}, NowMs: 1999, AfterMs: 1000})
		}},
		{name: "a producer may start with a sequence number from the plan", cfg: checks.Config{FirstAlone: true, FirstSequences: []int32{5}}, events: func(w *world) {
			w.fact(1, view.Appended{TP: tp, Batch: batch(0, 0), AsLeader: true, Producer: view.ProducerBatch{ID: 7, First: 5, Last: 5}})
		}},
	})
}

// If a broker is killed right after it has written a batch, no fact reports the batch. The checker
// reads its producer from the disk.
func TestProducersOfUnreportedBatchesAreReadFromTheDisk(t *testing.T) {
	w := newWorld(checks.Config{})
	raw := bytestest.Batch(0, 0, []byte("x"))
	disk := bytestest.Disk{}
	disk.Put(2, "t-0", raw)
	w.ReadFrom(disk)
	w.killAndStart(2)
	crc := uint32(raw[17])<<24 | uint32(raw[18])<<16 | uint32(raw[19])<<8 | uint32(raw[20])
	w.fact(2, view.LogOpened{TP: tp, End: 1, Batches: []view.Batch{{CRC: crc}}, Epochs: []view.EpochStart{{}}})
	w.remembers(2) // wrong: the batch has a producer
	w.remembers(2, known(7, 0, 0, 0))
	if v := w.broken(t); len(v) != 1 || v[0] != "W16" {
		t.Errorf("broken rules %v", v)
	}
}

func TestProducerRules(t *testing.T) {
	put := func(w *world, o int64, epoch int16, first, last int32) {
		b := batch(o, 0)
		w.fact(1, view.Appended{TP: tp, Batch: b, AsLeader: true, Producer: view.ProducerBatch{ID: 5, Epoch: epoch, First: first, Last: last}})
	}
	dup := func(w *world, base int64, first, last int32) {
		w.fact(1, view.AppendDuplicate{TP: tp, Producer: view.ProducerBatch{ID: 5, First: first, Last: last}, Base: base, Last: base})
	}
	run(t, []testCase{
		{name: "sequence numbers continue, wrap, and restart at 0", events: func(w *world) {
			put(w, 0, 0, 1<<31-3, 1<<31-1)
			put(w, 1, 0, 0, 4)
			dup(w, 1, 0, 4)
			put(w, 2, 1, 0, 0)
			dup(w, 7, 9, 9) // the original is still being appended
		}},
		{name: "W16 gap", want: []string{"W16"}, events: func(w *world) { put(w, 0, 0, 0, 4); put(w, 1, 0, 6, 6) }},
		{name: "W16 the first sequence number is not 0", cfg: checks.Config{FirstAlone: true}, want: []string{"W16"}, events: func(w *world) { put(w, 0, 0, 5, 9) }},
		{name: "W16 allowed: earlier batches were lost in an ended era", cfg: checks.Config{FirstAlone: true}, events: func(w *world) {
			w.part().era, w.part().state = 1, checks.Shortened
			put(w, 0, 0, 5, 9)
		}},
		{name: "W16 the same sequence number again", want: []string{"W16"}, events: func(w *world) { put(w, 0, 0, 0, 4); put(w, 1, 0, 0, 4) }},
		{name: "W16 new producer epoch not from 0", want: []string{"W16"}, events: func(w *world) { put(w, 0, 0, 0, 4); put(w, 1, 1, 5, 5) }},
		{name: "W16 old producer epoch", want: []string{"W16"}, events: func(w *world) { put(w, 0, 1, 0, 4); put(w, 1, 0, 5, 5) }},
		{name: "W16 duplicate of something else", want: []string{"W16"}, events: func(w *world) {
			put(w, 0, 0, 0, 4)
			put(w, 1, 0, 5, 5)
			dup(w, 0, 5, 5)
		}},
	})
}
