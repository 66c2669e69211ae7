package invariant

import (
	"testing"

	"trial/checks"
	"trial/checks/internal/bytestest"
	"trial/engine/kafka/view"
)

// onDisk is a log with 2 records at 100 and 300 ms, 1 at 200 ms, and 2 at 250 and 400 ms. The last
// two are in a second segment.
func onDisk() (d bytestest.Disk, size int64) {
	a, b := bytestest.Timed(0, 0, 100, 300), bytestest.Timed(2, 0, 200)
	d = bytestest.Disk{}
	d.Put(1, "t-0", a, b)
	d[1]["t-0/00000000000000000003.log"] = bytestest.Timed(3, 1, 250, 400)
	return d, int64(len(a))
}

func TestOffsetsByTimestampEqualThoseOfAScan(t *testing.T) {
	disk, _ := onDisk()
	for name, c := range map[string]struct {
		f    view.OffsetFound
		want bool
	}{
		"first":                          {view.OffsetFound{QueryMs: 50, Limit: 5, Offset: 0, TimestampMs: 100}, true},
		"within a batch":                 {view.OffsetFound{QueryMs: 101, Limit: 5, Offset: 1, TimestampMs: 300}, true},
		"a later batch":                  {view.OffsetFound{QueryMs: 101, Limit: 5, Offset: 2, TimestampMs: 200}, false},
		"next segment":                   {view.OffsetFound{QueryMs: 301, Limit: 5, Offset: 4, TimestampMs: 400, LeaderEpoch: 1}, true},
		"another leader epoch":           {view.OffsetFound{QueryMs: 301, Limit: 5, Offset: 4, TimestampMs: 400}, false},
		"above the limit":                {view.OffsetFound{QueryMs: 301, Limit: 3, Offset: -1, TimestampMs: -1, LeaderEpoch: -1}, true},
		"missed":                         {view.OffsetFound{QueryMs: 200, Limit: 5, Offset: -1, TimestampMs: -1, LeaderEpoch: -1}, false},
		"below the start":                {view.OffsetFound{QueryMs: 50, Start: 2, StartNow: 2, Limit: 5, Offset: 2, TimestampMs: 200}, true},
		"the log start offset increased": {view.OffsetFound{QueryMs: 50, StartNow: 2, Limit: 5, Offset: 0, TimestampMs: 100}, true},
		"largest":                        {view.OffsetFound{QueryMs: -3, Limit: 5, Offset: 4, TimestampMs: 400, LeaderEpoch: 1}, true},
		"largest below the limit":        {view.OffsetFound{QueryMs: -3, Limit: 3, Offset: 1, TimestampMs: 300}, true},
		"largest of what is left":        {view.OffsetFound{QueryMs: -3, Start: 2, StartNow: 2, Limit: 4, Offset: 3, TimestampMs: 250, LeaderEpoch: 1}, true},
		"a later one is as large":        {view.OffsetFound{QueryMs: -3, Start: 2, StartNow: 2, Limit: 4, Offset: -1, TimestampMs: -1, LeaderEpoch: -1}, false},
		"not the largest":                {view.OffsetFound{QueryMs: -3, Limit: 5, Offset: 1, TimestampMs: 300}, false},
		"largest of no records":          {view.OffsetFound{QueryMs: -3, Limit: 0, Offset: -1, TimestampMs: -1, LeaderEpoch: -1}, true},
		"another record's time":          {view.OffsetFound{QueryMs: 50, Limit: 5, Offset: 0, TimestampMs: 101}, false},
		"a record below the query":       {view.OffsetFound{QueryMs: 350, Limit: 5, Offset: 3, TimestampMs: 250, LeaderEpoch: 1}, false},
	} {
		w := newWorld(checks.Config{})
		w.ReadFrom(disk)
		c.f.TP = tp
		w.fact(1, c.f)
		if got := w.broken(t); (got == nil) != c.want {
			t.Errorf("%s: broken rules %v", name, got)
		}
	}
}

func TestFetchPositionsEqualThoseOfAScan(t *testing.T) {
	disk, second := onDisk()
	all := int64(len(disk[1]["t-0/00000000000000000000.log"]))
	for name, c := range map[string]struct {
		f    view.FetchServed
		want bool
	}{
		"one batch":                              {view.FetchServed{Asked: 0, From: 0, End: 2, Bytes: int(second)}, true},
		"within a batch":                         {view.FetchServed{Asked: 1, From: 0, End: 3, Bytes: int(all)}, true},
		"the next segment":                       {view.FetchServed{Asked: 3, From: 3, End: 5, Bytes: len(disk[1]["t-0/00000000000000000003.log"])}, true},
		"a batch too early":                      {view.FetchServed{Asked: 2, From: 0, End: 3, Bytes: int(all)}, false},
		"a batch too late":                       {view.FetchServed{Asked: 1, From: 2, End: 3, Pos: second, Bytes: int(all - second)}, false},
		"the wrong bytes":                        {view.FetchServed{Asked: 2, From: 2, End: 3, Pos: second - 1, Bytes: int(all - second)}, false},
		"an end within a batch":                  {view.FetchServed{Asked: 0, From: 0, End: 2, Bytes: int(second) - 1}, false},
		"more bytes than the next offset allows": {view.FetchServed{Asked: 0, From: 0, End: 2, Bytes: int(all)}, false},
	} {
		w := newWorld(checks.Config{})
		w.ReadFrom(disk)
		c.f.TP, c.f.Follower, c.f.LEO = tp, 2, 5
		w.served = checkEvery - 1
		w.part().rep(w.node(1)).end = 5
		w.fact(1, c.f)
		if got := w.broken(t); (got == nil) != c.want {
			t.Errorf("%s: broken rules %v", name, got)
		}
	}
}

// While a compacted segment replaces others, a fetch may read the new one or the old ones.
func TestFetchPositionsWhileASegmentIsSwapped(t *testing.T) {
	old, fresh := bytestest.Timed(0, 0, 100, 300), bytestest.Timed(2, 0, 200)
	const log = "t-0/00000000000000000000.log"
	for name, c := range map[string]struct {
		files map[string][]byte
		want  bool
	}{
		"before":         {map[string][]byte{log: append(old[:len(old):len(old)], fresh...), log + ".swap": fresh}, true},
		"in between":     {map[string][]byte{log + ".deleted": old, log + ".swap": fresh}, true},
		"after":          {map[string][]byte{log: fresh}, true},
		"in no segment":  {map[string][]byte{log: old, log + ".swap": old}, false},
		"still .cleaned": {map[string][]byte{log + ".cleaned": fresh}, false},
	} {
		w := newWorld(checks.Config{})
		w.ReadFrom(bytestest.Disk{1: c.files})
		f := view.FetchServed{TP: tp, Asked: 2, From: 2, End: 3, Bytes: len(fresh)}
		if name == "before" {
			f.Pos = int64(len(old))
		}
		w.served = checkEvery - 1
		w.checkPosition(w.node(1), w.part(), &f)
		if got := w.broken(t); (got == nil) != c.want {
			t.Errorf("%s: broken rules %v", name, got)
		}
	}
}
