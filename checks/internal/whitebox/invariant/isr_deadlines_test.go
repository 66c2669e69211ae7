package invariant

import (
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// A leader removes followers that do not fetch. The limit is one and a half times replica.lag.time.max.ms.
func TestSlowFollowers(t *testing.T) {
	cfg := checks.Config{Timeouts: checks.Timeouts{ReplicaLag: 10 * clock.Second}}
	later := func(w *world, d clock.Duration) {
		w.at = w.at.Add(d)
		w.fact(1, view.FetchApplied{TP: tp})
	}
	run(t, []testCase{
		{name: "the follower has all records", cfg: cfg, events: func(w *world) { w.replicated(1, 0, 2, 3); later(w, clock.Minute) }},
		{name: "not yet", cfg: cfg, events: func(w *world) { w.replicated(1, 0, 2, 3); w.append(0, 1); later(w, 15*clock.Second) }},
		{name: "the first record after a long pause", cfg: cfg, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			later(w, clock.Minute)
			w.append(0, 1)
			later(w, 15*clock.Second)
		}},
		{name: "proposed", cfg: cfg, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.append(0, 1)
			w.fact(1, view.ISRProposed{TP: tp, PartitionEpoch: w.pe, ISR: []view.ISRMember{{Broker: 1}}})
			later(w, clock.Minute)
		}},
		{name: "the leader learns the result of its proposal late", cfg: cfg, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.append(0, 1)
			later(w, clock.Second)
			w.fact(1, view.ISRProposed{TP: tp, PartitionEpoch: w.pe, ISR: []view.ISRMember{{Broker: 1}}})
			w.isr(1, 0, 1, 2)
			w.at = w.at.Add(15 * clock.Second)
			w.fact(1, view.ISRUsed{TP: tp, PartitionEpoch: w.pe, ISR: []int32{1, 2}})
			later(w, 15*clock.Second)
		}},
		{name: "the leader was paused", cfg: cfg, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.append(0, 1)
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Pause, Node: 1})
			w.at = w.at.Add(clock.Minute)
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Resume, Node: 1})
			later(w, clock.Second)
		}},
		{name: "the leader was stopped during a pause", cfg: cfg, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.append(0, 1)
			for _, kind := range []checks.FaultKind{checks.Pause, checks.Stop, checks.Resume} {
				w.OnFault(&checks.FaultEvent{At: w.at, Kind: kind, Node: 1})
			}
			later(w, clock.Second)
			later(w, clock.Minute)
		}},
		{name: "V12 kept in the ISR after a pause", cfg: cfg, want: []string{"V12"}, events: func(w *world) {
			w.append(0, 1)
			for _, kind := range []checks.FaultKind{checks.Pause, checks.Resume} {
				w.OnFault(&checks.FaultEvent{At: w.at, Kind: kind, Node: 1})
			}
			later(w, clock.Minute)
		}},
		{name: "V12 kept in the ISR", cfg: cfg, want: []string{"V12"}, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			later(w, clock.Second)
			later(w, 17*clock.Second)
		}},
		{name: "V12 never fetched in the leader epoch", cfg: cfg, want: []string{"V12"}, events: func(w *world) { w.append(0, 1, 2); w.fetched(1, 0, 2); later(w, 17*clock.Second) }},
	})
}

// A reassignment ends with the record that adds its last replica to the ISR.
func TestReassignmentsEnd(t *testing.T) {
	register := func(adding, removing, replicas, isr []int32) func(w *world) {
		return func(w *world) {
			w.commit(func(o int64) engine.Fact {
				w.pe++
				return view.PartitionRegistered{TP: tp, Offset: o, Leader: 1, PartitionEpoch: w.pe, Replicas: replicas, ISR: isr, Adding: adding, Removing: removing}
			})
		}
	}
	run(t, []testCase{
		{name: "the new replica is not in sync", events: register([]int32{3}, []int32{2}, []int32{1, 3, 2}, []int32{1, 2})},
		{name: "fewer replicas, and one of them is not in sync", events: register(nil, []int32{3}, []int32{1, 2, 3}, []int32{1, 3})},
		{name: "the remaining replica is elected from the ELR", cfg: checks.Config{ELR: true}, events: func(w *world) {
			w.eligible(-1, 1, nil, []int32{1, 2})
			w.commit(func(o int64) engine.Fact {
				w.pe++
				return view.PartitionRegistered{TP: tp, Offset: o, Leader: 1, LeaderEpoch: 2, PartitionEpoch: w.pe, Replicas: []int32{1, 2, 3}, ISR: []int32{1}, ELR: []int32{2}, Removing: []int32{2, 3}}
			})
		}},
		{name: "V12 the remaining replica is the only one in sync", want: []string{"V12"}, events: register(nil, []int32{2, 3}, []int32{1, 2, 3}, []int32{1})},
		{name: "V12 the new replica is in sync", want: []string{"V12"}, events: register([]int32{3}, []int32{2}, []int32{1, 3, 2}, []int32{1, 2, 3})},
		{name: "V12 only replicas to remove are left", want: []string{"V12"}, events: register(nil, []int32{3}, []int32{1, 2, 3}, []int32{1, 2, 3})},
	})
}

// A leader sends an ISR change again after a retriable error.
func TestISRChangesAreRetried(t *testing.T) {
	fails := func(code int16, then func(w *world)) func(w *world) {
		return func(w *world) {
			w.fact(1, view.ISRProposed{TP: tp, PartitionEpoch: w.pe, ISR: []view.ISRMember{{Broker: 1}, {Broker: 2}}})
			w.fact(1, view.ISRChangeFailed{TP: tp, Code: code})
			then(w)
			w.at = w.at.Add(2 * clock.Second)
			w.fact(2, view.FetchApplied{TP: tp})
		}
	}
	const timedOut, ineligible = 7, 107
	nothing := func(*world) {}
	run(t, []testCase{
		{name: "sent again", events: fails(timedOut, func(w *world) { w.fact(1, view.ISRChangeRetried{TP: tp}) })},
		{name: "a final error", events: fails(ineligible, nothing)},
		{name: "the partition has changed", events: fails(timedOut, func(w *world) { w.isr(1, 0, 1, 2) })},
		{name: "the leader is paused", events: fails(timedOut, func(w *world) { w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Pause, Node: 1}) })},
		{name: "V12 not after an error", want: []string{"V12"}, events: fails(timedOut, nothing)},
		{name: "V12 not after a lost response", want: []string{"V12"}, events: fails(0, nothing)},
	})
}
