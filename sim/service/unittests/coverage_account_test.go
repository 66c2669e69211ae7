package unittests_test

import (
	"strings"
	"testing"

	"trial/sim/service/coverage"
	"trial/sim/verdict"
)

type brokenOnce struct{}

func (*brokenOnce) Breaks() (string, int) { return "once", 1 }

func TestTheShortfallsFollowFromTheRounds(t *testing.T) {
	p, subjects := coverage.Name("once"), map[string]bool{}
	for _, c := range []struct {
		rounds    []coverage.Status // the first is that without faults; "" has no entry
		want      string
		unchecked bool
	}{
		{[]coverage.Status{coverage.Checked, coverage.Checked, coverage.Empty, coverage.Partly}, "", false},
		{[]coverage.Status{coverage.Checked}, "", true},
		{[]coverage.Status{""}, "had nothing to check", true},
		{[]coverage.Status{coverage.Checked, ""}, "had nothing to check under faults", true},
		{[]coverage.Status{coverage.Checked, coverage.Broken}, "violated in every round that checked it", true},
		{[]coverage.Status{coverage.Checked, coverage.Broken, coverage.Checked}, "", false},
		{[]coverage.Status{coverage.Checked, coverage.Suspended}, "only without faults, because every round had a fault that it exempts", true},
		{[]coverage.Status{coverage.Checked, coverage.Suspended, coverage.Checked}, "checked in 1 of 2 rounds; 1 had a fault that it exempts", false},
		{[]coverage.Status{coverage.Checked, coverage.Unreadable, coverage.Checked}, "could not be checked", false},
		{[]coverage.Status{coverage.Checked, coverage.Partly}, "compare the whole result", false},
	} {
		var run coverage.Ruling[*brokenOnce]
		for n, s := range c.rounds {
			if s != "" {
				run.Add(coverage.Ruling[*brokenOnce]{Account: []coverage.Round{{Promise: p, Number: n, Status: coverage.Checked}, {Promise: p, Number: n, Status: s}}})
			}
		}
		var a coverage.Account[*brokenOnce]
		a.Expect(p)
		a.Add("", run, len(c.rounds)-1)
		for _, s := range a.Shortfalls() {
			if subjects[s.Subject] {
				t.Errorf("%v: another case has the subject %q", c.rounds, s.Subject)
			}
			subjects[s.Subject] = true
		}
		got := strings.Join(coverage.Texts(a.Shortfalls()), "; ")
		if (got == "") != (c.want == "") || !strings.HasSuffix(got, c.want) || (run.Unchecked() != "") != c.unchecked {
			t.Errorf("%v: %q, want %q; unchecked: %q", c.rounds, got, c.want, run.Unchecked())
		}
	}
}

func TestOneRunClosesAGapForAll(t *testing.T) {
	open, closed := verdict.Shortfall{Subject: "field"}, verdict.Shortfall{Subject: "field", Closed: true}
	for _, order := range [][]verdict.Shortfall{{open, closed, open}, {closed, open}} {
		var shard, all coverage.Account[*brokenOnce]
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
