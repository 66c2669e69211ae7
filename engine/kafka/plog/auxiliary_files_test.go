package plog

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// Whatever the leader epoch file contains, a restart keeps all records and serves them with the
// leader epochs of their batches.
func TestLeaderEpochFileIsCheckedAgainstTheRecords(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
	b := start(t, cfg).filled(50) // 200 records, ten batches per leader epoch
	want := b.l.Epochs()
	point := b.l.RecoveryPoint()
	b.l.Close(b.must)
	b.h.settle()
	disk := b.h.crash(false)
	good := string(disk.names["t-0/"+format.LeaderEpochs].data)
	if len(want) != 5 || point == 0 {
		t.Fatalf("epochs %v, recovery point %d", want, point)
	}
	for name, text := range map[string]string{
		"untouched":         good,
		"too high":          "0\n1\n7 150\n",
		"above the log":     "0\n1\n7 1500\n",
		"too low":           "0\n1\n0 0\n",
		"the epoch is ours": "0\n1\n4 160\n",
		"begins later":      "0\n3\n2 80\n3 120\n4 160\n",
		"duplicated lines":  strings.Replace(good, "0 0\n", "0 0\n0 0\n", 1),
		"duplicated, count": strings.Replace(strings.Replace(good, "0 0\n", "0 0\n0 0\n", 1), "\n5\n", "\n6\n", 1),
		"CRLF":              strings.ReplaceAll(good, "\n", "\r\n"),
		"CR":                strings.ReplaceAll(good, "\n", "\r"),
		"empty":             "",
		"no entry":          "0\n0\n",
		"truncated":         good[:len(good)-8],
		"another version":   "1" + good[1:],
	} {
		for how, k := range map[string]Known{"clean": {Clean: true}, "killed": {Recovery: point}} {
			t.Run(name+", "+how, func(t *testing.T) {
				d := disk.clone()
				i := &inode{data: []byte(text), durable: []byte(text)}
				d.names["t-0/"+format.LeaderEpochs], d.durable["t-0/"+format.LeaderEpochs] = i, i
				for range 2 { // the first restart repairs the file
					c := reopenKnowing(t, d, k, cfg)
					c.offsets(0, 200, 200)
					if name != "too low" && !slices.Equal(c.l.Epochs(), want) {
						t.Errorf("leader epochs %v, want %v", c.l.Epochs(), want)
					}
					c.everything(0)
					c.l.Close(c.must)
					c.h.settle()
					d = c.h.crash(false)
				}
			})
		}
	}
}

// After a damaged batch, the leader epochs are still taken from the batches.
func TestLeaderEpochsAreRebuiltAroundDamage(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
	b := start(t, cfg).filled(50)
	b.l.Close(b.must)
	b.h.settle()
	d := b.h.crash(false)
	delete(d.names, "t-0/"+format.LeaderEpochs)
	d.names["t-0/"+seg(0)].data[500] ^= 4
	c := reopenKnowing(t, d, Known{Clean: true}, cfg)
	c.offsets(0, 200, 200)
	if got := c.l.Epochs(); len(got) < 4 || got[0] != (view.EpochStart{}) || got[len(got)-1] != (view.EpochStart{Epoch: 4, Start: 160}) {
		t.Errorf("leader epochs %v", got)
	}
	c.everything(c.l.segs[1].base)
}

// If records cannot be read, their leader epochs come from the file, unless the batches around
// them contradict it.
func TestLeaderEpochsOfDamagedRecordsAreThoseOfTheFile(t *testing.T) {
	for _, c := range []struct{ file, want string }{
		{"0\n1\n0 0\n", "[{0 0} {2 84}"}, // oldest possible file after a power failure
		{"0\n1\n7 0\n", "[{2 84}"},
		{"0\n3\n0 0\n1 40\n2 80\n", "[{0 0} {1 40} {2 80} {3 120}"},
	} {
		cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
		b := start(t, cfg).filled(50)
		b.l.Close(b.must)
		b.h.settle()
		d := b.h.crash(false)
		d.names["t-0/"+format.LeaderEpochs].data = []byte(c.file)
		d.names["t-0/"+seg(0)].data[20] ^= 4
		if got := fmt.Sprint(reopenKnowing(t, d, Known{Clean: true}, cfg).l.Epochs()); !strings.HasPrefix(got, c.want) {
			t.Errorf("file %q: leader epochs %s, want %s...", c.file, got, c.want)
		}
	}
}

// A log start offset that is only in the checkpoint neither hides nor removes records. An
// offset from a real deletion is in the leader epoch file, too, and is kept.
func TestLogStartOffsetNeedsTheLeaderEpochs(t *testing.T) {
	for name, c := range map[string]struct {
		k      Known
		raised int64
		start  int64
		end    int64
	}{
		"edited, within the log, clean":  {Known{Clean: true, Start: 150}, 0, 0, 200},
		"edited, above the log, clean":   {Known{Clean: true, Start: 900}, 0, 0, 200},
		"edited, within the log, killed": {Known{Recovery: 90, Start: 150}, 0, 0, 200},
		"edited, above the log, killed":  {Known{Recovery: 90, Start: 900}, 0, 0, 200},
		"deleted, clean":                 {Known{Clean: true, Start: 150}, 150, 150, 200},
		"deleted, killed":                {Known{Recovery: 90, Start: 150}, 150, 150, 200},
		"deleted, edited higher":         {Known{Clean: true, Start: 170}, 150, 150, 200},
		"deleted, edited lower":          {Known{Clean: true, Start: 130}, 150, 130, 200},
		"deleted, checkpoint missing":    {Known{Clean: true}, 150, 0, 200},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
			b := start(t, cfg).filled(50)
			want := b.l.Epochs()
			if c.raised > 0 {
				saved := false
				b.l.RaiseStart(c.raised)
				b.l.WhenStartSaved(func() { saved = true })
				if saved {
					t.Error("the log start offset is not in the file yet")
				}
				b.h.settle()
				if !saved || b.l.SavedStart() != c.raised {
					t.Errorf("saved: %v, %d", saved, b.l.SavedStart())
				}
			}
			got := b.stopped(c.k, cfg)
			got.offsets(c.start, c.end, c.end)
			if e := got.l.Epochs(); c.start == 0 && !slices.Equal(e, want) || e[0].Start != c.start {
				t.Errorf("leader epochs %v", e)
			}
			got.everything(c.start)
		})
	}
}

// Index files can be well-formed and belong to another segment, or to an earlier state of this
// one. All records must stay readable, and retention by time must not use such files.
func TestIndexFilesAreCheckedAgainstTheRecords(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300, Delete: true, RetentionMs: 1 << 40, RetentionBytes: -1}
	index := func(last, pos int32) []byte {
		return format.AppendOffsets(nil, 0, []format.OffsetEntry{{Last: int64(last), Pos: pos}})
	}
	b := start(t, cfg).filled(50)
	b.l.Close(b.must)
	b.h.settle()
	disk := b.h.crash(false)
	first := disk.names["t-0/"+seg(0)]
	second := record.Batch(first.data).Size()
	good := disk.names["t-0/00000000000000000000.index"].data
	if len(good) < 16 {
		t.Fatalf("%d bytes of index", len(good))
	}
	early := format.AppendTimes(nil, 0, []format.TimeEntry{{Timestamp: 1, Offset: 3}})
	for name, files := range map[string]map[string][]byte{
		"offset too low":         {".index": index(3, int32(3*second))},
		"offset too high":        {".index": index(40, int32(second))},
		"within a batch":         {".index": index(7, int32(second+5))},
		"fewer entries":          {".index": good[:8]},
		"duplicated entry":       {".index": append(good[:8:8], good[:8]...)},
		"timestamp too low":      {".timeindex": early},
		"empty":                  {".index": nil, ".timeindex": nil},
		"of the time index":      {".index": early},
		"a CR behind each entry": {".index": []byte("\r\n\r\n\r\n\r\n")},
	} {
		t.Run(name, func(t *testing.T) {
			for _, active := range []bool{false, true} {
				d := disk.clone()
				base := int64(0)
				if active { // with a single segment, only its end is read at the start
					for file := range d.names {
						if strings.HasPrefix(file, "t-0/") && !strings.Contains(file, "/00000000000000000000.") && !strings.HasSuffix(file, format.LeaderEpochs) {
							delete(d.names, file)
						}
					}
				}
				for suffix, data := range files {
					d.names["t-0/"+format.SegmentName(base, suffix)] = &inode{data: data, durable: data}
				}
				c := reopenKnowing(t, d, Known{Clean: true}, cfg)
				if c.l.Start() != 0 || c.l.End() == 0 || !active && c.l.End() != 200 {
					t.Fatalf("the log is %d..%d", c.l.Start(), c.l.End())
				}
				c.everything(0)
				c.l.Expire(c.l.End)
				c.h.settle()
				if c.l.Start() != 0 {
					t.Errorf("retention has removed records below %d", c.l.Start())
				}
				for offset := range c.l.End() {
					c.everything(offset)
				}
			}
		})
	}
}

// The snapshot of another log must not be used for the producers of this one.
func TestProducerSnapshotOfAnotherPartition(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
	b := start(t, cfg).filled(50)
	want := b.l.Producers()
	b.l.Close(b.must)
	b.h.settle()
	d := b.h.crash(false)
	foreign := format.AppendProducers(nil, []format.Producer{{ID: 1, Epoch: 9, CoordinatorEpoch: -1, TxnFirst: -1,
		Batches: []format.Batch{{FirstSeq: 0, LastSeq: 0, Base: 9000, Last: 9000}}}})
	for name, i := range d.names {
		if strings.HasSuffix(name, format.Snapshot) {
			i.data = foreign
		}
	}
	c := reopenKnowing(t, d, Known{Clean: true}, cfg)
	c.offsets(0, 200, 200)
	if got := c.l.Producers(); !reflect.DeepEqual(got, want) {
		t.Errorf("producers %+v, want %+v", got, want)
	}
}

// After a kill the recovery point may be missing. Records that were durable stay, even if an
// earlier segment is damaged.
func TestDamageBelowFinalizedSegmentsRemovesNothing(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
	b := start(t, cfg).filled(50)
	want, second := b.l.Epochs(), b.l.segs[1].base
	disk := b.h.crash(false)
	for name, damage := range map[string]func(d *fakeDisk){
		"flipped bit":     func(d *fakeDisk) { d.names["t-0/"+seg(0)].data[500] ^= 4 },
		"missing segment": func(d *fakeDisk) { delete(d.names, "t-0/"+seg(second)) },
	} {
		t.Run(name, func(t *testing.T) {
			d := disk.clone()
			damage(d)
			c := reopenKnowing(t, d, Known{}, cfg)
			c.offsets(0, 200, 200)
			c.everything(c.l.active().base)
			if got := c.l.Epochs(); got[0] != want[0] || got[len(got)-1] != want[len(want)-1] {
				t.Errorf("leader epochs %v, want %v", got, want)
			}
		})
	}
}
