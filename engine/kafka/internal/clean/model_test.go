package clean

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// writer appends records and markers to a partition, as clients and coordinators do.
type writer struct {
	*partition
	now    int64
	first  map[int64]int64 // start offset of each open transaction, by producer id
	epochs map[int64]int16
	seqs   map[int64]int32
}

func newWriter() *writer {
	p := &partition{files: make([]file, 1), deleteRetention: 50, segmentBytes: 3000}
	p.Checkpoint, p.MaxLagMs = -1, 1<<62
	return &writer{partition: p, now: 1000, first: map[int64]int64{}, epochs: map[int64]int16{}, seqs: map[int64]int32{}}
}

func (w *writer) append(b record.Batch) {
	b.SetBaseOffset(w.End)
	cur := &w.files[len(w.files)-1]
	cur.log = append(cur.log, b...)
	cur.index(b, w.first)
	cur.measure()
	w.End = b.NextOffset()
	w.Stable = w.End
	for _, at := range w.first {
		w.Stable = min(w.Stable, at)
	}
}

func (w *writer) data(t *rapid.T) {
	var b record.Builder
	b.Reset(nil)
	id := rapid.Int64Range(-1, 4).Draw(t, "producer")
	n := rapid.IntRange(1, 4).Draw(t, "records")
	if id >= 0 {
		b.SetProducer(id, w.epochs[id], w.seqs[id])
		w.seqs[id] += int32(n)
	}
	for i := range n {
		key := fmt.Appendf(nil, "k%d", rapid.IntRange(0, 9).Draw(t, "key"))
		value := fmt.Appendf(nil, "%d+%d", w.End, i)
		switch rapid.IntRange(0, 12).Draw(t, "kind") {
		case 10, 11:
			value = nil
		case 12:
			key = nil
		}
		b.Add(w.now+int64(i), key, value, record.Header{Key: "h", Value: key})
	}
	if _, open := w.first[id]; open || id >= 2 {
		b.SetTransactional()
	}
	b.Compress(rapid.SampledFrom([]record.Codec{record.None, record.None, record.LZ4}).Draw(t, "codec"), 0)
	w.append(b.Batch())
}

// marker ends a transaction, if one is open. Otherwise it is the abort of a producer that has
// written nothing to this log.
func (w *writer) marker(t *rapid.T) {
	id := rapid.Int64Range(2, 4).Draw(t, "producer")
	if rapid.Bool().Draw(t, "new epoch") { // as in transaction version 2
		w.epochs[id]++
		w.seqs[id] = 0
	}
	var b record.Builder
	b.Reset(nil)
	b.SetProducer(id, w.epochs[id], -1)
	b.SetTransactional()
	b.SetControl()
	b.AddControl(w.now, int16(rapid.IntRange(0, 1).Draw(t, "commit")), make([]byte, 6))
	w.append(b.Batch())
}

// committed returns the records that a read_committed consumer receives, and the last value of
// each key. It skips records without a key, because compacted logs have none.
func (p *partition) committed() (records []record.Record, last map[string]string) {
	aborted := p.abortedFrom(0)
	slices.SortStableFunc(aborted, func(a, b format.Aborted) int { return cmp.Compare(a.First, b.First) })
	gone, last := map[int64]bool{}, map[string]string{}
	for i := range p.files {
		for _, b := range batches(p.files[i].log) {
			for len(aborted) > 0 && aborted[0].First <= b.LastOffset() {
				gone[aborted[0].Producer], aborted = true, aborted[1:]
			}
			if b.Control() && b.NumRecords() > 0 {
				gone[b.ProducerID()] = false
			}
			if b.Control() || b.Transactional() && gone[b.ProducerID()] || b.BaseOffset() >= p.Stable {
				continue
			}
			_ = b.Each(func(r record.Record) error {
				records = append(records, r)
				if r.Key != nil && r.Value != nil {
					last[string(r.Key)] = string(r.Value)
				} else if r.Key != nil {
					delete(last, string(r.Key))
				}
				return nil
			})
		}
	}
	return records, last
}

// states returns the producer state of a broker that reads only this log: epoch and last
// sequence number, -1 without one.
func (p *partition) states() map[int64][2]int32 {
	all := map[int64][2]int32{}
	for i := range p.files {
		for _, b := range batches(p.files[i].log) {
			id, epoch := b.ProducerID(), int32(b.ProducerEpoch())
			if id < 0 {
				continue
			}
			if s, known := all[id]; !known || s[0] != epoch {
				all[id] = [2]int32{epoch, -1}
			}
			if !b.Control() {
				all[id] = [2]int32{epoch, b.LastSequence()}
			}
		}
	}
	return all
}

func (p *partition) batches() (all []record.Batch) {
	for i := range p.files {
		all = append(all, batches(p.files[i].log)...)
	}
	return all
}

// For any records and any times of cleaning: no record that must stay is lost, and no other
// record stays.
func TestCleaningKeepsTheCommittedState(t *testing.T) {
	var f Fill
	var g Filter
	rapid.Check(t, func(t *rapid.T) {
		w := newWriter()
		w.piece = rapid.SampledFrom([]int{1, 150, 10_000}).Draw(t, "piece")
		keys := NewOffsetMap(slotBytes*rapid.SampledFrom([]int64{1, 4, 100}).Draw(t, "slots"), One)
		t.Repeat(map[string]func(*rapid.T){
			"data":   w.data,
			"more":   w.data,
			"marker": w.marker,
			"roll": func(t *rapid.T) {
				if w.files[len(w.files)-1].Base < w.End {
					w.files = append(w.files, file{Segment: Segment{Base: w.End}})
				}
			},
			"wait": func(t *rapid.T) { w.now += rapid.Int64Range(1, 80).Draw(t, "ms") },
			"clean": func(t *rapid.T) {
				records, last := w.committed()
				states := w.states()
				d, err := w.round(&f, &g, keys, w.now, w.producers())
				if err != nil {
					t.Fatal(err)
				}
				if d.DirtyBytes > 0 {
					w.cleaned(t, d, records, last, states)
				}
			},
			"": func(t *rapid.T) {
				for _, b := range w.batches() {
					if err := b.Check(); err != nil {
						t.Fatal(err)
					}
				}
			},
		})
		w.again(t, &f, &g)
	})
}

// cleaned compares a log after a round with its state before.
func (w *writer) cleaned(t *rapid.T, d Dirty, records []record.Record, last map[string]string, states map[int64][2]int32) {
	now, is := w.committed()
	if !maps.Equal(last, is) {
		t.Fatal("a consumer gets another map: ", gocmp.Diff(last, is))
	}
	if s := w.states(); !maps.Equal(states, s) {
		t.Fatal("producers are not known as before: ", gocmp.Diff(states, s))
	}
	was, newest := map[int64]record.Record{}, map[string]int64{}
	for _, r := range records {
		was[r.Offset] = r
		if r.Offset < w.Checkpoint && r.Key != nil {
			newest[string(r.Key)] = r.Offset
		}
	}
	for _, r := range now {
		if !gocmp.Equal(was[r.Offset], r, gocmp.AllowUnexported(record.Record{})) {
			t.Fatalf("record %+v was %+v", r, was[r.Offset])
		}
		if r.Offset < w.Checkpoint && (r.Key == nil || r.Offset != newest[string(r.Key)]) {
			t.Fatalf("record %+v should have gone; the last one with its key is at %d", r, newest[string(r.Key)])
		}
	}
	if !slices.ContainsFunc(w.batches(), func(b record.Batch) bool { return b.NextOffset() == d.End }) {
		t.Fatalf("no batch ends at %d: a log that was built from this one could end early", d.End)
	}
}

// again cleans the whole log several times at the same time. The second round changes nothing
// but markers without data, which get their delete horizon. Later rounds change nothing.
func (w *writer) again(t *rapid.T, f *Fill, g *Filter) {
	keys := NewOffsetMap(1<<20, One)
	var rounds [3][]string
	for i := range rounds {
		w.Checkpoint = -1
		if _, err := w.round(f, g, keys, w.now, w.producers()); err != nil {
			t.Fatal(err)
		}
		for _, b := range w.batches() {
			if i < 2 && b.Control() && b.NumRecords() > 0 {
				b = b.AppendEmpty(nil)
			}
			rounds[i] = append(rounds[i], string(b))
		}
	}
	if !slices.Equal(rounds[0], rounds[1]) {
		t.Fatalf("a second round changes something: %q, %q", rounds[0], rounds[1])
	}
	w.Checkpoint = -1
	if _, err := w.round(f, g, keys, w.now, w.producers()); err != nil {
		t.Fatal(err)
	}
	for i, b := range w.batches() {
		if rounds[2][i] != string(b) {
			t.Fatalf("a later round changes % x to % x", rounds[2][i], []byte(b))
		}
	}
}
