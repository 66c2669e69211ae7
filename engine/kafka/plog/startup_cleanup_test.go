package plog

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// A power failure may keep the .swap index of a compaction, but not its segment.
func TestTheIndexOfAnUndoneCompactionIsNotUsed(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300, Gaps: true}
	b := start(t, cfg).filled(100)
	foreign := format.AppendOffsets(nil, 0, []format.OffsetEntry{{Last: 20, Pos: 77}})
	b.h.disk.names["t-0/"+format.SegmentName(0, format.Index+format.Swap)] = &inode{data: foreign}
	b = b.stopped(Known{Recovery: b.l.RecoveryPoint()}, cfg)
	if index := b.segmentFile(0, format.Index); index != nil && bytes.Equal(index.data, foreign) {
		t.Error("the old segment has the index of the compacted one")
	}
	b.everything(0)
}

// A power failure could turn a .swap file into a .cleaned file again, which the next start removes.
func TestASwapFileIsDurableBeforeTheOldSegmentsAreRemoved(t *testing.T) {
	compacted := logBytes(6, 1, 0)
	cleaned, swap := seg(0)+format.Cleaned, seg(0)+format.Swap
	files := []engine.DirEntry{{Name: swap, Size: int64(len(compacted))}, {Name: seg(0)}, {Name: seg(4)}}
	for name, run := range map[string]func(*Log, func(error)){
		"the whole start": func(l *Log, done func(error)) { l.Open(Known{Recovery: 8}, done) },
		// Earlier steps of a start sync the directory for reasons of their own.
		"only the swap": func(l *Log, done func(error)) { l.finishSwaps(files, files[:1], done) },
	} {
		d := image(map[string][]byte{seg(0): logBytes(0, 2, 0), seg(4): logBytes(4, 2, 0), cleaned: compacted})
		h := newHost(d, 1)
		h.take(&engine.DiskOp{Kind: engine.OpRename, Path: "t-0/" + cleaned, NewPath: "t-0/" + swap})
		h.fault = func(op *engine.DiskOp) bool {
			removesSegment := op.Kind == engine.OpRemove && strings.HasSuffix(op.Path, format.Log)
			if removesSegment && d.durable["t-0/"+swap] == nil {
				t.Errorf("%s: %s is removed before the name of its replacement is durable", name, op.Path)
			}
			return false
		}
		result := errors.New("it does not end")
		run(New(h, 0, "t-0", Config{Gaps: true}), func(err error) { result = err })
		h.settle()
		if result != nil || d.names["t-0/"+seg(4)] != nil {
			t.Errorf("%s: the old segments were not replaced: %v", name, result)
		}
	}
}
