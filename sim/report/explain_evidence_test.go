package report_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

func TestEvidenceShowsTheRequestsThatMatter(t *testing.T) {
	type requests = []recording.Request
	const silent = -100 // as a code: no response
	ms := func(n int) clock.Instant { return clock.Instant(clock.Ms(int64(n))) }
	exit, standstill := checks.Violation{Rule: "EXIT"}, checks.Violation{Rule: "V5", Seq: -1}
	for _, c := range []struct {
		name   string
		all    requests // one in each millisecond
		events []history.Event
		v      checks.Violation
		want   string // their positions, with ! for the central one
		remark string
	}{
		{name: "an exit with two requests", v: exit, want: "1 2",
			all: requests{{API: "Fetch", Code: silent}, {API: "JoinGroup", Code: silent}, {API: "Produce", Code: silent}}},
		{name: "an exit with one request", v: exit, want: "2!",
			all: requests{{API: "Fetch", Code: silent}, {API: "Produce"}, {API: "JoinGroup", Code: silent}}},
		{name: "an error that passes", v: standstill, want: "0!",
			all: requests{{API: "JoinGroup", Code: 15}, {API: "Fetch"}, {API: "Fetch"}, {API: "Fetch", Code: 70}}},
		{name: "a topic that is lost", v: standstill, want: "3!", remark: "2 times",
			all: requests{{API: "Metadata", Topic: "t", Code: 3}, {API: "Metadata", Partition: "t-0"}, {API: "Metadata", Topic: "t", Code: 3}, {API: "Metadata", Topic: "t", Code: 3}}},
		{name: "two owners", v: standstill, want: "0 1!",
			all:    requests{{API: "SyncGroup"}, {API: "SyncGroup", From: 1}, {API: "Fetch", Code: 70}},
			events: []history.Event{{Kind: history.Assigned, Group: 1, Client: 101, At: ms(5)}, {Kind: history.Assigned, Group: 1, Client: 102, At: ms(6)}}},
		{name: "a commit of another group", want: "1!", v: checks.Violation{Rule: "G6", Seq: 2, Cited: []int64{1}},
			all:    requests{{API: "OffsetCommit"}, {API: "OffsetFetch"}},
			events: []history.Event{{Seq: 1, Kind: history.CommitInvoked, Group: 2, Client: 101, At: ms(1)}, {Seq: 2, Kind: history.GroupOffset, Group: 1, Client: 101, At: ms(5)}}},
		{name: "a truncation", v: checks.Violation{Rule: "L6"}, want: "0! 1",
			all:    requests{{API: "OffsetForLeaderEpoch"}, {API: "ListOffsets"}},
			events: []history.Event{{Kind: history.Positioned, Why: history.WhyTruncation, Client: 101, At: ms(5)}}},
		{name: "the commit of a successor", v: checks.Violation{Rule: "T2", Record: 1}, want: "0 2 3!",
			all: requests{{API: "Produce", Records: []history.RecordID{1}}, {API: "EndTxn", Producer: 7}, {API: "InitProducerID"}, {API: "EndTxn"}, {API: "EndTxn"}}},
		{name: "a producer id that is used again", v: checks.Violation{Rule: "L3"}, want: "0 1 2!", remark: "same producer id",
			all:    requests{{Records: []history.RecordID{1}}, {Records: []history.RecordID{2}}, {Records: []history.RecordID{2}}},
			events: []history.Event{{Kind: history.SendInvoked, Record: 2}}},
	} {
		for i := range c.all {
			q := &c.all[i]
			q.From, q.At, q.Answered = 101+q.From, ms(i+1), ms(i+1)
			if q.Code == silent {
				q.Code, q.Answered = 0, 0
			}
		}
		c.v.At, c.v.Client, c.v.Group = ms(10), 101, "g1"
		e := explain.FindEvidence(&recording.Recording{History: c.events}, c.v, c.all)
		var got []string
		for i := range c.all {
			if q := &c.all[i]; slices.Contains(e.Shown, q) {
				got = append(got, fmt.Sprint(i, map[bool]string{true: "!"}[q == e.Central]))
			}
		}
		if strings.Join(got, " ") != c.want || !strings.Contains(e.Why, c.remark) {
			t.Errorf("%s: %v with the remark %q, want %s", c.name, got, e.Why, c.want)
		}
	}
}

func TestAStoryHasTheCrashAfterItsRequest(t *testing.T) {
	r := &recording.Recording{Plan: plan.Plan{Brokers: 1}}
	for _, text := range []string{"1s stop n1 for 1s", "1s stop n1 for 1s", "1s failsync n1 for 1s", "1s failsync n1 for 2s", "1s failsync n1 for 3s",
		"2s pause n1 for 1s", "4s pause n1 for 1s", "30s power n1 for 1s"} {
		f, err := faults.ParseFault(text)
		if err != nil {
			t.Fatal(err)
		}
		r.Faults = append(r.Faults, run.Struck{At: f.At, Fault: f, Nodes: []string{"n1"}})
	}
	r.Changes = []checks.FaultEvent{{At: clock.Instant(30 * clock.Second), Kind: checks.PowerFail, Node: 1}}
	r.Exits = []recording.Exit{{At: atSecond(1), Node: 1, Err: errors.New("exit status 1")}}
	brief := ofDescribed(r, checks.Violation{Rule: "EXIT", At: atSecond(40)}).Brief(false, nil)
	steps := xslices.Filter(brief.Steps, func(s explain.Step) bool { return strings.HasPrefix(s.Text, "Fault: ") })
	count := func(word string) int {
		return xslices.Count(steps, func(s explain.Step) bool { return strings.Contains(s.Text, word) })
	}
	if len(steps) != 6 || count("power") != 1 || count("stop") != 1 {
		t.Errorf("%+v", steps)
	}
}

func TestLinesOfAJSONLogDifferByTheirMessage(t *testing.T) {
	printing := func(texts ...string) *recording.Recording {
		lines := xslices.Map(texts, func(text string) recording.Line {
			return recording.Line{At: 2, Node: 1, Kind: world.WarningNote, Text: text}
		})
		return &recording.Recording{Plan: plan.Plan{Brokers: 1}, Log: lines}
	}
	known := explain.Routine{}
	known.Add(printing(`{"time":1,"msg":"slow"}`), clock.Never)
	s := ofDescribed(printing(`{"time":25,"msg":"slow"}`, `{"time":1,"msg":"lost"}`), checks.Violation{Rule: "L3", At: 2}).Brief(false, known)
	if len(s.Log) != 1 || !strings.Contains(s.Log[0].Text, "lost") {
		t.Errorf("%+v", s.Log)
	}
}

func TestAStoppedBrokerHasNotEndedByItself(t *testing.T) {
	status := errors.New("exit status 0")
	for err, want := range map[error]bool{status: true, world.UncleanStop{Err: status}: false} {
		r := &recording.Recording{Plan: plan.Plan{Brokers: 1}, Exits: []recording.Exit{{Node: 1, Err: err}}}
		s := ofDescribed(r, checks.Violation{Rule: "L3", At: 1})
		if got := strings.Contains(s.Text(), "ended by itself"); got != want {
			t.Errorf("%T is told: %v", err, got)
		}
	}
}
