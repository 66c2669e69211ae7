package plog

import (
	"testing"

	"trial/engine/kafka/plog/format"
)

// stepUntil delivers events until ok returns true.
func (b *bench) stepUntil(what string, ok func() bool) {
	b.Helper()
	for !ok() {
		if !b.h.step() {
			b.Fatalf("the log is idle before %s", what)
		}
	}
}

// segmentFile returns a file of a segment, or nil.
func (b *bench) segmentFile(base int64, suffix string) *inode {
	return b.h.disk.names["t-0/"+format.SegmentName(base, suffix)]
}

// A finalized segment gets no new producer snapshot when it expires.
func TestATruncationCancelsTheFinalizationOfItsSegment(t *testing.T) {
	b := start(t, Config{SegmentBytes: 600})
	for range 3 {
		b.put(batch(1, 200), 0)
	}
	b.stepUntil("it finalizes a segment", func() bool { return b.l.finalizing.busy })
	b.l.TruncateTo(1, b.must)
	b.h.settle()
	if b.l.active().finalized {
		t.Error("the truncated segment counts as finalized")
	}
}
