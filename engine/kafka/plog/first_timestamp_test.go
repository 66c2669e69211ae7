package plog

import "testing"

// A fetch may load the first batch of a segment while the cleaner's read of that batch is slow.
func TestTheFirstTimestampIsUnknownDuringItsRead(t *testing.T) {
	cfg := Config{SegmentBytes: 2000, IndexIntervalBytes: 300}
	b := start(t, cfg).filled(50).stopped(Known{Clean: true}, cfg)
	s := b.l.segs[0]
	b.l.Measure(0, b.must)
	b.stepUntil("it knows the first timestamp", func() bool { return s.firstKnown })
	if s.firstTs < 0 {
		t.Errorf("the known timestamp is %d", s.firstTs)
	}
}
