package report_test

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

// A deleted topic is no outage, and its leader in a new topic with the same name was not elected.
func TestADeletedTopicIsNoOutage(t *testing.T) {
	r := &recording.Recording{Plan: plan.Plan{Brokers: 3}}
	for i, f := range []view.PartitionRegistered{
		{TP: view.TP{ID: view.TopicID{1}}, Leader: 1, ISR: []int32{1, 2}},
		{TP: view.TP{ID: view.TopicID{1}}, Leader: -1, Removed: true},
		{TP: view.TP{ID: view.TopicID{2}}, Leader: 2, ISR: []int32{2, 3}},
		{TP: view.TP{ID: view.TopicID{2}}, Leader: -1},
	} {
		f.Topic, f.Offset = "t", int64(i)
		r.Facts = append(r.Facts, recording.Fact{At: clock.Instant(i) * clock.Instant(clock.Second), Node: 1, Fact: f, New: true})
	}
	s, err := explain.Partition(r, "t-0")
	if err != nil {
		t.Fatal(err)
	}
	mustExplain(t, s, "t-0 was deleted with its topic", "t-0 was created again, with the leader n2 and the ISR n2 and n3", "t-0 had no leader any more")
	text := strings.Join(strings.Fields(s.Text()), " ")
	if strings.Count(text, "no leader any more") != 1 || strings.Contains(text, "became the leader") {
		t.Error(text)
	}
	s = explain.Violation(r, checks.Violation{Rule: "V5", Seq: -1, At: atSecond(2), Offset: -1, Partition: "t-0"})
	mustExplain(t, s, "t-0 was deleted with its topic", "t-0 was created again")
}

func TestParseRecord(t *testing.T) {
	for text, want := range map[string]history.RecordID{"1/33": history.MakeID(1, 33), "record 2/5": history.MakeID(2, 5)} {
		if got, err := explain.ParseRecord(text); err != nil || got != want {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "1", "1/x", "-1/2", "1/2/3"} {
		if got, err := explain.ParseRecord(text); err == nil {
			t.Errorf("%q is record %v", text, got)
		}
	}
}
