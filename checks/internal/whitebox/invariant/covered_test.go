package invariant

import (
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
)

// A follower may keep other records than the committed ones below the log start offset of its leader, until
// it has applied the fetch response.
func TestAFollowerDiffersBelowTheLogStartOfItsLeader(t *testing.T) {
	differs := func(w *world) {
		w.replicated(1, 0, 2, 3)
		w.append(0, 1) // offset 1 is never committed
		w.isr(2, 1, 2, 3)
		w.lead(2, 1)
		w.follow(3, 2, 1)
		w.replicated(2, 1, 3)
		w.fact(2, view.LogStartMoved{TP: tp, LeaderEpoch: 1, To: 2})
		w.follow(1, 2, 1)
		w.fact(1, view.HWMoved{TP: tp, LeaderEpoch: 1, From: 1, To: 2, End: 2})
	}
	deletes := func(n int32, to int64, after clock.Duration) func(w *world) {
		return func(w *world) {
			differs(w)
			w.at = w.at.Add(after - clock.Millisecond)
			w.fact(n, view.LogStartMoved{TP: tp, LeaderEpoch: 1, To: to})
		}
	}
	run(t, []testCase{
		{name: "it deletes them at once", events: deletes(1, 2, 0)},
		{name: "a crash restores them", events: func(w *world) {
			deletes(1, 2, 0)(w)
			w.killAndStart(1)
			log := w.part().rep(w.node(1)).log
			w.fact(1, view.LogOpened{TP: tp, End: 2, HW: 2, Batches: log, Epochs: epochsOf(log)})
		}},
		{name: "W22 it deletes them later", want: []string{"W22"}, events: deletes(1, 2, clock.Millisecond)},
		{name: "W22 it deletes too few", want: []string{"W22"}, events: deletes(1, 1, 0)},
		{name: "W22 another replica deletes them", want: []string{"W22"}, events: deletes(2, 2, 0)},
		{name: "W22 it keeps them until it is killed", want: []string{"W22"}, events: func(w *world) { differs(w); w.OnKill(w.at, 1) }},
	})
}

func TestAFollowerJoinsTheISROfAnEmptiedLog(t *testing.T) {
	joins := func(leaderStart int64, uncommitted int) func(w *world) {
		return func(w *world) {
			w.replicated(1, 0, 2, 3)
			for range uncommitted {
				w.append(0, 1)
			}
			w.isr(2, 1, 2, 3)
			w.lead(2, 1)
			w.follow(3, 2, 1)
			w.replicated(2, 1, 3)
			w.fact(2, view.LogStartMoved{TP: tp, LeaderEpoch: 1, To: leaderStart})
			w.follow(1, 2, 1)
			w.fetched(2, 1, 1)
			w.isr(2, 1, 1, 2, 3)
		}
	}
	run(t, []testCase{
		{name: "it differs only in deleted records", events: joins(2, 1)},
		{name: "its leader is killed", events: func(w *world) {
			joins(2, 1)(w)
			w.OnKill(w.at, 2)
			w.isr(2, 1, 1, 2)
		}},
		{name: "it is elected", events: func(w *world) {
			joins(2, 1)(w)
			w.isr(1, 2, 1, 2, 3)
			w.lead(1, 2)
		}},
		{name: "W2 it is elected without a later record", want: []string{"W2", "W3", "W4"}, events: func(w *world) {
			joins(2, 1)(w)
			w.replicated(2, 1, 3)
			w.isr(1, 2, 1, 2, 3)
			w.lead(1, 2)
		}},
		{name: "W3 the leader still has the record", want: []string{"W3"}, events: joins(1, 1)},
		{name: "W3 its log ends below the high watermark", want: []string{"W3"}, events: joins(2, 0)},
	})
}

func TestADeposedLeaderCommitsWhatTheLastKnownLeaderHas(t *testing.T) {
	commitsLate := func(holders ...int32) func(w *world) {
		return func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.append(0, holders...)
			w.isr(3, 1, 3)
			w.OnKill(w.at, 3)
			w.isr(-1, 2)
			w.returnAsLeader(3, 3)
			w.advance(1, 0, 2, 1, 2, 3)
			w.follow(1, 3, 3)
		}
	}
	run(t, []testCase{
		{name: "it has the record", cfg: checks.Config{ELR: true}, events: commitsLate(1, 2, 3)},
		{name: "W22 it never had the record", cfg: checks.Config{ELR: true}, want: []string{"W22"}, events: commitsLate(1, 2)},
	})
}
