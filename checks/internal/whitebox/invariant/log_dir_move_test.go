package invariant

import (
	"testing"

	"trial/checks"
	"trial/checks/internal/bytestest"
	"trial/engine/kafka/view"
)

// shelf is a disk with one log, on one of its volumes.
type shelf struct{ volume int32 }

func (s *shelf) Files(int32) []checks.FileRef {
	return []checks.FileRef{{Volume: s.volume, Path: "t-0/00000000000000000000.log"}}
}

func (s *shelf) FilesIn(node int32, dir string) []checks.FileRef {
	return checks.In(s.Files(node), dir)
}

func (s *shelf) Read(int32, checks.FileRef) []byte { return nil }

// A process may end after the last step of a move, before it has reported the move.
func TestAVolumeChangeWithoutAFact(t *testing.T) {
	for volume, want := range []bool{false, true} {
		w := newWorld(checks.Config{})
		s := &shelf{}
		w.ReadFrom(s)
		w.fact(2, view.LogSynced{TP: tp, End: 2})
		opened := view.LogOpened{TP: tp, Start: 2, End: 2}
		w.fact(2, opened)
		s.volume, opened.Volume = int32(volume), int32(volume)
		w.killAndStart(2)
		w.fact(2, opened)
		if got := w.part().rep(w.node(2)).partial; got != want {
			t.Errorf("on volume %d it is a copy: %v, want %v", volume, got, want)
		}
	}
}

// A power failure may undo the last step of a move, which gives the copy its final name. The replica still uses
// the original.
func TestLossesOfACopyOnAnotherVolume(t *testing.T) {
	first := bytestest.Batch(0, 0, []byte("a"))
	for volume, want := range []int64{0, 1} {
		w := newWorld(checks.Config{})
		w.ReadFrom(&shelf{})
		w.fact(2, view.LogOpened{TP: tp})
		w.append(0, 1, 2)
		w.OnPower(w.at, 2, []checks.FileLoss{{Volume: int32(volume), Path: "t-0/00000000000000000000.log", Before: first, Gone: true}})
		if got := w.part().rep(w.node(2)).end; got != want {
			t.Errorf("after a loss on volume %d the log ends at %d, want %d", volume, got, want)
		}
	}
}

func TestACopyAgreesWithItsOriginal(t *testing.T) {
	run(t, []testCase{
		{name: "a copy on another volume continues", events: func(w *world) {
			w.append(0, 1)
			w.fact(1, view.CopyContinues{TP: tp, End: 1})
		}},
		{name: "W1 a copy continues after a record of another leader epoch", want: []string{"W1"}, events: func(w *world) {
			w.append(0, 1)
			w.fact(1, view.CopyContinues{TP: tp, End: 1, LastEpoch: 1})
		}},
		{name: "W1 a copy continues beyond its original", want: []string{"W1"}, events: func(w *world) {
			w.append(0, 1)
			w.fact(1, view.CopyContinues{TP: tp, End: 2})
		}},
		{name: "an unregistered leader wrote that record", events: func(w *world) {
			w.append(0, 1)
			w.part().rep(w.node(1)).extendFork(0, 1)
			w.fact(1, view.CopyContinues{TP: tp, End: 1, LastEpoch: 1})
		}},
	})
}
