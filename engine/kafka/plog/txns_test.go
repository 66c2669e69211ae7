package plog

import (
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/engine/kafka/internal/clean"
	"trial/internal/kafka/record"
)

// transactional returns a transactional batch of n records.
func transactional(id int64, epoch int16, seq int32, n int) record.Batch {
	var w record.Builder
	w.Reset(nil)
	w.SetProducer(id, epoch, seq)
	w.SetTransactional()
	for range n {
		w.Add(1_700_000_000_000, []byte("k"), []byte("v"))
	}
	return w.Batch()
}

// marker returns a transaction marker.
func marker(id int64, epoch int16, commit bool, coordinator int32) record.Batch {
	return markerAt(1_700_000_000_000, id, epoch, commit, coordinator)
}

func markerAt(ms, id int64, epoch int16, commit bool, coordinator int32) record.Batch {
	var w record.Builder
	w.Reset(nil)
	w.SetProducer(id, epoch, -1)
	w.SetTransactional()
	w.SetControl()
	w.AddEndTxn(ms, record.EndTxn{Commit: commit, CoordinatorEpoch: coordinator})
	return w.Batch()
}

// end appends a marker as a transaction coordinator with this transaction version.
func (b *bench) end(m record.Batch, version int16) int16 {
	_, code := b.l.AppendLeader(&Append{Data: m, Origin: OriginCoordinator, TransactionVersion: version}, 0)
	return code
}

func (b *bench) aborted(from, to int64, want ...Aborted) {
	b.Helper()
	list, err := b.l.Aborted(from, to)
	if err == ErrCold {
		b.l.LoadAborted(from, to, func(failed error) {
			if err = failed; err == nil {
				list, err = b.l.Aborted(from, to)
			}
		})
		b.h.settle()
	}
	b.must(err)
	if d := cmp.Diff(want, list); d != "" {
		b.Fatalf("aborted in [%d,%d): %s", from, to, d)
	}
}

func TestReadersWaitForTheOldestOpenTransaction(t *testing.T) {
	b := start(t, Config{})
	b.put(idempotent(9, 0, 0, 3), 0)    // 0-2
	b.put(transactional(1, 0, 0, 2), 0) // 3-4
	b.put(transactional(2, 0, 0, 1), 0) // 5
	b.put(transactional(1, 0, 2, 1), 0) // 6
	b.h.settle()
	stable := func(hw, want int64) {
		t.Helper()
		if got := b.l.Stable(hw); got != want {
			t.Fatalf("last stable offset %d with high watermark %d, want %d", got, hw, want)
		}
	}
	stable(2, 2)
	stable(7, 3)
	if code := b.end(marker(1, 0, true, 0), 0); code != 0 { // 7
		t.Fatalf("code %d", code)
	}
	b.h.settle()
	stable(7, 3) // the marker is not committed
	stable(8, 5)
	b.l.Committed(8)
	if code := b.end(marker(2, 0, false, 0), 0); code != 0 { // 8
		t.Fatalf("code %d", code)
	}
	b.h.settle()
	stable(8, 5)
	stable(9, 9)
	b.aborted(0, 9, Aborted{Producer: 2, First: 5, Last: 8, LastStable: 9})
	b.aborted(5, 6, Aborted{Producer: 2, First: 5, Last: 8, LastStable: 9})
	b.aborted(0, 5)
}

func TestMarkersOfOldCoordinatorsAndEpochsAreRefused(t *testing.T) {
	const badEpoch, fenced = 47, 52
	type end struct {
		epoch       int16
		coordinator int32
		version     int16
		code        int16
	}
	for name, c := range map[string]struct {
		open bool // producer epoch 3 has an open transaction
		ends []end
	}{
		"of a producer that nobody knows":    {false, []end{{5, 1, 2, 0}, {4, 1, 2, badEpoch}, {5, 1, 2, 0}}},
		"version 1 ends in its epoch":        {true, []end{{3, 1, 1, 0}, {3, 1, 1, 0}, {2, 1, 1, badEpoch}}},
		"version 2 ends in the next":         {true, []end{{3, 1, 2, badEpoch}, {4, 1, 2, 0}, {4, 1, 2, 0}}},
		"an old coordinator is fenced":       {true, []end{{3, 7, 1, 0}, {3, 6, 1, fenced}, {3, 8, 1, 0}}},
		"the epoch counts first":             {true, []end{{3, 7, 1, 0}, {2, 6, 1, badEpoch}}},
		"a coordinator may skip to an epoch": {true, []end{{9, 0, 2, 0}, {8, 0, 2, badEpoch}}},
	} {
		t.Run(name, func(t *testing.T) {
			b := start(t, Config{})
			if c.open {
				b.put(transactional(1, 3, 0, 1), 0)
			}
			for i, e := range c.ends {
				if code := b.end(marker(1, e.epoch, true, e.coordinator), e.version); code != e.code {
					t.Fatalf("marker %d: code %d, want %d", i, code, e.code)
				}
			}
		})
	}
}

// A coordinator can leave out a marker. The next transaction of the producer continues in the open
// one, and its marker decides about the records of both (ProducerAppendInfo, ProducerStateEntry).
func TestTheNextTransactionContinuesInAnOpenOne(t *testing.T) {
	for name, c := range map[string]struct {
		version    int16
		epoch, end int16 // of the next transaction and its marker
		seq        int32
		verified   bool // the coordinator is asked again
	}{
		"version 1, same producer epoch":        {1, 3, 3, 2, false},
		"version 1, after another InitProducer": {1, 4, 4, 0, true},
		"version 2":                             {2, 4, 5, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			b := start(t, Config{VerifyTransactions: true})
			put := func(epoch int16, seq int32, n int, verified bool) {
				t.Helper()
				g, code := b.l.StartVerification(1, epoch, seq, c.version >= 2)
				if code != 0 || (g != 0) != verified {
					t.Fatalf("guard %d, code %d", g, code)
				}
				if _, code = b.l.AppendLeader(&Append{Data: transactional(1, epoch, seq, n), Guard: g}, 0); code != 0 {
					t.Fatalf("code %d", code)
				}
			}
			put(3, 0, 2, true)                 // 0-1
			b.put(idempotent(9, 0, 0, 1), 0)   // 2
			put(c.epoch, c.seq, 1, c.verified) // 3
			put(c.epoch, c.seq+1, 1, false)    // 4
			if got := b.l.Stable(5); got != 0 {
				t.Fatalf("last stable offset %d", got)
			}
			if code := b.end(marker(1, c.end, false, 0), c.version); code != 0 { // 5
				t.Fatalf("code %d", code)
			}
			b.h.settle()
			if got := b.l.Stable(6); got != 6 {
				t.Fatalf("last stable offset %d after the marker", got)
			}
			b.aborted(0, 6, Aborted{Producer: 1, First: 0, Last: 5, LastStable: 6})
		})
	}
}

func TestTransactionsDoNotMixWithOtherRecords(t *testing.T) {
	const badState = 48
	b := start(t, Config{})
	b.put(transactional(1, 0, 0, 1), 0)
	if _, code := b.l.AppendLeader(&Append{Data: idempotent(1, 0, 1, 1)}, 0); code != badState {
		t.Errorf("an idempotent batch in the middle of a transaction: code %d", code)
	}
	if _, code := b.l.AppendLeader(&Append{Data: idempotent(1, 1, 0, 1), Origin: OriginCoordinator}, 0); code != badState {
		t.Errorf("the same from a coordinator in a new epoch: code %d", code)
	}
	if code := b.end(marker(1, 0, true, 0), 1); code != 0 {
		t.Fatalf("code %d", code)
	}
	b.put(idempotent(1, 0, 1, 1), 0)
}

// Batches that a group coordinator writes for a producer belong to its transaction and have no
// sequence numbers.
func TestOffsetsOfATransactionHaveNoSequence(t *testing.T) {
	b := start(t, Config{})
	for range 7 {
		if _, code := b.l.AppendLeader(&Append{Data: transactional(1, 2, -1, 2), Origin: OriginCoordinator}, 0); code != 0 {
			t.Fatalf("code %d", code)
		}
	}
	if _, code := b.l.AppendLeader(&Append{Data: transactional(1, 1, -1, 2), Origin: OriginCoordinator}, 0); code != 47 {
		t.Errorf("an old epoch: code %d", code)
	}
	b.h.settle()
	p, _ := b.l.Producer(1)
	last := ProducerBatch{FirstSeq: -1, LastSeq: -1, Base: 12, Last: 13, Timestamp: 1_700_000_000_000}
	if p.TxnFirst != 0 || p.Epoch != 2 || len(p.Batches) != 5 || p.Batches[4] != last {
		t.Errorf("%+v", p)
	}
	b.l.Close(b.must)
	b.h.settle()
	c := reopenKnowing(t, b.h.crash(false), Known{Clean: true, Recovery: 14}, Config{})
	if d := cmp.Diff(b.l.Producers(), c.l.Producers()); d != "" {
		t.Errorf("after a restart: %s", d)
	}
}

func TestProducersInATransactionDoNotExpire(t *testing.T) {
	b := start(t, Config{})
	b.put(transactional(1, 0, 0, 1), 0)
	b.put(transactional(2, 0, 0, 1), 0)
	if code := b.end(marker(2, 0, false, 0), 1); code != 0 {
		t.Fatalf("code %d", code)
	}
	b.h.settle()
	b.h.wallMs += 1 << 40
	if gone := b.l.ExpireProducers(1000); !slices.Equal(gone, []int64{2}) {
		t.Errorf("expired: %v", gone)
	}
}

func TestTruncatedMarkerExpiresNoProducer(t *testing.T) {
	b := start(t, Config{})
	b.put(transactional(1, 0, 0, 1), 0)
	if code := b.end(marker(1, 0, false, 0), 1); code != 0 {
		t.Fatalf("code %d", code)
	}
	b.h.settle()
	b.h.wallMs += 1 << 40
	b.l.TruncateTo(1, nil)
	if gone := b.l.ExpireProducers(1000); len(gone) > 0 {
		t.Errorf("expired: %v", gone)
	}
}

// The transaction index file exists only for segments with an aborted transaction.
func TestTransactionIndexesAreFiles(t *testing.T) {
	b := start(t, Config{SegmentBytes: 300})
	files := func() (names []string) {
		for name := range b.h.disk.names {
			if strings.HasSuffix(name, ".txnindex") {
				names = append(names, strings.TrimLeft(path.Base(name), "0"))
			}
		}
		slices.Sort(names)
		return names
	}
	one := Aborted{Producer: 1, First: 1, Last: 2, LastStable: 3}
	two := Aborted{Producer: 1, First: 3, Last: 5, LastStable: 6}
	b.put(batch(1, 200), 0)             // 0
	b.put(transactional(1, 0, 0, 1), 0) // 1, a new segment
	b.end(marker(1, 0, false, 0), 1)    // 2
	b.put(transactional(1, 0, 1, 1), 0) // 3, a new segment
	b.put(batch(1, 200), 0)             // 4, a new segment
	b.end(marker(1, 0, false, 0), 1)    // 5, a new segment
	b.put(batch(1, 200), 0)             // 6, a new segment
	b.h.settle()
	b.l.Sync(b.must)
	b.h.settle()
	if got := files(); !slices.Equal(got, []string{"1.txnindex", "5.txnindex"}) {
		t.Fatalf("files %v", got)
	}
	b.aborted(0, 7, one, two)

	c := reopenKnowing(t, b.h.disk.clone(), Known{Recovery: b.l.RecoveryPoint()}, Config{SegmentBytes: 300})
	if _, err := c.l.Aborted(0, 7); err != ErrCold {
		t.Errorf("indexes that nobody has read: %v", err)
	}
	c.aborted(0, 7, one, two)
	c.aborted(4, 5, two)

	d := b.h.disk.clone()
	for name, i := range d.names { // the log contains the same information
		if strings.HasSuffix(name, ".txnindex") {
			i.data = i.data[:len(i.data)-1]
		}
	}
	c = reopenKnowing(t, d, Known{Recovery: b.l.RecoveryPoint()}, Config{SegmentBytes: 300})
	c.aborted(0, 7, one, two)
	if c.h.probes["plog.txnindex.rebuilt"] == 0 {
		t.Errorf("probes %v", c.h.probes)
	}

	b.l.TruncateTo(5, b.must) // removes the marker
	b.h.settle()
	b.aborted(0, 5, one)
	if got := b.l.Stable(5); got != 3 {
		t.Errorf("last stable offset %d", got)
	}
}

func TestCompactionFollowsTransactions(t *testing.T) {
	b := start(t, Config{SegmentBytes: 400, Gaps: true, Keyed: true})
	b.put(batch(1, 300), 0)             // 0: k=zeros
	b.put(transactional(1, 0, 0, 1), 0) // 1: k=v, a new segment
	b.end(marker(1, 0, false, 0), 1)    // 2: abort, so offset 1 does not count
	b.put(batch(1, 300), 0)             // 3, a new segment: the last committed value
	b.put(transactional(2, 0, 0, 1), 0) // 4, a new segment
	b.put(transactional(2, 0, 1, 1), 0) // 5
	b.end(marker(2, 0, false, 0), 1)    // 6
	b.put(batch(1, 300), 0)             // 7, a new segment
	b.h.settle()
	b.l.SetConfig(Config{Gaps: true, Keyed: true}) // all records fit into the new segment
	b.l.Compact(&Compactor{Keys: clean.NewOffsetMap(1<<20, clean.One)}, b.l.Dirt(-1, 8).Dirty(b.h.wallMs), func(_ int64, err error) { b.must(err) })
	b.h.settle()
	var left, empty []int64
	b.l.forEachBatch(0, 8, func(e *entry) bool {
		if e.size > record.HeaderBytes {
			left = append(left, e.base)
		} else {
			empty = append(empty, e.base)
		}
		return true
	}, b.must)
	b.h.settle()
	// Offset 3 has the last value that was not aborted. The other batches are the last ones of
	// their producers.
	if !slices.Equal(left, []int64{2, 3, 6, 7}) || !slices.Equal(empty, []int64{1, 4, 5}) {
		t.Errorf("records at %v are left, and batches without any at %v", left, empty)
	}
	want := []Aborted{{Producer: 1, First: 1, Last: 2, LastStable: 3}, {Producer: 2, First: 4, Last: 6, LastStable: 7}}
	b.aborted(0, 8, want...)
	c := reopenKnowing(t, b.h.crash(false), Known{Recovery: b.l.RecoveryPoint(), Cleaned: 7}, Config{Gaps: true, Keyed: true})
	c.aborted(0, 8, want...)
	if d := cmp.Diff(b.l.Producers(), c.l.Producers()); d != "" {
		t.Errorf("after a restart: %s", d)
	}
}

// Any subset of the renames of a compaction may survive. The indexes must belong to the segment that is there afterwards.
func TestAbortedTransactionsOutlastAnInterruptedCompaction(t *testing.T) {
	cfg := Config{Gaps: true, Keyed: true}
	for run := range 200 {
		b := start(t, Config{SegmentBytes: 400, Gaps: true, Keyed: true, FlushMessages: 1})
		b.put(batch(1, 300), 0)
		b.put(transactional(1, 0, 0, 1), 0)
		b.end(marker(1, 0, false, 0), 1)
		for range 3 { // a segment each
			b.put(batch(1, 300), 0)
		}
		b.h.settle()
		b.l.SetConfig(cfg)
		known := Known{Recovery: b.l.RecoveryPoint()}
		b.l.Compact(&Compactor{Keys: clean.NewOffsetMap(1<<20, clean.One)}, b.l.Dirt(-1, 4).Dirty(b.h.wallMs), func(int64, error) {})
		for range run / 2 {
			b.h.step()
		}
		reopenKnowing(t, b.h.crash(run%2 == 0), known, cfg).aborted(0, 6, Aborted{Producer: 1, First: 1, Last: 2, LastStable: 3})
	}
}
