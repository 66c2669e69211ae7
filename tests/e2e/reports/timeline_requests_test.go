package reports

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/report/explain"
	"trial/sim/report/timeline"
)

func TestAnOffsetFetchSaysWhetherThereIsACommittedOffset(t *testing.T) {
	head, _, _ := strings.Cut(lossWithAcks1, "client audit")
	r, _ := timelineOf(t, head+`set group.initial.rebalance.delay.ms=0
set offsets.topic.num.partitions=1
do 1s consumer a group.id=g topics=t
do 2.5s close a
do 3s consumer b group.id=g topics=t
faults
`)
	act := explain.Step{At: clock.Instant(4 * clock.Second), Wrong: true}
	d := timeline.OfTest(r, timeline.Extra{Story: explain.Story{Tone: explain.Broken, Headline: "wrong", Group: "g", Steps: []explain.Step{{}, act}}})
	got := xslices.Filter(d.Requests, func(q timeline.Request) bool { return q.API == "OffsetFetch" && q.Text == "t-0" })
	if len(got) != 2 || got[0].Result != "no committed offset" || !strings.HasPrefix(got[1].Result, "committed offset ") {
		t.Errorf("%+v", d.Requests)
	}
}
