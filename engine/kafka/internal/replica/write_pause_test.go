package replica

import (
	"testing"

	"trial/clock"
	"trial/engine/kafka/plog"
)

// A replica whose start offset was lost in a crash continues with a copy that has the true one.
// The high watermark of the replica rises to it.
func TestACopyThatStartsAboveTheHighWatermark(t *testing.T) {
	c := soloLeader(t)
	n := c.node(1)
	for range 5 {
		n.produce(c.batch("a", 1), 1)
	}
	c.w.Run(clock.Second)
	log := plog.New(n.h, 0, "t-0.copy", plog.Config{SegmentBytes: 2000})
	log.Open(plog.Known{}, func(err error) {
		if err != nil {
			t.Error(err)
		}
		log.TruncateFully(5, func(err error) {
			if err != nil {
				t.Error(err)
			}
			n.p.PauseWrites(func() { n.p.ResumeWrites(log) })
		})
	})
	if n.p.HW() != 0 {
		t.Fatalf("high watermark %d without followers", n.p.HW())
	}
	c.w.Run(clock.Second)
	if n.p.Log() != log || n.p.HW() != 5 {
		t.Errorf("high watermark %d, want the start of the copy", n.p.HW())
	}
}
