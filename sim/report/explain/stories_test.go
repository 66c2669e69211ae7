package explain

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/report/recording"
)

// texts joins the headline and the steps of a story.
func texts(s Story) string {
	all := []string{s.Headline}
	for _, x := range s.Steps {
		all = append(all, x.Text)
	}
	return strings.Join(all, "\n")
}

func mustTell(t *testing.T, s Story, words ...string) {
	t.Helper()
	for _, w := range words {
		if !strings.Contains(texts(s), w) {
			t.Errorf("the story does not contain %q:\n%s", w, texts(s))
		}
	}
	if n := strings.Count(s.Text(), "\n"); n > 2*mostLines {
		t.Errorf("%d lines", n)
	}
}

// A loss that the configuration allows is explained by the story of a lost record, and by the configuration.
func TestAnAllowedLossNamesTheConfiguration(t *testing.T) {
	r := recorded(t, "canary-c3-only-holder-lost")
	s := Verdict(r)
	if s.Tone != Allowed || s.Record == 0 || s.Partition == "" {
		t.Errorf("%+v", s)
	}
	mustTell(t, s, "A replication factor of 1 allows that", "lost power", "appended it at offset")
}

// The reason of a loss comes from the replicas that had the record, not from acks alone.
func TestTheReasonOfALossIsWhatRemovedTheCopies(t *testing.T) {
	for plan, words := range map[string][]string{
		"canary-d-unclean-election":  {"unclean.leader.election.enable=true allows that", "became the leader without the record, although"},
		"canary-e-every-holder-lost": {"before they are flushed to disk", "lost power before the flush"},
		"canary-b-acks-1":            {"acks=1 allows that"},
	} {
		mustTell(t, Verdict(recorded(t, plan)), words...)
	}
}

// The story of a record says where it was written and who received it. That of an unknown record says which
// records there are.
func TestStoriesOfRecordsPartitionsAndGroups(t *testing.T) {
	p, err := scenario.Draw(4, scenario.Options{Scenario: "groups", For: 3 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	r := recording.Run(p)
	var first *history.Event
	for i := range r.History {
		if e := &r.History[i]; e.Kind == history.Delivered && first == nil {
			first = e
		}
	}
	s, err := Record(r, first.Record)
	if err != nil {
		t.Fatal(err)
	}
	mustTell(t, s, " appended it at offset ", "the record was committed", " received it")
	if _, err := Record(r, history.MakeID(99, 1)); err == nil || !strings.Contains(err.Error(), "1/1 to 1/") {
		t.Errorf("an unknown record: %v", err)
	}
	s, err = Partition(r, "t-0")
	if err != nil {
		t.Fatal(err)
	}
	mustTell(t, s, "t-0 was created with the leader n", "The high watermark reached")
	if _, err := Partition(r, "t-77"); err == nil || !strings.Contains(err.Error(), "t-0") {
		t.Errorf("an unknown partition: %v", err)
	}
	s, err = Group(r, groups(r)[0])
	if err != nil {
		t.Fatal(err)
	}
	mustTell(t, s, groups(r)[0])
	if _, err := Group(r, "none"); err == nil || !strings.Contains(err.Error(), groups(r)[0]) {
		t.Errorf("an unknown group: %v", err)
	}
}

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
	s, err := Partition(r, "t-0")
	if err != nil {
		t.Fatal(err)
	}
	mustTell(t, s, "t-0 was deleted with its topic", "t-0 was created again, with the leader n2 and the ISR n2 and n3", "t-0 had no leader any more")
	if strings.Count(texts(s), "no leader any more") != 1 || strings.Contains(texts(s), "became the leader") {
		t.Error(texts(s))
	}
	v := newTeller(r, checks.Violation{At: clock.Instant(2 * clock.Second), Offset: -1, Partition: "t-0"})
	v.partitionSteps()
	mustTell(t, Story{Steps: v.found}, "t-0 was deleted with its topic", "t-0 was created again")
}

func TestParseRecord(t *testing.T) {
	for text, want := range map[string]history.RecordID{"1/33": history.MakeID(1, 33), "record 2/5": history.MakeID(2, 5)} {
		if got, err := ParseRecord(text); err != nil || got != want {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "1", "1/x", "-1/2", "1/2/3"} {
		if got, err := ParseRecord(text); err == nil {
			t.Errorf("%q is record %v", text, got)
		}
	}
}
