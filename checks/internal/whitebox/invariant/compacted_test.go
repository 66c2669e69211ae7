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

// shop is a simulation with disks, whose topic is compacted.
type shop struct {
	*world
	disk bytestest.Disk
}

func newShop(t checks.Topic) *shop {
	t.Name, t.Replication, t.MinISR, t.Compacted = "t", 3, 2, true
	s := &shop{newWorld(checks.Config{Topics: []checks.Topic{t}}), bytestest.Disk{}}
	for n := int32(1); n <= 3; n++ {
		s.disk.Put(n, "t-0")
	}
	s.ReadFrom(s.disk)
	s.isr(1, 0, 1, 2)
	return s
}

// take appends a batch to the log of a node, as its leader or as a copy.
func (s *shop) take(n int32, leader bool, data []byte) {
	b, err := bytes.Decode(data)
	if err != nil {
		panic(err)
	}
	s.disk[n][bytestest.Path("t-0")] = append(s.disk[n][bytestest.Path("t-0")], data...)
	p := view.ProducerBatch{ID: -1}
	if b.ProducerID >= 0 {
		p = view.ProducerBatch{ID: b.ProducerID, First: b.BaseSequence, Last: b.BaseSequence + int32(b.Last-b.Base)}
	}
	s.fact(n, view.Appended{TP: tp, AsLeader: leader, Producer: p, Data: data,
		Batch: view.Batch{Base: b.Base, Last: b.Last, LeaderEpoch: b.LeaderEpoch, CRC: b.CRC, Control: b.Control()}})
}

// sell appends batches on the leader and on n2, which commits them.
func (s *shop) sell(batches ...[]byte) {
	for _, data := range batches {
		s.take(1, true, data)
		s.take(2, false, data)
		s.fetched(1, 0, 2)
		s.advance(1, 0, s.end(1), 1, 2)
	}
}

// clean leaves only these batches on a node's disk.
func (s *shop) clean(n int32, batches ...[]byte) { s.disk.Put(n, "t-0", batches...) }

// The work of a cleaner is checked against the records that leaders have appended: when a log is
// opened or copied, and at the end.
func TestCompactionChangesNoRecord(t *testing.T) {
	rec := func(o int64, key, value string) bytestest.Rec {
		return bytestest.Rec{Offset: o, Key: key, Value: value}
	}
	one := func(o int64, key, value string) []byte { return bytestest.Keyed(o, o, 0, -1, rec(o, key, value)) }
	mine := func(o int64, key, value string) []byte { return bytestest.Keyed(o, o, 0, 7, rec(o, key, value)) }
	end := func(s *shop) { s.AtEnd(s.at) }
	for _, c := range []struct {
		name  string
		topic checks.Topic
		want  []string
		tell  func(s *shop)
	}{
		{name: "a replaced record is missing", tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "k", "b"), one(2, "l", "c"))
			s.clean(1, one(1, "k", "b"), one(2, "l", "c"))
			end(s)
			s.reopen(1, true)
		}},
		{name: "a leader epoch has no batch left, but stays in the cache", tell: func(s *shop) {
			s.take(3, false, one(0, "k", "a"))
			s.take(3, false, bytestest.Keyed(1, 1, 2, -1, rec(1, "k", "b")))
			s.clean(3, bytestest.Keyed(1, 1, 2, -1, rec(1, "k", "b")))
			s.OnRestart(s.at, 3)
			s.inc[3]++
			s.fact(3, view.LogOpened{TP: tp, End: 2, Clean: true, Epochs: []view.EpochStart{{}, {Epoch: 2, Start: 1}}})
			s.fact(3, view.Truncated{TP: tp, To: 1, End: 2, Epochs: []view.EpochStart{{}}})
		}},
		{name: "a truncation below all remaining records removes none", tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "k", "b"))
			s.take(3, false, one(1, "k", "b"))
			r := s.part().rep(s.node(3))
			s.part().truncateLog(r, 1)
			s.fact(3, view.Truncated{TP: tp, To: 0, End: 1})
		}},
		{name: "W19 a leader epoch that never existed", want: []string{"W19"}, tell: func(s *shop) {
			s.take(3, false, bytestest.Keyed(1, 1, 2, -1, rec(1, "k", "b")))
			s.fact(3, view.Truncated{TP: tp, To: 1, End: 2, Epochs: []view.EpochStart{{}}})
		}},
		{name: "a batch without one of its records", tell: func(s *shop) {
			s.sell(bytestest.Keyed(0, 1, 0, -1, rec(0, "k", "a"), rec(1, "k", "b")))
			s.clean(1, bytestest.Keyed(0, 1, 0, -1, rec(1, "k", "b")))
			end(s)
		}},
		{name: "a reassignment has removed a replica with its log", tell: func(s *shop) {
			s.sell(one(0, "k", "a"))
			s.reassign(nil, []int32{1, 3}, 1)
			s.clean(2)
			end(s)
		}},
		{name: "W17 a replica has lost its log", want: []string{"W17"}, tell: func(s *shop) {
			s.sell(one(0, "k", "a"))
			s.clean(2)
			end(s)
		}},
		{name: "a copy of the remaining records", tell: func(s *shop) {
			s.sell(one(0, "k", "a"), bytestest.Keyed(1, 2, 0, -1, rec(1, "k", "b"), rec(2, "k", "c")), one(3, "k", "d"))
			s.take(3, false, bytestest.Keyed(1, 2, 0, -1))
			s.take(3, false, one(3, "k", "d"))
			s.fetched(1, 0, 3)
			s.isr(1, 0, 1, 2, 3)
			end(s)
		}},
		{name: "a batch that a killed leader had written but not reported", tell: func(s *shop) {
			untold, next := one(1, "k", "a"), bytestest.Keyed(2, 2, 1, -1, rec(2, "k", "b"))
			s.sell(one(0, "l", "a"))
			s.clean(1, one(0, "l", "a"), untold)
			s.OnKill(s.at, 1)
			s.OnRestart(s.at, 1)
			s.inc[1]++
			s.fact(1, view.LogOpened{TP: tp, End: 2, Epochs: []view.EpochStart{{}}})
			s.isr(1, 1, 1, 2)
			s.lead(1, 1)
			s.take(2, false, untold)
			s.take(1, true, next)
			s.take(2, false, next)
			s.fetched(1, 1, 2)
			s.advance(1, 1, 3, 1, 2)
			s.clean(1, one(0, "l", "a"), bytestest.Keyed(1, 1, 0, -1), next)
			end(s)
		}},
		{name: "W17 the last value of a key is missing", want: []string{"W17"}, tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "l", "c"))
			s.clean(1, one(1, "l", "c"))
			end(s)
		}},
		{name: "W17 it is not copied", want: []string{"W17"}, tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "l", "c"))
			s.take(3, false, one(1, "l", "c"))
		}},
		{name: "W17 the record that replaced it is too young", topic: checks.Topic{MinLag: clock.Minute}, want: []string{"W17"}, tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "k", "c"))
			s.clean(1, one(1, "k", "c"))
			end(s)
		}},
		{name: "W17 before the topic is compacted", topic: checks.Topic{CompactedFrom: clock.Instant(clock.Minute)}, want: []string{"W17"}, tell: func(s *shop) {
			s.sell(one(0, "", "a"), one(1, "k", "c"))
			s.clean(1, one(1, "k", "c"))
			end(s)
		}},
		{name: "W17 another value at its offset", want: []string{"W17"}, tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "l", "c"))
			s.clean(1, one(0, "k", "b"), one(1, "l", "c"))
			end(s)
		}},
		{name: "W17 a tombstone was removed too early", topic: checks.Topic{DeleteRetention: clock.Minute}, want: []string{"W17"}, tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "k", ""), one(2, "l", "c"))
			s.clean(1, one(2, "l", "c"))
			end(s)
		}},
		{name: "a tombstone was removed in time", tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "k", ""), one(2, "l", "c"))
			s.clean(1, one(2, "l", "c"))
			end(s)
		}},
		{name: "W17 a tombstone was removed before the record that it deletes", want: []string{"W17"}, tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "k", ""), one(2, "l", "c"))
			s.clean(1, one(0, "k", "a"), one(2, "l", "c"))
			end(s)
		}},
		{name: "the record that it deletes is below the log start offset", tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "k", ""), one(2, "l", "c"))
			s.clean(1, one(0, "k", "a"), one(2, "l", "c"))
			s.part().rep(s.node(1)).start = 1
			end(s)
		}},
		{name: "W17 the end of the log is missing", want: []string{"W17"}, tell: func(s *shop) {
			s.sell(one(0, "k", "a"), one(1, "k", ""))
			s.clean(1)
			end(s)
		}},
		{name: "W16 the last batch of a producer is missing", want: []string{"W16"}, tell: func(s *shop) {
			s.sell(mine(0, "k", "a"), one(1, "k", "b"))
			s.clean(2, one(1, "k", "b"))
			end(s)
		}},
		{name: "the last batch of a producer is empty", tell: func(s *shop) {
			s.sell(mine(0, "k", "a"), one(1, "k", "b"))
			s.clean(2, bytestest.Keyed(0, 0, 0, 7), one(1, "k", "b"))
			end(s)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShop(c.topic)
			c.tell(s)
			if got := s.broken(t); !slices.Equal(got, c.want) {
				t.Errorf("broken rules %v, want %v", got, c.want)
			}
		})
	}
}

// Each replica is compacted alone. And an unclean election may remove the records that had replaced
// missing ones.
func TestCompactedLogsAgree(t *testing.T) {
	for _, c := range []struct {
		name  string
		log   []view.Batch
		match int64
	}{
		{"complete", []view.Batch{batch(0, 0), batch(4, 1), batch(7, 1)}, 8},
		{"it has only batches after the committed ones", []view.Batch{batch(9, 1)}, 8},
		{"it has batches that the leader no longer has", []view.Batch{batch(0, 0), batch(2, 0), batch(5, 1), batch(7, 1)}, 8},
		{"its last batch is from an earlier leader", []view.Batch{batch(0, 0), batch(5, 0), batch(9, 0)}, 1},
		{"it ends earlier", []view.Batch{batch(0, 0), batch(2, 0)}, 1},
		{"it is empty", nil, 0},
	} {
		l := logModel{cleaned: &cleaned{}, trueHW: 8}
		for _, b := range []view.Batch{batch(0, 0), batch(4, 1), batch(7, 1)} {
			l.committed.Append(knownBatch{Batch: b})
		}
		r := noReplica()
		r.log = c.log
		if l.follow(&r); r.match != c.match {
			t.Errorf("%s: it agrees below %d, want %d", c.name, r.match, c.match)
		}
	}
}

func TestACrashRestoresTheRecordOfADeletedTombstone(t *testing.T) {
	one := func(o int64, key, value string) []byte {
		return bytestest.Keyed(o, o, 0, -1, bytestest.Rec{Offset: o, Key: key, Value: value})
	}
	for start, want := range map[int64][]string{1: {"W17"}, 2: nil} {
		s := newShop(checks.Topic{})
		s.sell(one(0, "k", "a"), one(1, "k", ""), one(2, "l", "c"))
		s.fact(1, view.LogStartMoved{TP: tp, To: start})
		s.clean(1, one(0, "k", "a"), one(2, "l", "c"))
		s.killAndStart(1)
		s.fact(1, view.LogOpened{TP: tp, End: 3, Epochs: []view.EpochStart{{}}})
		if got := s.broken(t); !slices.Equal(got, want) {
			t.Errorf("after the log start offset %d: broken rules %v, want %v", start, got, want)
		}
	}
}
