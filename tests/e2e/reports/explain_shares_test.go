package reports

import (
	"regexp"
	"testing"

	"trial/checks/history"
	"trial/clock"
	"trial/sim/cluster/scenario"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

func TestStoriesOfAShareGroup(t *testing.T) {
	t.Parallel()
	p, err := scenario.Draw(1, scenario.Options{Scenario: "share", For: 6 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	p.Faults = nil
	r := recording.Run(p)
	s, err := explain.Group(r, "s1")
	if want := `(?s)share group s1 had \d+ members and got \d+ records.*c\d+ got its first partitions`; err != nil || !regexp.MustCompile(want).MatchString(s.Text()) {
		t.Errorf("the story of the group (%v):\n%s", err, s.Text())
	}
	var last history.RecordID // the group may have begun after the first records
	for i := range r.History {
		if e := &r.History[i]; e.Kind == history.SendInvoked {
			last = e.Record
		}
	}
	s, err = explain.Record(r, last)
	if want := `(?s)c\d+ acquired offsets? .* for s1 \(delivery 1.*c\d+ sent accept .* confirmed it`; err != nil || !regexp.MustCompile(want).MatchString(texts(s)) {
		t.Errorf("the story of a record (%v):\n%s", err, s.Text())
	}
}
