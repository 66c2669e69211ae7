package invariant

import (
	"testing"

	"trial/checks"
	"trial/engine"
	"trial/engine/kafka/view"
)

func TestEligibleLeaderReplicas(t *testing.T) {
	cfg := checks.Config{ELR: true, Default: checks.Topic{MinISR: 2}}
	// The ISR shrinks to n1 and n2, and then to n1 with this ELR.
	events := func(restarted bool, elr ...int32) func(w *world) {
		return func(w *world) {
			change := func(isr, elr []int32) {
				w.commit(func(o int64) engine.Fact {
					w.pe++
					return view.PartitionRegistered{TP: tp, Offset: o, Leader: 1, PartitionEpoch: w.pe, Replicas: []int32{1, 2, 3}, ISR: isr, ELR: elr}
				})
			}
			change([]int32{1, 2}, nil)
			if restarted {
				w.OnKill(w.at, 2)
				w.reopen(2, false)
			}
			change([]int32{1}, elr)
		}
	}
	run(t, []testCase{
		{name: "the last member that has left", cfg: cfg, wholeELR: true, events: events(false, 2)},
		{name: "its broker has restarted", cfg: cfg, wholeELR: true, events: events(true)},
		{name: "W29 it is missing", cfg: cfg, wholeELR: true, want: []string{"W29"}, events: events(false)},
		{name: "W29 a member that has left earlier", cfg: cfg, wholeELR: true, want: []string{"W29"}, events: events(false, 2, 3)},
	})
}
