package invariant

import (
	"testing"

	"trial/checks"
	"trial/engine"
	"trial/engine/kafka/view"
)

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
		{name: "a change of min.insync.replicas clears the ELR after such an election", cfg: checks.Config{ELR: true}, events: func(w *world) {
			w.eligible(-1, 1, nil, []int32{1, 2})
			for _, elr := range [][]int32{{2}, nil} {
				w.commit(func(o int64) engine.Fact {
					w.pe++
					return view.PartitionRegistered{TP: tp, Offset: o, Leader: 1, LeaderEpoch: 2, PartitionEpoch: w.pe, Replicas: []int32{1, 2, 3}, ISR: []int32{1}, ELR: elr, Removing: []int32{2, 3}}
				})
			}
		}},
		{name: "V12 the remaining replica is the only one in sync", want: []string{"V12"}, events: register(nil, []int32{2, 3}, []int32{1, 2, 3}, []int32{1})},
		{name: "V12 the new replica is in sync", want: []string{"V12"}, events: register([]int32{3}, []int32{2}, []int32{1, 3, 2}, []int32{1, 2, 3})},
		{name: "V12 only replicas to remove are left", want: []string{"V12"}, events: register(nil, []int32{3}, []int32{1, 2, 3}, []int32{1, 2, 3})},
	})
}
