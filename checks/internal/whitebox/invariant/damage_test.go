package invariant

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
	"trial/engine/kafka/view"
)

// corrupt gives a node a segment with the bytes, and damages one of them. The checker sees the damage, but does not
// compare the file with the made-up batches of facts.
func (w *world) corrupt(n int32, path string, data []byte, pos int) {
	w.files.Disk[n], w.rawDisk = map[string][]byte{path: data}, w.files
	e := w.files.Corrupt(n, path, pos)
	e.At = w.at
	w.OnFault(e)
}

// rot damages the log of a node at an offset of the segment that begins at base.
func (w *world) rot(n int32, base, at int64) {
	var data []byte
	for o := base; o <= at; o++ {
		data = append(data, bytestest.Batch(o, 0, []byte{byte(o)})...)
	}
	w.corrupt(n, fmt.Sprintf("t-0/%020d.log", base), data, len(data)-1)
}

func TestDamageToARunningReplica(t *testing.T) {
	three := func(w *world) {
		for range 3 {
			w.append(0, 1, 2, 3)
		}
	}
	reopen := func(w *world, n int32, end int64) {
		w.OnKill(w.at, n)
		w.OnRestart(w.at, n)
		w.inc[n]++
		f := view.LogOpened{TP: tp, End: end}
		for o := range end {
			f.Batches = append(f.Batches, batch(o, 0))
		}
		f.Epochs = epochsOf(f.Batches)
		w.fact(n, f)
	}
	for _, c := range []struct {
		name string
		want []string
		tell func(w *world)
	}{
		{name: "the next incarnation truncates the log there", tell: func(w *world) {
			three(w)
			w.rot(2, 1, 1)
			reopen(w, 2, 1)
		}},
		{name: "the next incarnation does not check it", tell: func(w *world) {
			three(w)
			w.rot(2, 1, 1)
			reopen(w, 2, 3)
			reopen(w, 2, 1)
		}},
		{name: "violation: it truncates more", want: []string{"W18"}, tell: func(w *world) {
			three(w)
			w.rot(2, 1, 1)
			reopen(w, 2, 0)
		}},
		{name: "violation: the damage was repaired before", want: []string{"W18"}, tell: func(w *world) {
			three(w)
			w.rot(2, 1, 1)
			w.truncate(2, view.Truncated{To: 1})
			clear(w.files.Disk)
			w.fact(2, view.Appended{TP: tp, Batch: batch(1, 0)})
			w.fact(2, view.Appended{TP: tp, Batch: batch(2, 0)})
			reopen(w, 2, 1)
		}},
		{name: "a crash restores the damage that a truncation had removed", tell: func(w *world) {
			three(w)
			w.rot(2, 1, 1)
			w.truncate(2, view.Truncated{To: 1})
			reopen(w, 2, 3)
			reopen(w, 2, 1)
		}},
		{name: "a recovery removes the damage, and is killed before it reports the log", tell: func(w *world) {
			three(w)
			w.rot(2, 1, 1)
			w.OnKill(w.at, 2)
			w.OnRestart(w.at, 2)
			clear(w.files.Disk)
			reopen(w, 2, 1)
		}},
		{name: "a follower removes the damaged segment to fetch it again", tell: func(w *world) {
			three(w)
			w.fetched(1, 0, 2, 3)
			w.advance(1, 0, 3, 1, 2, 3)
			w.rot(2, 1, 2)
			w.truncate(2, view.Truncated{To: 1})
		}},
		{name: "it repairs its log although retention has deleted the damage", tell: func(w *world) {
			three(w)
			w.fetched(1, 0, 2, 3)
			w.advance(1, 0, 3, 1, 2, 3)
			w.rot(2, 1, 1)
			clear(w.files.Disk)
			w.truncate(2, view.Truncated{To: 2})
		}},
		{name: "violation: the damage was deleted before the restart", want: []string{"W18"}, tell: func(w *world) {
			three(w)
			w.rot(2, 1, 1)
			clear(w.files.Disk)
			reopen(w, 2, 1)
		}},
		{name: "violation: it removes more", want: []string{"W13", "W3"}, tell: func(w *world) {
			three(w)
			w.fetched(1, 0, 2, 3)
			w.advance(1, 0, 3, 1, 2, 3)
			w.rot(2, 1, 1)
			w.truncate(2, view.Truncated{To: 0})
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(checks.Config{})
			c.tell(w)
			got := w.broken(t)
			if !slices.Equal(got, c.want) {
				t.Errorf("rules %v, want %v: %v", got, c.want, w.Findings().Violations())
			}
		})
	}
}

// disk is what the checker reads of the nodes' disks.
type disk map[string][]byte

func (d disk) Files(int32) (list []checks.FileRef) {
	for _, path := range slices.Sorted(maps.Keys(d)) {
		list = append(list, checks.FileRef{Path: path, Size: int64(len(d[path]))})
	}
	return list
}

func (d disk) FilesIn(node int32, dir string) []checks.FileRef { return checks.In(d.Files(node), dir) }

func (d disk) Read(_ int32, f checks.FileRef) []byte { return d[f.Path] }

// If recovery trusts a segment without reading it, the broker continues with what it once wrote
// there.
func TestDamageThatRecoveryDoesNotRead(t *testing.T) {
	epochs := []view.EpochStart{{Epoch: 0, Start: 0}}
	for _, c := range []struct {
		name   string
		want   []string
		opened view.LogOpened
		first  bool // the first batch is damaged, else the second
		knows  []view.ProducerSpan
	}{
		{name: "it has all epochs and producers", opened: view.LogOpened{End: 4, Epochs: epochs}, knows: spansOf(0, 1, 2, 3)},
		{name: "violation: it lacks a batch of a producer", want: []string{"W16"},
			opened: view.LogOpened{End: 4, Epochs: epochs}, knows: spansOf(0, 2, 3)},
		{name: "violation: a wrong leader epoch", want: []string{"W19"},
			opened: view.LogOpened{End: 4, Epochs: append(epochs[:1:1], view.EpochStart{Epoch: 1, Start: 2})}, knows: spansOf(0, 1, 2, 3)},
		{name: "the leader epochs after the damage are unknown", opened: view.LogOpened{End: 4}, first: true, knows: spansOf(0, 1, 2, 3)},
		{name: "violation: it lacks an epoch that it can read", want: []string{"W19"}, opened: view.LogOpened{End: 4}, knows: spansOf(0, 1, 2, 3)},
		{name: "recovery finds the damage, and the log restarts at its start offset", opened: view.LogOpened{Start: 4, End: 4}},
		{name: "violation: it still has the producers of removed records", want: []string{"W16"}, opened: view.LogOpened{Start: 4, End: 4}, knows: spansOf(3)},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(checks.Config{})
			w.ReadFrom(w.files)
			var before []byte
			for o := range int64(4) {
				f := view.Appended{TP: tp, AsLeader: true, Producer: view.ProducerBatch{ID: 7, First: int32(o), Last: int32(o)}}
				raw := bytestest.Batch(o, 0, []byte{byte(o)})
				b, err := bytes.Decode(raw)
				if err != nil {
					t.Fatal(err)
				}
				f.Batch = seen(&b)
				w.fact(1, f)
				before = append(before, raw...)
			}
			pos := len(before)/4 + 70
			if c.first {
				pos = 61
			}
			w.corrupt(1, bytestest.Path("t-0"), before, pos)
			w.killAndStart(1)
			if c.opened.TP = tp; c.opened.Start > 0 {
				clear(w.files.Disk)
			}
			w.fact(1, c.opened)
			known := view.ProducerStates{TP: tp, End: 4}
			if len(c.knows) > 0 {
				known.Producers = []view.Producer{{ID: 7, TxnFirst: -1, CoordinatorEpoch: -1, Batches: c.knows}}
			}
			w.fact(1, known)
			if got := w.broken(t); !slices.Equal(got, c.want) {
				t.Errorf("rules %v, want %v: %v", got, c.want, w.Findings().Violations())
			}
		})
	}
}

func spansOf(offsets ...int64) (list []view.ProducerSpan) {
	for _, o := range offsets {
		list = append(list, view.ProducerSpan{FirstSeq: int32(o), LastSeq: int32(o), Base: o, Last: o})
	}
	return list
}
