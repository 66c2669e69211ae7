package invariant

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
	"trial/clock"
	"trial/engine/kafka/view"
)

// These batches may be missing from a compacted log with transactions, and those may not.
func TestCompactionOfTransactions(t *testing.T) {
	topic := checks.Topic{Name: checks.GroupTopic, Replication: 1, Compacted: true, DeleteRetention: clock.Second}
	data := func(aborted bool) *knownBatch {
		return &knownBatch{Batch: batch(0, 0), known: true, aborted: aborted, producer: view.ProducerBatch{ID: 5, First: -1, Transactional: true}, records: []keyedRecord{{key: 1}}}
	}
	marker := func(epoch int16, writtenMs, ms int64) *knownBatch {
		b := batch(1, 0)
		b.Control = true
		return &knownBatch{Batch: b, known: true, writtenMs: writtenMs, producer: view.ProducerBatch{ID: 5, Epoch: epoch, First: -1, Transactional: true, TimestampMs: ms}, content: &content{end: &bytes.EndTxn{}}}
	}
	for _, c := range []struct {
		name string
		log  []*knownBatch
		gone int // index in log of the batch that is missing
		want string
	}{
		{"an aborted record", []*knownBatch{data(true), marker(1, 0, 0)}, 0, ""},
		{"W17 a committed one", []*knownBatch{data(false), marker(1, 0, 0)}, 0, "W17"},
		{"W16 the last batch in the producer's epoch", []*knownBatch{data(true), marker(0, 0, 0)}, 0, "W16"},
		{"a deposed leader has appended at its offset", []*knownBatch{data(true), marker(1, 0, 0), {Batch: batch(0, 1), producer: data(true).producer}}, 0, ""},
		{"an old marker", []*knownBatch{data(true), marker(1, 0, 0)}, 1, ""},
		{"W17 a young marker", []*knownBatch{data(true), marker(1, 1500, 1500)}, 1, "W17"},
		{"an old marker from a fast clock", []*knownBatch{data(true), marker(1, 500, 8400)}, 1, ""},
		{"W17 a young marker from a slow clock", []*knownBatch{data(true), marker(1, 1500, 0)}, 1, "W17"},
	} {
		t.Run(c.name, func(t *testing.T) {
			checker := New(checks.Config{Topics: []checks.Topic{topic}})
			checker.now = clock.Instant(2 * clock.Second)
			p := checker.part(&groupAt)
			for _, o := range c.log {
				p.cleaned.note(o, &bytes.Batch{}, 0)
			}
			checker.mayLackBatch(checker.node(1), &p.logModel, c.log[c.gone], "has")
			got := ""
			for _, v := range checker.Findings().Violations() {
				t.Log(v)
				got += v.Rule
			}
			if got != c.want {
				t.Errorf("broken rules %q, want %q", got, c.want)
			}
		})
	}
}

func TestAMissedMarkerExcusesOnlyTheKeysOfItsTransaction(t *testing.T) {
	for key, excused := range map[uint64]bool{1: true, 2: false} {
		c := New(checks.Config{Topics: []checks.Topic{{Name: checks.GroupTopic, Replication: 1, Compacted: true}}})
		log := c.part(&groupAt).cleaned
		log.missedMarkers, log.missedKeys = []missedMarker{{}}, []uint64{1}
		if why := c.whyKept(log, &knownBatch{}, &keyedRecord{key: key}); (why == nil) != excused {
			t.Errorf("a record with key %d must stay: %q", key, why)
		}
	}
}

// The marker of a transaction is removed when none of its records is left, and not before.
func TestMarkersStayLongerThanTheirRecords(t *testing.T) {
	one := func(o int64, key, value string) []byte {
		return bytestest.Keyed(o, o, 0, -1, bytestest.Rec{Offset: o, Key: key, Value: value})
	}
	for _, c := range []struct {
		name  string
		left  []int64 // offsets that are still in the log
		start int64
		want  []string
	}{
		{"complete", []int64{0, 1, 2}, 0, nil},
		{"records and marker were removed", []int64{2}, 0, nil},
		{"the records are below the log start offset", []int64{0, 2}, 1, nil},
		{"W17 the marker was removed first", []int64{0, 2}, 0, []string{"W17"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShop(checks.Topic{})
			log := [][]byte{one(0, "k", "a"), bytestest.Marker(1, 0), one(2, "l", "c")}
			s.sell(log...)
			p := s.part()
			p.origin(batch(0, 0)).marker, p.origin(batch(0, 0)).aborted = 1, true
			var left [][]byte
			for _, o := range c.left {
				left = append(left, log[o])
			}
			s.clean(1, left...)
			p.rep(s.node(1)).start = c.start
			s.AtEnd(s.at)
			if got := s.broken(t); !slices.Equal(got, c.want) {
				t.Errorf("broken rules %v, want %v", got, c.want)
			}
		})
	}
}

func TestALeaderThatMissedAMarkerDoesNotVerify(t *testing.T) {
	cfg := single()
	cfg.Topics[1].Compacted = true // soloA
	writesAgain := func(missedBy int32, epoch int16) func(*world) {
		return func(w *world) {
			w.alone()
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.writes(soloA, 0, 0)
			w.goes(toAbort, 0, soloA)
			w.marks(soloA, 0, false, 0)
			p := w.Checker.part(&soloA)
			log := p.rep(w.node(1)).log
			p.rep(w.node(missedBy)).log = log[:1]
			w.noteMissedMarker(w.node(missedBy), p, p.origin(log[1]))
			p.rep(w.node(1)).log = log
			w.writes(soloA, epoch, int32(1-epoch)) // a new epoch begins with sequence number 0
		}
	}
	run(t, []testCase{
		{name: "it continues the transaction", cfg: cfg, events: writesAgain(1, 0)},
		{name: "T4 another replica has missed it", cfg: cfg, want: []string{"T4"}, events: writesAgain(2, 0)},
		{name: "T4 the batch has a newer epoch", cfg: cfg, want: []string{"T4"}, events: writesAgain(1, 1)},
	})
}
