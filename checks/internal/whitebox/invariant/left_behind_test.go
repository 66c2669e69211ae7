package invariant

import (
	"encoding/base64"
	"testing"

	"trial/checks"
	"trial/checks/internal/bytestest"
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

func TestABrokerMayAbandonOnlyALogThatItCannotKnow(t *testing.T) {
	online, failed := [16]byte{1}, [16]byte{2}
	for name, c := range map[string]struct {
		registered [16]byte
		offline    []int32
		excused    bool
	}{
		"no directory in the metadata":   {offline: []int32{1}, excused: true},
		"the directory of the new log":   {online, []int32{1}, true},
		"the failed directory":           {failed, []int32{1}, false},
		"the old log is on a sound disk": {online, nil, false},
	} {
		w := newWorld(checks.Config{})
		w.ReadFrom(bytestest.Disk{1: {"meta.properties": []byte("directory.id=" + base64.RawURLEncoding.EncodeToString(online[:]))}})
		n, p := w.node(1), w.part()
		p.reg.replicas, p.reg.dirs = []int32{1}, [][16]byte{c.registered}
		r := p.rep(n)
		r.volume, r.end, w.nodes[n].offline = 2, 5, c.offline
		if w.noteAbandonedLog(n, p, 0); r.wiped != c.excused {
			t.Errorf("%s: the loss is excused: %v", name, r.wiped)
		}
	}
}
