package plog

import (
	"errors"
	"strings"
	"testing"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// stopped closes the log and opens it again, in a new incarnation.
func (b *bench) stopped(k Known, cfg Config) *bench {
	b.Helper()
	b.h.settle()
	if k.Clean {
		b.l.Close(b.must)
		b.h.settle()
	}
	return reopenKnowing(b.T, b.h.crash(false), k, cfg)
}

// filled appends n batches of three producers, ten per leader epoch.
func (b *bench) filled(n int) *bench {
	b.Helper()
	for i := range n {
		b.put(idempotent(int64(i%3), 0, int32(i/3*4), 4), int32(i/10))
		b.h.settle()
	}
	return b
}

func TestACleanStartReadsTheTailOnly(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
	b := start(t, cfg).filled(200)
	producers, epochs := b.l.Producers(), b.l.Epochs()
	c := b.stopped(Known{Clean: true}, cfg)
	if read := c.h.read[".log"]; read > 2*2000 || c.l.Segments() < 8 {
		t.Errorf("%d bytes of %d segments read", read, c.l.Segments())
	}
	c.offsets(0, 800, 800)
	if got := c.l.Producers(); len(got) != 3 || len(got[1].Batches) != numBatchesToRetain || got[1].Batches[4] != producers[1].Batches[4] {
		t.Errorf("producers %+v, were %+v", got, producers)
	}
	if got := c.l.Epochs(); len(got) != len(epochs) || got[7] != epochs[7] {
		t.Errorf("epochs %v, were %v", got, epochs)
	}
	c.everything(0)
}

// everything reads the log from an offset on, and loads entries that are not in memory.
func (b *bench) everything(from int64) {
	b.Helper()
	for offset := from; offset < b.l.End(); {
		s, err := b.l.Locate(offset, 500, b.l.End(), true)
		if errors.Is(err, ErrCold) {
			b.l.Load(offset, func(err error) { b.must(err); s, err = b.l.Locate(offset, 500, b.l.End(), true); b.must(err) })
			b.h.settle()
		}
		if s.Base > offset || s.Next <= offset {
			b.Fatalf("%+v for offset %d", s, offset)
		}
		offset = s.Next
	}
}

func TestAnUncleanStartReadsFromTheRecoveryPoint(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
	b := start(t, cfg).filled(200)
	point := b.l.RecoveryPoint()
	if first := b.l.active().base; point != first {
		t.Fatalf("recovery point %d, the active segment begins at %d", point, first)
	}
	c := b.stopped(Known{Recovery: point}, cfg)
	if read := c.h.read[".log"]; read > 3*2000 {
		t.Errorf("%d bytes read", read)
	}
	c.offsets(0, 800, 800)
	c.everything(0)
	c.h.settle()
	d := c.h.crash(false)
	snapshots := reopenKnowing(t, d.clone(), Known{}, cfg)
	if read := snapshots.h.read[".log"]; read > 3*2000 {
		t.Errorf("%d bytes read, although a snapshot is behind each segment", read)
	}
	snapshots.offsets(0, 800, 800)
	for name := range d.names {
		if strings.HasSuffix(name, format.Snapshot) {
			delete(d.names, name)
		}
	}
	whole := reopenKnowing(t, d, Known{}, cfg)
	if read := whole.h.read[".log"]; read < whole.l.Size() {
		t.Errorf("%d of %d bytes read without a recovery point", read, whole.l.Size())
	}
	whole.offsets(0, 800, 800)
}

func TestDamageBesideTheLogIsRepaired(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
	for _, suffix := range []string{format.Index, format.TimeIndex, format.Snapshot, format.LeaderEpochs} {
		for how, damage := range map[string]func(d *fakeDisk, name string){
			"gone":  func(d *fakeDisk, name string) { delete(d.names, name) },
			"short": func(d *fakeDisk, name string) { d.names[name].data = d.names[name].data[:len(d.names[name].data)/2+1] },
			"empty": func(d *fakeDisk, name string) { d.names[name].data = nil },
		} {
			b := start(t, cfg).filled(100)
			want := b.l.Producers()
			b.l.Close(b.must)
			b.h.settle()
			d := b.h.crash(false)
			for name := range d.names {
				if strings.HasSuffix(name, suffix) {
					damage(d, name)
				}
			}
			c := reopenKnowing(t, d, Known{Clean: true}, cfg)
			c.offsets(0, 400, 400)
			c.everything(0)
			if got := c.l.Producers(); len(got) != len(want) || got[0].Batches[4] != want[0].Batches[4] {
				t.Errorf("%s %s: producers %+v, want %+v", suffix, how, got, want)
			}
			if got := c.l.Epochs(); len(got) != 10 {
				t.Errorf("%s %s: epochs %v", suffix, how, got)
			}
			found := int64(-1)
			c.l.LookupTimestamp(0, 400, func(offset, _ int64, _ int32, err error) { b.must(err); found = offset })
			c.h.settle()
			if found != 0 {
				t.Errorf("%s %s: the first record is at %d", suffix, how, found)
			}
		}
	}
}

func TestRottenBatchesAreNotServed(t *testing.T) {
	cfg := Config{SegmentBytes: 2000}
	b := start(t, cfg).filled(100)
	b.l.Close(b.must)
	b.h.settle()
	d := b.h.crash(false)
	d.names["t-0/"+seg(0)].data[500] ^= 4
	c := reopenKnowing(t, d, Known{Clean: true}, cfg)
	load := func(offset int64) (err error) {
		if _, err := c.l.Locate(offset, 100, 400, true); !errors.Is(err, ErrCold) {
			t.Fatalf("offset %d: %v", offset, err)
		}
		c.l.Load(offset, func(e error) { err = e })
		c.h.settle()
		return err
	}
	if err := load(0); err != nil {
		t.Fatalf("what lies before the damage: %v", err)
	}
	s, err := c.l.Locate(0, 2000, 400, true)
	if err != nil || s.Len == 0 || s.Pos+int64(s.Len) > 500 {
		t.Fatalf("%+v, %v", s, err)
	}
	if err := load(s.Next); !errors.Is(err, ErrDamaged) || c.l.Offline() {
		t.Fatalf("%v, offline %v", err, c.l.Offline())
	}
	c.everything(c.l.segs[1].base) // the other segments are intact
}

// Recovery trusts a segment, later needs to read it and finds damage. It keeps the records
// before the damage, and the log stays online.
func TestRecoveryFindsDamageInWhatItTrusted(t *testing.T) {
	cfg := Config{SegmentBytes: 2000}
	for _, clean := range []bool{false, true} {
		b := start(t, cfg).filled(100)
		b.l.Close(b.must)
		b.h.settle()
		d := b.h.crash(false)
		for name := range d.names {
			if strings.HasSuffix(name, ".snapshot") { // otherwise no segment has to be read
				delete(d.names, name)
			}
		}
		d.names["t-0/"+seg(0)].data[500] ^= 4
		c := reopenKnowing(t, d, Known{Clean: clean, Recovery: 1 << 40}, cfg)
		if end := c.l.End(); c.l.Offline() || end == 0 || end >= 100 || c.l.Doubted() != clean {
			t.Errorf("clean %v: offline %v, the log ends at %d, doubted %v", clean, c.l.Offline(), end, c.l.Doubted())
		}
		c.everything(0)
		c.put(batch(1, 100), 9)
		c.h.settle()
	}
}

// If the log is damaged below the target of a truncation, it stays online. A truncation that
// removes the damage succeeds.
func TestTruncationAboveDamage(t *testing.T) {
	cfg := Config{SegmentBytes: 2000}
	b := start(t, cfg).filled(100)
	b.l.Close(b.must)
	b.h.settle()
	d := b.h.crash(false)
	c := reopenKnowing(t, d, Known{Clean: true}, cfg)
	end := c.l.segs[1].base - 1 // in the first segment, after no snapshot
	c.h.disk.names["t-0/"+seg(0)].data[500] ^= 4
	var result error
	cut := func(to int64) error {
		result = errors.New("not done")
		if !c.l.Warm(to, func(err error) { result = err }) {
			c.h.settle()
			if result != nil {
				return result
			}
		}
		c.l.TruncateTo(to, func(err error) { result = err })
		c.h.settle()
		return result
	}
	if err := cut(end); !errors.Is(err, ErrDamaged) || c.l.Offline() {
		t.Fatalf("%v, offline %v", err, c.l.Offline())
	}
	if err := cut(0); err != nil || c.l.End() != 0 {
		t.Fatalf("%v, the log ends at %d", err, c.l.End())
	}
	c.put(batch(1, 100), 9)
	c.h.settle()
	c.offsets(0, 1, 1)
}

func TestReadCheckedReportsThePositionOfDamage(t *testing.T) {
	b := start(t, Config{}).filled(10)
	b.h.settle()
	s, err := b.l.Locate(0, 1<<20, b.l.End(), true)
	b.must(err)
	read := func() (err error) {
		b.l.ReadChecked(s, make([]byte, s.Len), func(_ int, e error) { err = e })
		b.h.settle()
		return err
	}
	b.must(read())
	b.h.disk.names["t-0/"+seg(0)].data[s.Len-1] ^= 1
	if err := read(); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "t-0/"+seg(0)) || b.l.Offline() {
		t.Errorf("%v, offline %v", err, b.l.Offline())
	}
}

func TestAStartThatWasNotCleanIsNotTrusted(t *testing.T) {
	cfg := Config{SegmentBytes: 2000}
	b := start(t, cfg).filled(50)
	d := b.h.crash(false)
	active := d.names["t-0/"+seg(b.l.active().base)]
	active.data = active.data[:len(active.data)-3]
	c := reopenKnowing(t, d, Known{Clean: true, Recovery: 1 << 40}, cfg)
	c.offsets(0, 196, 196)
	if c.h.probes["plog.clean.distrusted"] != 1 {
		t.Error("the marker was believed")
	}
}

func TestFilesOfAnInterruptedCompaction(t *testing.T) {
	three := func() map[string][]byte {
		return map[string][]byte{seg(0): logBytes(0, 3, 0), seg(6): logBytes(6, 3, 0), seg(12): logBytes(12, 3, 0)}
	}
	idx := func(base int64, suffix string) string { return format.SegmentName(base, suffix) }
	for name, c := range map[string]struct {
		add  map[string][]byte
		left []string
	}{
		"cleaned": {map[string][]byte{idx(0, ".log.cleaned"): logBytes(0, 1, 0), idx(0, ".index.cleaned"): nil}, []string{seg(0), seg(6), seg(12)}},
		"deleted": {map[string][]byte{idx(0, ".log.deleted"): logBytes(0, 1, 0)}, []string{seg(0), seg(6), seg(12)}},
		"swap": {map[string][]byte{idx(0, ".log.swap"): append(logBytes(0, 1, 0), logBytes(8, 2, 0)...), idx(0, ".timeindex.swap"): nil},
			[]string{seg(0), seg(12)}},
		"swap of a segment that was being split": {map[string][]byte{idx(6, ".log.swap"): logBytes(6, 1, 0), idx(0, ".log.cleaned"): nil},
			[]string{seg(0), seg(6), seg(12)}},
		"orphans": {map[string][]byte{idx(3, ".index"): nil, idx(3, ".txnindex"): nil}, []string{seg(0), seg(6), seg(12)}},
	} {
		t.Run(name, func(t *testing.T) {
			files := three()
			for name, data := range c.add {
				files[name] = data
			}
			b := reopen(t, image(files), Config{Gaps: true})
			b.offsets(0, 18, 18)
			for name, i := range b.h.disk.names {
				name = strings.TrimPrefix(name, "t-0/")
				base, suffix, ok := format.ParseSegmentName(name)
				if i == nil || !ok {
					continue
				}
				known := false
				for _, log := range c.left {
					known = known || log == seg(base)
				}
				if !known || len(suffix) > len(format.TimeIndex) {
					t.Errorf("%s is still there", name)
				}
			}
			if s := b.l.Segments(); s != len(c.left) {
				t.Errorf("%d segments", s)
			}
		})
	}
}

// The power may fail while a start finishes the replacement of compacted segments. If an old
// segment came back beside the new one, recovery would end the log there.
func TestAPowerFailureWhileACleaningIsFinishedLosesNothing(t *testing.T) {
	for run := range 300 {
		h := newHost(image(map[string][]byte{
			seg(0): logBytes(0, 3, 0), seg(6): logBytes(6, 2, 0), seg(10): logBytes(10, 2, 0),
			seg(0) + format.Swap: append(logBytes(0, 1, 0), logBytes(6, 2, 0)...),
		}), uint64(run))
		New(h, 0, "t-0", Config{Gaps: true}).Open(Known{}, func(error) {})
		for range run % 20 {
			h.step()
		}
		reopen(t, h.crash(true), Config{Gaps: true}).offsets(0, 14, 14)
	}
}

func TestLoadsAreServedInTheirOrder(t *testing.T) {
	cfg := Config{SegmentBytes: 2000}
	b := start(t, cfg).filled(100).stopped(Known{Clean: true}, cfg)
	var order []int64
	for _, offset := range []int64{300, 5, 300, 399} {
		b.l.Load(offset, func(err error) { b.must(err); order = append(order, offset) })
	}
	if len(order) > 0 {
		t.Fatal("called inside the call")
	}
	b.h.settle()
	if len(order) != 4 || order[0] != 300 || order[3] != 399 {
		t.Fatalf("%v", order)
	}
	b.l.Load(5, func(err error) {
		if !errors.Is(err, ErrOffline) {
			t.Error(err)
		}
		order = nil
	})
	b.l.Fail(engine.ErrOffline)
	b.h.settle()
	if order != nil {
		t.Fatal("no answer from a log that went offline")
	}
}

// A replica whose records were all deleted keeps their leader epoch after a restart. With this
// epoch a leader detects that the logs differ.
func TestAnEmptiedLogKeepsItsLeaderEpoch(t *testing.T) {
	for _, clean := range []bool{true, false} {
		b := start(t, Config{SegmentBytes: 300, Delete: true, RetentionMs: 1000, RetentionBytes: -1})
		for range 3 {
			b.put(batch(1, 200), 4)
		}
		b.h.settle()
		b.age(2000)
		b.expire()
		b.offsets(3, 3, 3)
		b = b.stopped(Known{Clean: clean}, Config{})
		b.offsets(3, 3, 3)
		if epoch, ok := b.l.LastEpoch(); !ok || epoch != 4 {
			t.Errorf("clean %v: after the restart the last leader epoch is %d, %v; want 4", clean, epoch, ok)
		}
	}
}

func TestADeletionDuringALoadLeavesNoFileOpen(t *testing.T) {
	cfg := Config{SegmentBytes: 2000}
	for events := range 10 {
		b := start(t, cfg).filled(100).stopped(Known{Clean: true}, cfg)
		b.l.Load(5, func(error) {})
		for range events {
			b.h.step()
		}
		b.l.Delete(b.must)
		b.h.settle()
		if n := len(b.h.handles); n > 0 {
			t.Errorf("after %d events of the load: %d files are open", events, n)
		}
	}
}

// A clean start reads the first batch of the active segment only for its timestamp.
func TestACleanStartSurvivesADamagedFirstBatch(t *testing.T) {
	cfg := Config{IndexIntervalBytes: 300}
	b := start(t, cfg)
	for range 10 {
		b.put(batch(1, 200), 0)
	}
	b.h.settle()
	b.segmentFile(0, format.Log).data[100] ^= 4
	b.stopped(Known{Clean: true}, cfg).offsets(0, 10, 10)
}
