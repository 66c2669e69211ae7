package responses_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
)

func TestARequestIsAnsweredByItsDeadline(t *testing.T) {
	for _, c := range []struct {
		key           kmsg.Key
		limit, waited int64
		fault         checks.FaultKind
		late          bool
	}{
		{kmsg.Fetch, 500, 1500, 0, false},
		{kmsg.Fetch, 500, 1501, 0, true},
		{kmsg.Fetch, 500, 9000, checks.Cut, true},
		{kmsg.Fetch, 500, 9000, checks.Slow, false},
		{kmsg.Fetch, 500, 9000, checks.Resume, false},
		{kmsg.OffsetCommit, -1, 6000, 0, false},
		{kmsg.OffsetCommit, -1, 6001, 0, true},
		{kmsg.JoinGroup, -1, 10000, 0, false},
		{kmsg.JoinGroup, -1, 10001, 0, true},
		{kmsg.CreateTopics, -1, 15000, 0, false},
	} {
		b := newBench(true)
		b.join()
		b.wait()
		b.OnFault(&checks.FaultEvent{At: b.now, Kind: c.fault, Node: 1})
		b.OnFact(b.now, 1, view.RequestWaited{Key: int16(c.key), Group: "g", LimitMs: c.limit, WaitedMs: c.waited})
		if b.Findings().Failed() != c.late {
			t.Errorf("%+v: %v", c, b.Findings().Violations())
		}
	}
}

func TestAReadMayOutlastASlowDisk(t *testing.T) {
	for after, late := range map[clock.Duration]bool{3 * clock.Second: false, 4 * clock.Second: true} {
		b := newBench(true)
		b.OnFault(&checks.FaultEvent{Kind: checks.Slow, Node: 1})
		b.OnFault(&checks.FaultEvent{At: 1, Kind: checks.Recovered, Node: 1})
		b.OnFact(clock.Instant(after), 1, view.RequestWaited{Key: int16(kmsg.Fetch), LimitMs: 500, WaitedMs: 3000, ReadsDisk: true})
		if b.Findings().Failed() != late {
			t.Errorf("%v after the fault: %v", after, b.Findings().Violations())
		}
	}
}
