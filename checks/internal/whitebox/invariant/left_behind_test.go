package invariant

import (
	"testing"

	"trial/checks"
	"trial/engine/kafka/view"
)

func TestOnlyALogThatWasLeftOnAnOfflineVolumeMayReturn(t *testing.T) {
	for _, offline := range [][]int32{nil, {0}} {
		w := newWorld(checks.Config{})
		n, p := w.node(1), w.part()
		r := p.rep(n)
		r.seen, r.volume, w.nodes[n].offline = true, 1, offline
		w.noteLeftBehind(n, p, &view.LogOpened{Volume: 1})
		r.volume, w.nodes[n].offline = 2, nil
		w.noteLeftBehind(n, p, &view.LogOpened{Volume: 0, End: 5})
		if compared := r.seen; compared != (offline == nil) {
			t.Errorf("with the offline volumes %v, W18 compares the old log with the new one: %v", offline, compared)
		}
	}
}
