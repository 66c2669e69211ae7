package invariant

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/internal/bytestest"
	"trial/engine/kafka/view"
)

func TestAFollowerYieldsToRestoredRecords(t *testing.T) {
	truncates := func(to int64) func(*world) {
		return func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.replicated(1, 0, 2, 3)
			w.isr(2, 1, 2)
			leader := w.part().rep(w.node(2))
			leader.differsFrom, leader.differed = 1, 2
			w.lead(2, 1)
			w.follow(3, 2, 1)
			w.truncate(3, view.Truncated{To: to, End: 2, LeaderEpoch: 1})
		}
	}
	run(t, []testCase{
		{name: "where the leader differs", events: truncates(1)},
		{name: "W13 below that", want: []string{"W13"}, events: truncates(0)},
	})
}

func TestARestoredLeaderEpochStartsLate(t *testing.T) {
	one := func(offset int64, epoch int32, key string) []byte {
		return bytestest.Keyed(offset, offset, epoch, -1, bytestest.Rec{Offset: offset, Key: key, Value: "v"})
	}
	for deletedBelow, want := range map[int64][]string{1: {"W22"}, 2: nil} {
		s := newShop(checks.Topic{})
		s.sell(one(0, 0, "a"))
		s.take(3, false, one(0, 0, "a"))
		s.take(1, true, one(1, 0, "never committed"))
		s.isr(2, 1, 2, 3)
		s.lead(2, 1)
		s.take(2, true, one(1, 1, "b"))
		s.take(2, true, one(2, 1, "b"))
		s.take(3, false, one(1, 1, "b"))
		s.take(3, false, one(2, 1, "b"))
		s.fetched(2, 1, 3)
		s.advance(2, 1, 3, 2, 3)
		s.fact(2, view.LogStartMoved{TP: tp, LeaderEpoch: 1, To: deletedBelow})
		s.clean(2, one(0, 0, "a"), one(2, 1, "b"))
		s.killAndStart(2)
		s.fact(2, view.LogOpened{TP: tp, End: 3, HW: 3, Epochs: []view.EpochStart{{}, {Epoch: 1, Start: 2}}})
		s.isr(2, 2, 2, 3)
		s.lead(2, 2)
		s.follow(1, 2, 2)
		s.fact(1, view.HWMoved{TP: tp, LeaderEpoch: 2, From: 1, To: 2, End: 2})
		s.OnKill(s.at, 1) // W22 waits for the next event
		if got := s.broken(t); !slices.Equal(got, want) {
			t.Errorf("after a deletion below offset %d: broken rules %v, want %v", deletedBelow, got, want)
		}
	}
}
