package reports

import (
	"strings"
	"testing"

	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/cluster/scenario"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

// texts joins the headline and the steps of a story.
func texts(s explain.Story) string {
	all := []string{s.Headline}
	for _, x := range s.Steps {
		all = append(all, x.Text)
	}
	return strings.Join(all, "\n")
}

func mustTell(t *testing.T, s explain.Story, words ...string) {
	t.Helper()
	for _, w := range words {
		if !strings.Contains(texts(s), w) {
			t.Errorf("the story does not contain %q:\n%s", w, texts(s))
		}
	}
	if n := strings.Count(s.Text(), "\n"); n > 40 {
		t.Errorf("%d lines", n)
	}
}

// A loss that the configuration allows is explained by the story of a lost record, and by the configuration.
func TestAnAllowedLossNamesTheConfiguration(t *testing.T) {
	r := recorded(t, "canary-c3-only-holder-lost")
	s := explain.Verdict(r)
	if s.Tone != explain.Allowed || s.Record == 0 || s.Partition == "" {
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
		mustTell(t, explain.Verdict(recorded(t, plan)), words...)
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
	s, err := explain.Record(r, first.Record)
	if err != nil {
		t.Fatal(err)
	}
	mustTell(t, s, " appended it at offset ", "the record was committed", " received it")
	if _, err := explain.Record(r, history.MakeID(99, 1)); err == nil || !strings.Contains(err.Error(), "1/1 to 1/") {
		t.Errorf("an unknown record: %v", err)
	}
	s, err = explain.Partition(r, "t-0")
	if err != nil {
		t.Fatal(err)
	}
	mustTell(t, s, "t-0 was created with the leader n", "The high watermark reached")
	if _, err := explain.Partition(r, "t-77"); err == nil || !strings.Contains(err.Error(), "t-0") {
		t.Errorf("an unknown partition: %v", err)
	}
	formed, _, _ := r.Facts.Last[view.GroupFormed]()
	s, err = explain.Group(r, formed.Group)
	if err != nil {
		t.Fatal(err)
	}
	mustTell(t, s, formed.Group)
	if _, err := explain.Group(r, "none"); err == nil || !strings.Contains(err.Error(), formed.Group) {
		t.Errorf("an unknown group: %v", err)
	}
}
