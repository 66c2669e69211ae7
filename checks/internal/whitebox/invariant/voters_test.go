package invariant

import (
	"slices"
	"testing"

	"trial/engine/kafka/view"
)

// put appends a metadata record on some nodes, durably, and has n1 commit it.
func (w *world) put(on []int32, voters ...view.Voter) {
	b := view.Batch{Base: w.meta, Last: w.meta, LeaderEpoch: 1, CRC: uint32(w.meta)}
	w.meta++
	for _, n := range on {
		w.fact(n, view.QuorumAppended{Batch: b, AsLeader: n == 1, Voters: voters})
		w.fact(n, view.QuorumSynced{End: w.meta})
	}
	w.fact(1, view.QuorumHW{Epoch: 1, From: w.meta - 1, To: w.meta, Leader: true})
}

func voters(ids ...int32) (list []view.Voter) {
	for _, id := range ids {
		list = append(list, view.Voter{ID: id})
	}
	return list
}

// reborn restarts a node whose log directory has this id.
func (w *world) reborn(n int32, dir byte) {
	w.OnKill(w.at, n)
	w.OnRestart(w.at, n)
	w.inc[n]++
	w.fact(n, view.QuorumOpened{Dir: [16]byte{dir}, Epoch: 1, Vote: -1, End: w.meta, Batches: slices.Clone(w.Checker.meta.rep(w.node(n)).log)})
}

func TestTheMajorityDependsOnTheLatestVoterSet(t *testing.T) {
	run(t, []testCase{
		{name: "W14 a new voter counts from its record on", want: []string{"W14"}, events: func(w *world) {
			w.put([]int32{1, 2}, voters(1, 2, 3, 4)...)
		}},
		{name: "W14 allowed: three of four", events: func(w *world) {
			w.put([]int32{1, 2, 3}, voters(1, 2, 3, 4)...)
			w.put([]int32{1, 2, 3})
		}},
		{name: "W14 allowed: both remaining voters", events: func(w *world) {
			w.put([]int32{1, 2}, voters(1, 2)...)
			w.put([]int32{1, 2})
		}},
		{name: "W14 allowed: after a restart its log contains it as the only voter", events: func(w *world) {
			b := view.Batch{Base: w.meta, Last: w.meta, LeaderEpoch: 1, CRC: 9, Control: true}
			w.meta++
			w.OnKill(w.at, 1) // before the append is reported
			w.OnRestart(w.at, 1)
			w.inc[1]++
			w.fact(1, view.QuorumOpened{Epoch: 1, Vote: 1, End: w.meta, Batches: append(slices.Clone(w.Checker.meta.rep(w.node(1)).log), b), Voters: voters(1), VotersAt: b.Base})
			w.fact(1, view.QuorumSynced{End: w.meta})
			w.fact(1, view.QuorumHW{Epoch: 1, From: w.meta - 1, To: w.meta, Leader: true})
		}},
		{name: "W14 only a removed voter has the record", want: []string{"W14"}, events: func(w *world) {
			w.put([]int32{1, 2}, voters(1, 2)...)
			w.put([]int32{1, 3})
		}},
		{name: "W14 allowed: the leader itself was removed", events: func(w *world) {
			w.put([]int32{1, 2, 3}, voters(2, 3)...)
		}},
		{name: "W14 a voter with a replaced disk has the record", want: []string{"W14"}, events: func(w *world) {
			w.reborn(2, 2)
			w.put([]int32{1, 2, 3}, view.Voter{ID: 1}, view.Voter{ID: 2, Dir: [16]byte{2}}, view.Voter{ID: 3})
			w.reborn(2, 7)
			w.put([]int32{1, 2})
		}},
	})
}

func TestVotersChangeOneAtATime(t *testing.T) {
	all := []int32{1, 2, 3}
	uncommitted := func(w *world, set []view.Voter) {
		w.fact(1, view.QuorumAppended{Batch: view.Batch{Base: w.meta, Last: w.meta, LeaderEpoch: 1}, AsLeader: true, Voters: set})
		w.meta++
	}
	run(t, []testCase{
		{name: "one change after the other", events: func(w *world) { w.put(all, voters(1, 2, 3)...); w.put(all, voters(1, 2)...); uncommitted(w, voters(1)) }},
		{name: "W14 the change before is not committed", want: []string{"W14"}, events: func(w *world) {
			w.put(all, voters(1, 2, 3)...)
			uncommitted(w, voters(1, 2))
			uncommitted(w, voters(1))
		}},
		{name: "a voter is updated meanwhile", events: func(w *world) {
			w.put(all, voters(1, 2, 3)...)
			uncommitted(w, voters(1, 2))
			uncommitted(w, voters(1, 2))
		}},
		{name: "W14 two voters at once", want: []string{"W14"}, events: func(w *world) { w.put(all, voters(1, 2, 3)...); uncommitted(w, voters(1, 2, 4)) }},
	})
}
