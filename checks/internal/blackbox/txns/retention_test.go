package txns_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/txns"
	"trial/checks/internal/histest"
	"trial/clock"
)

func TestRetentionExcusesOnlyAnOldHiddenRecord(t *testing.T) {
	for retention, fails := range map[clock.Duration]bool{clock.Second: false, 168 * clock.Hour: true} {
		h := histest.New()
		two(h, true, history.OK)
		h.Later(2 * clock.Second)
		dumps(h, false, true)
		in := allowing()
		in.Default.Retention = checks.Retention{ByTime: true, Time: retention}
		for _, in.Described = range []bool{false, true} {
			f, _ := txns.Check(&h.History, in)
			if list := f.Violations(); f.Failed() != fails || fails && (list[0].Kind() != "committed-hidden" || in.Described && list[0].Partition != "t-0") {
				t.Errorf("with a retention of %v: %v", retention, list)
			}
		}
	}
}

func TestATruncationMovesForwardOnlyFromADeletedTopic(t *testing.T) {
	for _, recreated := range []bool{false, true} {
		h, in := histest.New(), allowing()
		if recreated {
			in.Topics[h.Topic] = checks.KnownTopic{Topic: in.Default, Removed: true}
			h.Partition = 1
			h.Position(2, 0, history.WhyStart)
			h.Topic, h.Partition = history.TopicID{22}, 0
		}
		two(h, true, history.OK)
		h.Position(1, 0, history.WhyStart)
		h.Position(1, 1, history.WhyTruncation)
		h.Events[len(h.Events)-1].Committed = true
		dumps(h, true, true)
		f, _ := txns.Check(&h.History, in)
		if list := f.Violations(); f.Failed() == recreated || !recreated && list[0].Kind() != "skipped" {
			t.Errorf("recreated=%v: %v", recreated, list)
		}
	}
}
