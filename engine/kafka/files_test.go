package kafka

import (
	"slices"
	"testing"

	"trial/engine"
)

// recordingHost is a host whose disk records the kinds of operations and does nothing
// else.
type recordingHost struct {
	engine.Host
	kinds []engine.DiskOpKind
}

func (h *recordingHost) Disk(op *engine.DiskOp) {
	h.kinds = append(h.kinds, op.Kind)
	op.N = len(op.Data)
	op.Done(op)
}

// A small file gets its final name only after its content is synced, and then
// the directory is synced.
func TestSmallFilesAreSyncedBeforeTheyAreRenamed(t *testing.T) {
	want := []engine.DiskOpKind{engine.OpRemove, engine.OpCreate, engine.OpAppend, engine.OpSyncFile, engine.OpClose, engine.OpRename, engine.OpSyncDir}
	h, ended := &recordingHost{}, false
	files{h}.replace(0, "dir/name", []byte("what it says"), func(err error) { ended = err == nil })
	if !ended || !slices.Equal(h.kinds, want) {
		t.Errorf("operations %v, want %v", h.kinds, want)
	}
}
