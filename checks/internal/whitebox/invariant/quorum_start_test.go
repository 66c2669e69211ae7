package invariant

import (
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

func TestSnapshotsOfTheMetadataLog(t *testing.T) {
	lagging := func(tell func(w *world)) func(w *world) {
		return func(w *world) { // node 3 has nothing of the metadata log yet
			r := w.Checker.meta.rep(w.node(3))
			w.Checker.meta.truncateLog(r, 0)
			r.synced = 0
			tell(w)
		}
	}
	run(t, []testCase{
		{name: "allowed: a snapshot replaces committed records", events: func(w *world) {
			w.fact(1, view.QuorumCleaned{Start: w.meta - 1})
			lagging(func(w *world) { w.fact(3, view.QuorumRestored{End: w.meta - 1, Epoch: 1}) })(w)
			b := view.Batch{Base: w.meta - 1, Last: w.meta - 1, LeaderEpoch: 1, CRC: uint32(w.meta - 1)}
			w.fact(3, view.QuorumAppended{Batch: b})
			w.fact(3, view.QuorumSynced{End: w.meta})
			w.fact(3, view.QuorumHW{Epoch: 1, From: w.meta - 1, To: w.meta})
			w.killAndStart(3)
			w.fact(3, view.QuorumOpened{Start: w.meta - 1, End: w.meta, Epoch: 1, Vote: -1, Batches: []view.Batch{b}})
		}},
		{name: "allowed: a log without records after a snapshot is on an emptied disk", events: lagging(func(w *world) {
			w.fact(3, view.QuorumRestored{End: w.meta, Epoch: 1})
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Wipe, Node: 3, Lost: []checks.FileLoss{
				{Path: bytes.MetadataDir + "/quorum-state", Gone: true, Before: []byte("{}")},
			}})
			w.OnRestart(w.at, 3)
			w.inc[3]++
			w.fact(3, view.QuorumOpened{Epoch: 1, Vote: -1})
		})},
		{name: "W13 uncommitted records are deleted after a snapshot", want: []string{"W13"}, events: func(w *world) {
			w.fact(1, view.QuorumCleaned{Start: w.meta + 1})
		}},
		{name: "W14 a snapshot with uncommitted records", want: []string{"W14"}, events: lagging(func(w *world) {
			w.fact(3, view.QuorumRestored{End: w.meta + 1, Epoch: 1})
		})},
		{name: "W14 a snapshot of a different log", want: []string{"W14"}, events: lagging(func(w *world) {
			w.fact(3, view.QuorumRestored{End: w.meta, Epoch: 7})
		})},
		{name: "W14 a snapshot removes committed records", want: []string{"W14"}, events: func(w *world) {
			w.fact(3, view.QuorumRestored{End: w.meta - 2, Epoch: 1})
		}},
		{name: "W18 the start of the log is missing after a restart, but was not deleted", want: []string{"W18"}, events: func(w *world) {
			w.killAndStart(3)
			w.fact(3, view.QuorumOpened{Start: w.meta, End: w.meta, Epoch: 1, Vote: -1})
		}},
	})
}
