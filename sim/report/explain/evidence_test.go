package explain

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
	"trial/sim/report/recording"
)

func TestEvidenceShowsTheRequestsThatMatter(t *testing.T) {
	type requests = []recording.Request
	const silent = -100 // as a code: no response
	ms := func(n int) clock.Instant { return clock.Instant(clock.Ms(int64(n))) }
	for _, c := range []struct {
		name   string
		all    requests // one in each millisecond
		events []history.Event
		find   func(*evidence)
		want   string // their positions, with ! for the central one
		remark string
	}{
		{name: "an exit with two requests", find: (*evidence).unanswered, want: "1 2",
			all: requests{{API: "Fetch", Code: silent}, {API: "JoinGroup", Code: silent}, {API: "Produce", Code: silent}}},
		{name: "an exit with one request", find: (*evidence).unanswered, want: "2!",
			all: requests{{API: "Fetch", Code: silent}, {API: "Produce"}, {API: "JoinGroup", Code: silent}}},
		{name: "an error that passes", find: (*evidence).standstill, want: "0!",
			all: requests{{API: "JoinGroup", Code: 15}, {API: "Fetch"}, {API: "Fetch"}, {API: "Fetch", Code: 70}}},
		{name: "a topic that is lost", find: (*evidence).standstill, want: "3!", remark: "2 times",
			all: requests{{API: "Metadata", Topic: "t", Code: 3}, {API: "Metadata", Partition: "t-0"}, {API: "Metadata", Topic: "t", Code: 3}, {API: "Metadata", Topic: "t", Code: 3}}},
		{name: "two owners", find: (*evidence).standstill, want: "0 1!",
			all:    requests{{API: "SyncGroup"}, {API: "SyncGroup", From: 1}, {API: "Fetch", Code: 70}},
			events: []history.Event{{Kind: history.Assigned, Group: 1, Client: 101, At: ms(5)}, {Kind: history.Assigned, Group: 1, Client: 102, At: ms(6)}}},
		{name: "a commit of another group", want: "1!", find: func(e *evidence) {
			e.v.Rule, e.v.Seq, e.v.Cited = "G6", 2, []int64{1}
			e.cited()
		},
			all:    requests{{API: "OffsetCommit"}, {API: "OffsetFetch"}},
			events: []history.Event{{Seq: 1, Kind: history.CommitInvoked, Group: 2, Client: 101, At: ms(1)}, {Seq: 2, Kind: history.GroupOffset, Group: 1, Client: 101, At: ms(5)}}},
		{name: "a truncation", find: func(e *evidence) { e.central = e.requestOf(&e.r.History[0]) }, want: "0! 1",
			all:    requests{{API: "OffsetForLeaderEpoch"}, {API: "ListOffsets"}},
			events: []history.Event{{Kind: history.Positioned, Why: history.WhyTruncation, Client: 101, At: ms(5)}}},
		{name: "the commit of a successor", find: func(e *evidence) { e.nextEnd(&e.all[0]) }, want: "2 3",
			all: requests{{API: "Produce"}, {API: "EndTxn", Producer: 7}, {API: "InitProducerID"}, {API: "EndTxn"}, {API: "EndTxn"}}},
		{name: "a producer id that is used again", find: func(e *evidence) { e.sameNumbers(&e.all[2]) }, want: "0", remark: "same producer id",
			all: requests{{Records: []history.RecordID{1}}, {Records: []history.RecordID{2}}, {Records: []history.RecordID{2}}}},
	} {
		for i := range c.all {
			q := &c.all[i]
			q.From, q.At, q.Answered = 101+q.From, ms(i+1), ms(i+1)
			if q.Code == silent {
				q.Code, q.Answered = 0, 0
			}
		}
		e := &evidence{r: &recording.Recording{History: c.events}, v: checks.Violation{At: ms(10), Client: 101, Group: "g1"}, all: c.all}
		c.find(e)
		var got []string
		for i := range e.all {
			if q := &e.all[i]; slices.Contains(e.shown, q) {
				got = append(got, fmt.Sprint(i, chosen(q == e.central, "!", "")))
			}
		}
		if strings.Join(got, " ") != c.want || !strings.Contains(e.why, c.remark) {
			t.Errorf("%s: %v with the remark %q, want %s", c.name, got, e.why, c.want)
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
	steps := (&teller{r: r}).faultsNear(&evidence{r: r}, clock.Instant(clock.Second), clock.Never)
	steps = xslices.Filter(steps, func(s Step) bool { return !s.detail })
	count := func(word string) int {
		return xslices.Count(steps, func(s Step) bool { return strings.Contains(s.Text, word) })
	}
	if len(steps) != briefFaults || count("power") != 1 || count("stop") != 1 {
		t.Errorf("%+v", steps)
	}
}

func TestLinesOfAJSONLogDifferByTheirMessage(t *testing.T) {
	kind := kindOfLine(`{"time":1,"msg":"slow"}`)
	if kind != kindOfLine(`{"time":25,"msg":"slow"}`) || kind == kindOfLine(`{"time":1,"msg":"lost"}`) {
		t.Error(kind)
	}
}

func TestAStoppedBrokerHasNotEndedByItself(t *testing.T) {
	status := errors.New("exit status 0")
	for err, want := range map[error]bool{status: true, world.UncleanStop{Err: status}: false} {
		r := &recording.Recording{Plan: plan.Plan{Brokers: 1}, Exits: []recording.Exit{{Node: 1, Err: err}}}
		if got := (&teller{r: r}).firstExit(clock.Never) != nil; got != want {
			t.Errorf("%T is told: %v", err, got)
		}
	}
}
