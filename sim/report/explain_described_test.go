package report_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks"
	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

func atSecond(n int) clock.Instant { return clock.Instant(n) * clock.Instant(clock.Second) }

// ofDescribed explains a violation as one of a described engine.
func ofDescribed(r *recording.Recording, v checks.Violation) explain.Story {
	r.Result.Plan.Engine = &plan.Engine{Described: true}
	return explain.Violation(r, v)
}

func TestTheDecidingRequestOfADuplicateWasAnsweredWrongly(t *testing.T) {
	for name, c := range map[string]struct {
		all  []recording.Request
		want int // its position, or -1
	}{
		"a refused retry":               {[]recording.Request{{Code: 7}, {Code: kerr.OutOfOrderSequenceNumber.Code}, {Epoch: 1, Offset: 9}}, 1},
		"a stored retry":                {[]recording.Request{{Code: 7}, {Offset: 9}}, 1},
		"a new epoch without a refusal": {[]recording.Request{{Code: 7}, {Epoch: 1, Offset: 9}}, -1},
		"a recognized retry":            {[]recording.Request{{Code: 7}, {Code: 7}, {Offset: 3}}, -1},
	} {
		for i := range c.all {
			q := &c.all[i]
			q.API, q.Records, q.At, q.Answered = "Produce", []history.RecordID{1}, atSecond(i+1), atSecond(i+1)
		}
		r := &recording.Recording{History: []history.Event{{Kind: history.Dumped, Record: 1, Offset: 3}}}
		e := explain.FindEvidence(r, checks.Violation{Rule: "L2", Record: 1}, c.all)
		if e.Wrong != (c.want >= 0) || e.Wrong && e.Central != &c.all[c.want] {
			t.Errorf("%s: %+v is wrong: %v", name, e.Central, e.Wrong)
		}
	}
}

func TestABriefStoryHasWhatMayMatter(t *testing.T) {
	r := &recording.Recording{
		Plan:    plan.Plan{Brokers: 1, Clients: []plan.Client{{Name: "c1", Config: workload.Config{Role: workload.Consumer}}}},
		Changes: []checks.FaultEvent{{At: atSecond(6), Kind: checks.Kill, Node: 1}},
	}
	for _, text := range []string{"2s fulldisk n1 for 2s", "3s pause c1 for 1s"} {
		f, err := faults.ParseFault(text)
		if err != nil {
			t.Fatal(err)
		}
		r.Faults = append(r.Faults, run.Struck{At: f.At, Fault: f, Nodes: []string{f.Left[0].Node}})
	}
	for i, text := range []string{`WARN no zone for "worker" c1`, "ERROR no space", `WARN no zone for "lister" c2`, "WARN idle"} {
		r.Log = append(r.Log, recording.Line{At: atSecond(i + 1), Node: 1, Text: text})
	}
	known := explain.Routine{}
	known.Add(&recording.Recording{Plan: r.Plan, Log: r.Log[3:]}, clock.Never)
	whole := ofDescribed(r, checks.Violation{Rule: "L3", At: atSecond(9)})
	brief, shrunk := whole.Brief(false, known), whole.Brief(true, known)
	for part, want := range map[string]bool{"n1 was killed, as a part of fulldisk": true, "no space": true, "pause": false, "zone": false, "idle": false} {
		if strings.Contains(brief.Text(), part) != want || !strings.Contains(whole.Text(), part) {
			t.Errorf("%q, in:\n%s%s", part, brief.Text(), whole.Text())
		}
	}
	if !strings.Contains(shrunk.Text(), "pause") {
		t.Errorf("a needed fault is missing:\n%s", shrunk.Text())
	}
}
