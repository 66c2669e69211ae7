package invariant

import (
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

func TestBrokersCorrectTheDirectoriesOfReplicas(t *testing.T) {
	a, b, lost := [16]byte{1}, [16]byte{2}, [16]byte{15: 1}
	// n1 has the directories a and b, and sends heartbeats for 3 s. The metadata has `assigned` for its replica.
	events := func(assigned [16]byte, real view.ReplicaDir, each func(*view.ReplicaDirs)) func(w *world) {
		return func(w *world) {
			w.commit(func(o int64) engine.Fact {
				return view.BrokerRegistered{Offset: o, ID: 1, Epoch: w.broker2(1), Incarnation: w.nodes[w.node(1)].incarnID, Dirs: [][16]byte{a, b}}
			})
			w.commit(func(o int64) engine.Fact {
				w.pe++
				return view.PartitionRegistered{TP: tp, Offset: o, Leader: 1, PartitionEpoch: w.pe, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}, Dirs: [][16]byte{assigned, {}, {}}}
			})
			if real.TP = tp; real.Offline {
				w.fact(1, view.VolumeOffline{})
			}
			f := view.ReplicaDirs{Replicas: []view.ReplicaDir{real}}
			for range 6 {
				w.at = w.at.Add(500 * clock.Millisecond)
				each(&f)
				w.fact(1, f)
			}
		}
	}
	idle := func(*view.ReplicaDirs) {}
	run(t, []testCase{
		{name: "the right directory", events: events(a, view.ReplicaDir{Dir: a}, idle)},
		{name: "the target of a move", events: events(b, view.ReplicaDir{Dir: a, Next: b}, idle)},
		{name: "an offline replica is reported as lost", events: events(lost, view.ReplicaDir{Dir: a, Offline: true}, idle)},
		{name: "a request has no response yet", events: events(b, view.ReplicaDir{Dir: a}, func(f *view.ReplicaDirs) { f.Waiting = true })},
		{name: "requests fail", events: events(b, view.ReplicaDir{Dir: a}, func(f *view.ReplicaDirs) { f.Requests++ })},
		{name: "V12 another directory", want: []string{"V12"}, events: events(b, view.ReplicaDir{Dir: a}, idle)},
		{name: "V12 no directory", want: []string{"V12"}, events: events([16]byte{}, view.ReplicaDir{Dir: a}, idle)},
		{name: "V12 a healthy replica counts as lost", want: []string{"V12"}, events: events(lost, view.ReplicaDir{Dir: a}, idle)},
		{name: "V12 the source of a move has failed", want: []string{"V12"}, events: events(b, view.ReplicaDir{Dir: a, Next: b, Offline: true}, idle)},
	})
}
