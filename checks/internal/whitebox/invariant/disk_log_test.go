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

// stored returns a segment with one batch for each offset of a range, and the batches as facts have them.
func stored(from, to int64, value string) (data []byte, log []view.Batch) {
	for o := from; o < to; o++ {
		data = append(data, bytestest.Batch(o, 0, []byte(value))...)
	}
	bytes.EachBatch([]bytes.Segment{{Data: data}}, func(b *bytes.Batch) { log = append(log, seen(b)) })
	return data, log
}

// restartWith kills n2. It starts again with one segment, and opens the log.
func (w *world) restartWith(data []byte, f view.LogOpened) {
	w.files.Disk[2] = map[string][]byte{fmt.Sprintf("t-0/%020d.log", f.Start): data}
	w.ReadFrom(w.files)
	w.killAndStart(2)
	if f.TP = tp; f.End > f.Start {
		f.Epochs = []view.EpochStart{{Start: f.Start}}
	}
	w.fact(2, f)
}

func TestAnOpenedLogIsTheOneInItsFiles(t *testing.T) {
	data, log := stored(0, 3, "a")
	_, other := stored(0, 3, "b")
	opens := func(data []byte, f view.LogOpened) func(*world) { return func(w *world) { w.restartWith(data, f) } }
	w18 := []string{"W18"}
	run(t, []testCase{
		{name: "recovery has read all batches", events: opens(data, view.LogOpened{End: 3, Batches: log})},
		{name: "recovery has read the last batch", events: opens(data, view.LogOpened{End: 3, Batches: log[2:]})},
		{name: "W18 the file has one more batch", want: w18, events: opens(data, view.LogOpened{End: 2, Batches: log[:2]})},
		{name: "W18 the last batch is torn", want: w18, events: opens(data[:len(data)-1], view.LogOpened{End: 3, Batches: log})},
		{name: "W18 the file has other records", want: w18, events: opens(data, view.LogOpened{End: 3, Batches: other})},
	})
}

// A follower with the records 3 and 4 reports that it deletes its log, and is killed.
func TestACrashDuringTheDeletionOfALog(t *testing.T) {
	old, oldLog := stored(3, 5, "a")
	fresh, freshLog := stored(8, 9, "a")
	for _, c := range []struct {
		name   string
		to     int64 // where the new log begins
		synced bool
		data   []byte
		opened view.LogOpened
		want   []string
	}{
		{name: "the old log is back", to: 8, data: old, opened: view.LogOpened{Start: 3, End: 5}},
		{name: "the old log is back at the same start", to: 3, data: old, opened: view.LogOpened{Start: 3, End: 5}},
		{name: "the old log is back, with all records below its start", to: 8, data: old, opened: view.LogOpened{Start: 5, End: 5}},
		{name: "only the old start is back", to: 8, opened: view.LogOpened{Start: 3, End: 3}},
		{name: "no file is left", to: 8},
		{name: "the new log is empty", to: 8, opened: view.LogOpened{Start: 8, End: 8}},
		{name: "the new log has an unreported batch", to: 8, data: fresh, opened: view.LogOpened{Start: 8, End: 9, Batches: freshLog}},
		{name: "violation: the new log was synced, but is gone", to: 8, synced: true, want: []string{"W18"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(checks.Config{})
			w.truncate(2, view.Truncated{To: 3, Full: true})
			for _, b := range oldLog {
				w.fact(2, view.Appended{TP: tp, Batch: b})
			}
			w.truncate(2, view.Truncated{To: c.to, Full: true})
			if c.synced {
				w.fact(2, view.LogSynced{TP: tp, End: c.to})
			}
			w.restartWith(c.data, c.opened)
			if got := w.broken(t); !slices.Equal(got, c.want) {
				t.Errorf("rules %v, want %v", got, c.want)
			}
		})
	}
}
