package verdict_test

import (
	"strings"
	"testing"

	"trial/sim/green"
	"trial/sim/service/verdict"
)

type failure struct{}

func (*failure) Breaks() (string, int) { return "once", 1 }

func TestTheShortfallsFollowFromTheRounds(t *testing.T) {
	p, subjects := verdict.Name("once"), map[string]bool{}
	for _, c := range []struct {
		rounds    []verdict.Status // the first is that without faults; "" has no entry
		want      string
		unchecked bool
	}{
		{[]verdict.Status{verdict.Checked, verdict.Checked, verdict.Empty, verdict.Partly}, "", false},
		{[]verdict.Status{verdict.Checked}, "", true},
		{[]verdict.Status{""}, "had nothing to check", true},
		{[]verdict.Status{verdict.Checked, ""}, "had nothing to check under faults", true},
		{[]verdict.Status{verdict.Checked, verdict.Broken}, "violated in every round that checked it", true},
		{[]verdict.Status{verdict.Checked, verdict.Broken, verdict.Checked}, "", false},
		{[]verdict.Status{verdict.Checked, verdict.Suspended}, "only without faults, because every round had a fault that it exempts", true},
		{[]verdict.Status{verdict.Checked, verdict.Suspended, verdict.Checked}, "checked in 1 of 2 rounds; 1 had a fault that it exempts", false},
		{[]verdict.Status{verdict.Checked, verdict.Unreadable, verdict.Checked}, "could not be checked", false},
		{[]verdict.Status{verdict.Checked, verdict.Partly}, "compare the whole result", false},
	} {
		var run verdict.Ruling[*failure]
		for n, s := range c.rounds {
			if s != "" {
				run.Add(verdict.Ruling[*failure]{Account: []verdict.Round{{Promise: p, Number: n, Status: verdict.Checked}, {Promise: p, Number: n, Status: s}}})
			}
		}
		var a verdict.Account[*failure]
		a.Expect(p)
		a.Add("", run, len(c.rounds)-1)
		for _, s := range a.Shortfalls() {
			if subjects[s.Subject] {
				t.Errorf("%v: another case has the subject %q", c.rounds, s.Subject)
			}
			subjects[s.Subject] = true
		}
		got := strings.Join(verdict.Texts(a.Shortfalls()), "; ")
		if (got == "") != (c.want == "") || !strings.HasSuffix(got, c.want) || (run.Unchecked() != "") != c.unchecked {
			t.Errorf("%v: %q, want %q; unchecked: %q", c.rounds, got, c.want, run.Unchecked())
		}
	}
}

func TestOneRunClosesAGapForAll(t *testing.T) {
	open, closed := green.Shortfall{Subject: "field"}, green.Shortfall{Subject: "field", Closed: true}
	for _, order := range [][]green.Shortfall{{open, closed, open}, {closed, open}} {
		var shard, all verdict.Account[*failure]
		for _, s := range order {
			shard.LeaveOut(s)
		}
		all.LeaveOut(open) // of another shard
		for _, s := range shard.AllGaps() {
			all.LeaveOut(s)
		}
		if left := append(shard.Shortfalls(), all.Shortfalls()...); len(left) > 0 {
			t.Errorf("%v leaves %v", order, left)
		}
	}
}
