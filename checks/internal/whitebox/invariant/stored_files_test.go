package invariant

import (
	"fmt"
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
	"trial/engine/kafka/view"
)

// A stored recovery point may cover only durable records, and an append must be above it.
func TestStoredRecoveryPoint(t *testing.T) {
	first, second := bytestest.Batch(0, 0, []byte("a")), bytestest.Batch(1, 0, []byte("a"))
	for _, c := range []struct {
		name          string
		point, append int64
		durable       int // bytes of the log
		unnamed       bool
		unsynced      int64 // bytes of the checkpoint
		want          []string
	}{
		{name: "all is durable", point: 2, append: 2, durable: len(first) + len(second)},
		{name: "the durable part", point: 1, append: 2, durable: len(first)},
		{name: "violation: a record that is not durable", point: 2, append: 2, durable: len(first), want: []string{"W23"}},
		{name: "violation: a log whose name is not durable", point: 1, append: 2, durable: len(first), unnamed: true, want: []string{"W23"}},
		{name: "above the log end, but nothing is appended", point: 9, append: -1, durable: len(first) + len(second)},
		{name: "violation: an append below the recovery point", point: 9, append: 2, durable: len(first) + len(second), want: []string{"W23"}},
		{name: "violation: a checkpoint that is not synced", point: 1, append: 2, durable: len(first), unsynced: 1, want: []string{"W23"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(checks.Config{})
			file, log := stored(0, 2, "a")
			w.ReadFrom(disk{bytestest.Path("t-0"): file, "t-0/" + bytes.LeaderEpochs: []byte("0\n1\n0 0\n")})
			w.fact(2, view.LogOpened{TP: tp, End: 2, Epochs: []view.EpochStart{{}}, Batches: log})
			data := fmt.Appendf(nil, "0\n1\nt 0 %d\n", c.point)
			w.OnStored(&StoredFile{
				At: w.at, Node: 2, Path: bytes.RecoveryPoints, Data: data, Synced: int64(len(data)) - c.unsynced,
				Durable: func(string) (int64, bool) { return int64(c.durable), !c.unnamed },
			})
			if c.append >= 0 {
				w.fact(2, view.Appended{TP: tp, Batch: view.Batch{Base: c.append, Last: c.append}})
			}
			var got []string
			for _, v := range w.Findings().Violations() {
				t.Log(v)
				got = append(got, v.Rule)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("violated rules %v, want %v", got, c.want)
			}
		})
	}
}

// A stored high watermark covers only committed records, a stored log start offset deletes only records that may be
// deleted.
func TestStoredHighWatermark(t *testing.T) {
	for hw, want := range map[int64][]string{1: nil, 2: {"W23"}} {
		w := newWorld(checks.Config{})
		w.replicated(1, 0, 2, 3)
		w.append(0, 1, 2)
		data := fmt.Appendf(nil, "0\n1\nt 0 %d\n", hw)
		w.OnStored(&StoredFile{At: w.at, Node: 2, Path: bytes.HighWatermarks, Data: data, Synced: int64(len(data))})
		if got := w.broken(t); !slices.Equal(got, want) {
			t.Errorf("high watermark %d: violated rules %v, want %v", hw, got, want)
		}
	}
}
