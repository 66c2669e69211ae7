package clean

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/klauspost/compress/zstd"

	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// The files are partitions of Apache Kafka 4.3, before and after compaction, see
// TestRecordKafka. This package must produce the same range, segments, batches and transaction
// indexes, byte for byte. Only compressed batches that were rewritten are compared by header
// and records, because compressors differ. The time of Kafka's round is taken from the delete
// horizons that it has set.
func TestCleansAsKafkaDid(t *testing.T) {
	names, err := filepath.Glob("testdata/kafka/*.tar.zst")
	if err != nil || len(names) == 0 {
		t.Fatal("no recordings: ", err)
	}
	for _, name := range names {
		t.Run(strings.TrimSuffix(filepath.Base(name), ".tar.zst"), func(t *testing.T) {
			files := untar(t, name)
			var f Fill
			var g Filter
			for round := 0; files[fmt.Sprintf("%d/meta.json", round)] != nil; round++ {
				var m meta
				if err := json.Unmarshal(files[fmt.Sprintf("%d/meta.json", round)], &m); err != nil {
					t.Fatal(err)
				}
				before := m.load(t, files, fmt.Sprintf("%d/before/", round))
				after := m.load(t, files, fmt.Sprintf("%d/after/", round))
				for _, piece := range []int{100, 4000, 1 << 20} {
					ours := *before
					ours.piece, ours.files = piece, slices.Clone(before.files)
					sameRound(t, fmt.Sprintf("round %d", round), m, &ours, after, &f, &g)
				}
			}
		})
	}
}

func sameRound(t *testing.T, name string, m meta, ours, after *partition, f *Fill, g *Filter) {
	t.Helper()
	now := timeOfRound(ours, after, m.DeleteRetentionMs)
	producers := ours.producers()
	keys := NewOffsetMap(1<<20, One)
	if m.Load > 0 {
		keys = NewOffsetMap(1<<20, m.Load)
	}
	rounds, changed := 0, 0
	for ; ; rounds++ { // a small map needs several rounds
		d, err := ours.round(f, g, keys, now, producers)
		if err != nil {
			t.Fatal(name, err)
		}
		if d.DirtyBytes == 0 {
			break
		}
	}
	if m.Load > 0 && rounds < 2 {
		t.Errorf("%s: the map was never full", name)
	}
	if ours.Checkpoint != m.Cleaned {
		t.Errorf("%s ends at %d, Kafka's at %d", name, ours.Checkpoint, m.Cleaned)
	}
	if len(ours.files) != len(after.files) {
		t.Fatalf("%s leaves %d segments, Kafka's %d", name, len(ours.files), len(after.files))
	}
	for i := range after.files {
		got, want := &ours.files[i], &after.files[i]
		if got.Base != want.Base {
			t.Fatalf("%s: segment %d starts at %d, Kafka's at %d", name, i, got.Base, want.Base)
		}
		if d := cmp.Diff(want.txns, got.txns); d != "" {
			t.Errorf("%s: transaction index of segment %d: %s", name, want.Base, d)
		}
		g, w := batches(got.log), batches(want.log)
		for j := range max(len(g), len(w)) {
			if j >= len(g) || j >= len(w) {
				t.Fatalf("%s: segment %d has %d batches, Kafka's %d", name, want.Base, len(g), len(w))
			}
			if err := sameBatch(g[j], w[j]); err != nil {
				t.Fatalf("%s, batch of Kafka at offset %d: %v", name, w[j].BaseOffset(), err)
			}
			if _, set := w[j].DeleteHorizon(); set || w[j].NumRecords() != w[j].LastOffsetDelta()+1 {
				changed++
			}
		}
	}
	if changed < 10 {
		t.Errorf("%s: only %d batches of the cleaned log were ever changed", name, changed)
	}
}

// sameBatch compares the bytes of two batches or, if compressed batches differ, their headers
// and records.
func sameBatch(got, want record.Batch) error {
	if bytes.Equal(got, want) {
		return nil
	}
	if got.Codec() == record.None || got.Codec() != want.Codec() {
		return fmt.Errorf("\ngot  % x\nwant % x", []byte(got), []byte(want))
	}
	if err := errors.Join(got.Check(), want.Check()); err != nil {
		return err
	}
	var both [2][]byte
	for i, b := range []record.Batch{got, want} {
		plain, err := b.Records(nil)
		if err != nil {
			return err
		}
		head := bytes.Clone(b[:record.HeaderBytes])
		copy(head[8:12], "size")
		copy(head[17:21], "crc.")
		both[i] = append(head, plain...)
	}
	if !bytes.Equal(both[0], both[1]) {
		return fmt.Errorf("uncompressed\ngot  % x\nwant % x", both[0], both[1])
	}
	return nil
}

// timeOfRound returns the time of the round, from a batch whose delete horizon was set in it.
func timeOfRound(before, after *partition, retention int64) int64 {
	had := map[int64]bool{}
	for i := range before.files {
		for _, b := range batches(before.files[i].log) {
			_, had[b.BaseOffset()] = b.DeleteHorizon()
		}
	}
	for i := range after.files {
		for _, b := range batches(after.files[i].log) {
			if ms, set := b.DeleteHorizon(); set && !had[b.BaseOffset()] {
				return ms - retention
			}
		}
	}
	return 0
}

// load reads a partition from a recording.
func (m meta) load(t *testing.T, files map[string][]byte, dir string) *partition {
	t.Helper()
	p := &partition{
		Log:             Log{Start: m.Start, End: m.End, Stable: m.Stable, Checkpoint: m.Checkpoint, MaxLagMs: 1 << 62, MinDirty: One / 100},
		deleteRetention: m.DeleteRetentionMs, segmentBytes: m.SegmentBytes,
	}
	for name, log := range files {
		if path.Dir(name)+"/" != dir || path.Ext(name) != ".log" {
			continue
		}
		stem := strings.TrimSuffix(name, ".log")
		base, err := strconv.ParseInt(path.Base(stem), 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		s := file{Segment: Segment{Base: base, IndexBytes: int64(len(files[stem+".index"])), TimeIndexBytes: int64(len(files[stem+".timeindex"]))}, log: log}
		if s.txns, err = format.ParseAborted(files[stem+".txnindex"]); err != nil {
			t.Fatal(err)
		}
		s.measure()
		p.files = append(p.files, s)
	}
	slices.SortFunc(p.files, func(a, b file) int { return int(a.Base - b.Base) })
	return p
}

func untar(t *testing.T, name string) map[string][]byte {
	t.Helper()
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := zstd.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	files := map[string][]byte{}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if err == io.EOF {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		if files[h.Name], err = io.ReadAll(r); err != nil {
			t.Fatal(err)
		}
	}
}
