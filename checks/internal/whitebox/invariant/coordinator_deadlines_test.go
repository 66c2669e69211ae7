package invariant

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
)

// pass lets time pass, with a fact for each scan of the deadlines.
func (w *world) pass(d clock.Duration) {
	for end := w.at.Add(d); w.at < end; {
		w.at = w.at.Add(scanEvery)
		w.fact(2, view.LogOpening{TP: soloA})
	}
}

func TestStepsOfTransactionCoordinators(t *testing.T) {
	applied := func(w *world, state string) {
		w.fact(1, view.TxnChanged{Txn: view.Txn{ID: "x", ProducerID: 5, NextID: -1, State: state, TimeoutMs: 1_000_100, StartMs: 900, UpdatedMs: 1000, Partitions: []view.TxnPartition{{Topic: "a"}}}})
	}
	open := func(f func(w *world)) func(w *world) {
		return func(w *world) {
			w.alone()
			w.timeoutMs = 1_000_000
			w.fact(1, view.TxnCoordinatorState{})
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			f(w)
		}
	}
	run(t, []testCase{
		{name: "V12 a committed change is not applied", cfg: single(), want: []string{"V12"}, events: open(func(w *world) { w.pass(3 * clock.Second) })},
		{name: "it is applied after a retry", cfg: single(), events: open(func(w *world) { w.pass(clock.Second); applied(w, "Ongoing"); w.pass(3 * clock.Second) })},
		{name: "the coordinator is paused", cfg: single(), events: open(func(w *world) {
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Pause, Node: 1})
			w.pass(3 * clock.Second)
		})},
	})
}

func TestEndsOfMembersAndOffsets(t *testing.T) {
	phase := func(w *world, name string) {
		w.fact(1, view.GroupPhaseChanged{Group: "g", Phase: name})
	}
	cfg := single()
	closed := func(w *world, since clock.Instant) {
		w.OnMemberLeft(w.at, &history.MemberLeft{Group: "g", ID: "m", Since: since})
	}
	remove := func(w *world) { w.fact(1, view.GroupMemberRemoved{Group: "g", ID: "m", Why: "left"}) }
	expelled := func(between func(w *world)) func(w *world) {
		return func(w *world) {
			w.alone()
			w.fact(1, view.GroupMemberSeen{Group: "g", ID: "m"})
			w.generation(200, "m")
			phase(w, phaseStable)
			since := w.at
			between(w)
			w.OnMemberExpelled(w.at, &history.MemberExpelled{Group: "g", ID: "m", Generation: 1, Since: since})
		}
	}
	expire := func(w *world, name string) {
		w.alone()
		w.commitsAt(100, 300)
		phase(w, name)
		w.fact(1, view.GroupOffsetsRemoved{Group: "g", Why: "expiry", End: 1, NowMs: 9000, Partitions: []view.TP{soloA}})
	}
	run(t, []testCase{
		{name: "G11 a closed member was not removed", want: []string{"G11"}, events: func(w *world) { closed(w, w.at) }},
		{name: "G11 it was removed before it joined again", want: []string{"G11"}, events: func(w *world) { remove(w); w.pass(clock.Second); closed(w, w.at) }},
		{name: "a closed member was removed", events: func(w *world) { since := w.at; remove(w); closed(w, since) }},
		{name: "G11 a member drops a valid generation", cfg: cfg, want: []string{"G11"}, events: expelled(func(*world) {})},
		{name: "it was removed", cfg: cfg, events: expelled(remove)},
		{name: "another coordinator may have rejected it", cfg: cfg, events: expelled(func(w *world) { w.fact(2, view.GroupMemberSeen{Group: "g", ID: "m"}) })},
		{name: "G10 an offset expires during a rebalance", cfg: cfg, want: []string{"G10"}, events: func(w *world) { expire(w, "PreparingRebalance") }},
		{name: "an offset of an empty group expires", cfg: cfg, events: func(w *world) { expire(w, "Empty") }},
	})
}

func TestQueriesByTimestampFindOnlyVisibleRecords(t *testing.T) {
	found := func(isolation string, offset int64) func(w *world) {
		return func(w *world) {
			w.alone()
			w.opensFirstTxn()
			w.fact(1, view.OffsetFound{TP: soloA, Isolation: isolation, Offset: offset})
		}
	}
	run(t, []testCase{
		{name: "W6 a record of an open transaction", cfg: single(), want: []string{"W6"}, events: found("read_committed", 0)},
		{name: "the same for read_uncommitted", cfg: single(), events: found("read_uncommitted", 0)},
		{name: "W6 a record at the high watermark", cfg: single(), want: []string{"W6"}, events: found("read_uncommitted", 1)},
		{name: "the same for a replica", cfg: single(), events: found("", 1)},
	})
}
