package partlog_test

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/partlog"
)

func TestRulesForExternalClients(t *testing.T) {
	type events = []history.Event
	acked := func(acks int8, offset int64, label history.Label) history.Event {
		return history.Event{Kind: history.SendDone, Outcome: history.OK, Acks: acks, Offset: offset, Label: label}
	}
	read := func(kind history.Kind) func(int64, history.Label, int32) history.Event {
		return func(offset int64, label history.Label, epoch int32) history.Event {
			return history.Event{Kind: kind, Offset: offset, Label: label, LeaderEpoch: epoch}
		}
	}
	got, final := read(history.Delivered), read(history.Dumped)
	end := func(offset int64) history.Event { return history.Event{Kind: history.DumpEnd, Offset: offset} }
	const never = 100
	for _, x := range []struct {
		name   string
		events events
		eraEnd int64
		rules  string
	}{
		{"a retry with two copies", events{got(0, 'a', 1), acked(-1, 1, 'a'), got(1, 'a', 1), final(0, 'a', 1), final(1, 'a', 1), end(2)}, never, ""},
		{"two records at an offset", events{acked(-1, 0, 'a'), got(0, 'b', 1)}, never, "L1"},
		{"two leader epochs", events{acked(-1, 0, 'a'), got(0, 'a', 1), got(0, 'a', 2)}, never, "L1"},
		{"a replaced record", events{acked(-1, 0, 'a'), final(0, 'b', 1), end(1)}, never, "L3"},
		{"a shorter log", events{acked(-1, 1, 'a'), got(1, 'a', 1), end(1)}, never, "L3 L7"},
		{"acks=1", events{acked(1, 0, 'a'), acked(1, 1, 'a'), got(0, 'b', 1), final(0, 'b', 1), end(1)}, never, ""},
		{"acks=1 and delivered", events{acked(1, 0, 'a'), got(0, 'a', 1), end(0)}, never, "L7"},
		{"an unknown result", events{{Kind: history.SendDone, Outcome: history.Info, Acks: -1}, acked(-1, -1, 'a'), end(0)}, never, ""},
		{"retention and compaction", events{acked(-1, 0, 'a'), got(2, 'c', 1), final(1, 'b', 1), end(3)}, never, ""},
		{"an allowed loss", events{acked(-1, 1, 'a'), got(1, 'b', 2), end(1)}, 1, ""},
		{"a loss below an allowed one", events{acked(-1, 0, 'a'), end(0)}, 1, "L3"},
	} {
		var h history.History
		p := checks.Part{Topic: history.TopicID{1}}
		for _, e := range x.events {
			e.Topic, e.Client = p.Topic, 7
			h.Add(e)
		}
		var rules []string
		for _, v := range partlog.CheckExternal(&h, &checks.Allowances{Default: checks.Topic{Name: "t"}, Ends: []checks.EraEnd{{Part: p, Offset: x.eraEnd}}}).Violations() {
			if rules = append(rules, v.Rule); v.Client != 7 || v.Partition != "t-0" {
				t.Errorf("%s: %+v", x.name, v)
			}
		}
		if got := strings.Join(rules, " "); got != x.rules {
			t.Errorf("%s: violations %q, want %q", x.name, got, x.rules)
		}
	}
}
