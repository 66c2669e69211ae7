package plog

import (
	"slices"
	"testing"

	"trial/engine"
	"trial/internal/kafka/record"
	"trial/internal/mutant"
)

func (b *bench) reached() {
	b.Helper()
	if b.h.probes["mutant.reached"] == 0 {
		b.Fatalf("probes %v", b.h.probes)
	}
}

func (b *bench) shortOnce(n int, err error) {
	b.h.fault = func(op *engine.DiskOp) bool {
		if op.Kind != engine.OpAppend {
			return false
		}
		part := *op
		part.Data = op.Data[:n]
		b.h.take(&part)
		op.Pos, op.N, op.Err = part.Pos, n, err
		b.h.fault = nil
		return true
	}
}

// until runs the host until there is an operation of a kind. It removes this operation and
// returns it.
func (b *bench) until(kind engine.DiskOpKind) *engine.DiskOp {
	b.Helper()
	for range 100 {
		for i, op := range b.h.pending {
			if op.Kind == kind {
				b.h.pending = slices.Delete(b.h.pending, i, i+1)
				return op
			}
		}
		b.h.step()
	}
	b.Fatalf("no operation of kind %d comes", kind)
	return nil
}

func TestLOG01LosesSegmentsThatWereSynced(t *testing.T) {
	lost := 0
	for seed := range uint64(20) {
		for _, id := range []string{"", "LOG-01"} {
			mutant.Use(t, id)
			b := start(t, Config{SegmentBytes: 200})
			b.h.rand = engine.NewStream(seed, "fake")
			for range 3 {
				b.put(batch(1, 100), 0)
			}
			b.h.settle()
			b.l.Sync(b.must)
			b.h.settle()
			if b.l.Synced() != 3 || b.l.Segments() != 3 {
				t.Fatalf("synced %d, %d segments", b.l.Synced(), b.l.Segments())
			}
			got := reopen(t, b.h.crash(true), Config{}).l.End()
			if id == "" && got != 3 {
				t.Fatalf("seed %d: %d of 3 records are left", seed, got)
			}
			if id != "" {
				b.reached()
				if got < 3 {
					lost++
				}
			}
		}
	}
	if lost == 0 {
		t.Error("nothing was ever lost")
	}
}

func TestLOG18LowersTheDurableOffset(t *testing.T) {
	mutant.Use(t, "LOG-18")
	b := start(t, Config{SegmentBytes: 200, FlushMessages: 1})
	var ends []int64
	b.l.OnSynced(func(end int64) { ends = append(ends, end) })
	b.put(batch(1, 100), 0)
	slow := b.until(engine.OpSyncFile)
	b.put(batch(1, 100), 0) // in its own segment
	b.h.settle()
	b.h.take(slow)
	slow.Done(slow)
	b.h.settle()
	if !slices.Equal(ends, []int64{2, 1}) || b.l.Synced() != 1 {
		t.Fatalf("durable up to %v in turn, at last %d", ends, b.l.Synced())
	}
	b.reached()
	b.put(batch(1, 100), 0)
	b.h.settle()
	b.offsets(0, 3, 3)
}

func TestLOG07ShowsWhatWasNotWritten(t *testing.T) {
	mutant.Use(t, "LOG-07")
	b := start(t, Config{})
	b.put(batch(1, 100), 0)
	b.h.settle()
	b.shortOnce(50, nil)
	b.put(batch(1, 100), 0)
	b.put(batch(1, 100), 0)
	b.h.settle()
	b.offsets(0, 3, 3)
	b.reached()
	reopen(t, b.h.crash(false), Config{}).offsets(0, 1, 1)
}

func TestLOG08ContinuesAfterAHole(t *testing.T) {
	for _, n := range []int{0, 50} {
		mutant.Use(t, "LOG-08")
		b := start(t, Config{})
		b.put(batch(1, 100), 0)
		b.h.settle()
		b.shortOnce(n, engine.ErrIO)
		var failed *Append
		a := &Append{Data: batch(1, 100), Done: func(a *Append) { failed = a }}
		b.l.AppendLeader(a, 0)
		b.put(batch(1, 100), 0)
		b.h.settle()
		if failed == nil || failed.Err == nil || b.l.Offline() {
			t.Fatal("the write did not fail, or the log is offline")
		}
		b.put(batch(1, 100), 0)
		b.h.settle()
		b.offsets(0, 4, 4)
		b.reached()
		s, err := b.l.Locate(2, 1<<20, 4, true)
		b.must(err)
		buf := make([]byte, s.Len)
		b.l.Read(s, buf, func(_ int, err error) { b.must(err) })
		b.h.settle()
		if s.Base != 2 || s.Next != 4 {
			t.Fatalf("%+v", s)
		}
		reopen(t, b.h.crash(false), Config{}).offsets(0, 1, 1)
	}
}

func TestIDM01RejectsADuplicate(t *testing.T) {
	mutant.Use(t, "IDM-01")
	b := start(t, Config{})
	b.put(idempotent(1, 0, 0, 1), 0)
	if _, code := b.l.AppendLeader(&Append{Data: idempotent(1, 0, 0, 1)}, 0); code != 45 {
		t.Fatalf("code %d", code)
	}
	b.put(idempotent(1, 0, 1, 1), 0)
}

func TestIDM06ReportsTruncatedBatchesAsDuplicates(t *testing.T) {
	for _, id := range []string{"", "IDM-06"} {
		mutant.Use(t, id)
		b := start(t, Config{})
		b.put(idempotent(1, 0, 0, 1), 0)
		b.put(idempotent(1, 0, 1, 1), 0)
		b.h.settle()
		b.l.TruncateTo(1, nil)
		b.h.settle()
		res, code := b.l.AppendLeader(&Append{Data: idempotent(1, 0, 1, 1)}, 1)
		if code != 0 || res.Duplicate != (id != "") {
			t.Fatalf("mutant %q: code %d, %+v", id, code, res)
		}
		if id != "" {
			b.reached()
		}
	}
}

func TestIDM02KeepsOnlyOneBatch(t *testing.T) {
	mutant.Use(t, "IDM-02")
	b := start(t, Config{})
	b.put(idempotent(1, 0, 0, 1), 0)
	b.put(idempotent(1, 0, 1, 1), 0)
	if _, code := b.l.AppendLeader(&Append{Data: idempotent(1, 0, 0, 1)}, 0); code != 45 {
		t.Fatalf("code %d", code)
	}
	if res, code := b.l.AppendLeader(&Append{Data: idempotent(1, 0, 1, 1)}, 0); code != 0 || !res.Duplicate {
		t.Fatalf("code %d, %+v", code, res)
	}
}

func TestIDM04ReportsRejectedBatchesAsDuplicates(t *testing.T) {
	mutant.Use(t, "IDM-04")
	b := start(t, Config{})
	b.l.ApplyRejected(idempotent(1, 0, 0, 1))
	if res, code := b.l.AppendLeader(&Append{Data: idempotent(1, 0, 0, 1)}, 0); code != 0 || !res.Duplicate || b.l.Next() != 0 {
		t.Fatalf("code %d, %+v", code, res)
	}
}

func TestLOG12LosesTheEndOffsetOfAnEmptyLog(t *testing.T) {
	for _, id := range []string{"", "LOG-12"} {
		mutant.Use(t, id)
		cfg := Config{Delete: true, RetentionMs: 1000, RetentionBytes: -1}
		b := start(t, cfg)
		b.put(batch(3, 10), 0)
		b.h.settle()
		b.age(5000)
		b.expire()
		b.offsets(3, 3, 3)
		c := reopen(t, b.h.crash(true), cfg)
		if id == "" {
			c.offsets(3, 3, 3)
			continue
		}
		c.offsets(0, 0, 0)
		c.reached()
	}
}

func TestIDM07AppendsARetryAgain(t *testing.T) {
	for _, id := range []string{"", "IDM-07"} {
		mutant.Use(t, id)
		b := start(t, Config{})
		b.put(idempotent(1, 0, 0, 1), 0)
		b.h.settle()
		b.l.RaiseStart(1)
		res, code := b.l.AppendLeader(&Append{Data: idempotent(1, 0, 0, 1)}, 0)
		if code != 0 || res.Duplicate != (id == "") {
			t.Fatalf("mutant %q: code %d, %+v", id, code, res)
		}
		if id != "" {
			b.reached()
		}
	}
}

func TestSYNW20SkipsRecords(t *testing.T) {
	for id, want := range map[string]int64{"": 2, "SYN-W20": 4} {
		mutant.Use(t, id)
		b := start(t, Config{IndexIntervalBytes: 100})
		for i := range int64(6) { // every second batch gets an index entry
			var w record.Builder
			w.Reset(nil)
			w.Add(b.h.wallMs+i, nil, nil)
			b.put(w.Batch(), 0)
		}
		b.h.settle()
		found := int64(-1)
		b.l.LookupTimestamp(b.h.wallMs+2, 6, func(offset, _ int64, _ int32, err error) { b.must(err); found = offset })
		b.h.settle()
		if found != want {
			t.Errorf("mutant %q: found offset %d, want %d", id, found, want)
		}
		if id != "" {
			b.reached()
		}
	}
}
