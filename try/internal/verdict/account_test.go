package verdict

import (
	"strings"
	"testing"

	"trial/sim/service/promise"
	"trial/try/internal/spec"
)

func TestTheShortfallsFollowFromTheRounds(t *testing.T) {
	p := &spec.Promise{Kind: promise.Once, From: "in", Topic: "out"}
	for _, c := range []struct {
		rounds    []Status // the first is that without faults; "" has no entry
		want      string
		unchecked bool
	}{
		{[]Status{Checked, Checked, Empty, Partly}, "", false},
		{[]Status{Checked}, "", true},
		{[]Status{""}, "had nothing to check", true},
		{[]Status{Checked, ""}, "had nothing to check under faults", true},
		{[]Status{Checked, Broken}, "was broken in each round that checked it", true},
		{[]Status{Checked, Broken, Checked}, "", false},
		{[]Status{Checked, Suspended}, "checked only without faults", true},
		{[]Status{Checked, Suspended, Checked}, "checked in 1 of 2 rounds, and suspended in 1", false},
		{[]Status{Checked, Unreadable, Checked}, "could not be checked", false},
		{[]Status{Checked, Partly}, "compared as a whole", false},
	} {
		var run Ruling
		for n, s := range c.rounds {
			if s != "" {
				run.Add(Ruling{Account: []Round{{Promise: p, Number: n, Status: Checked}, {Promise: p, Number: n, Status: s}}})
			}
		}
		a := NewAccount([]*spec.Promise{p})
		a.Add("", run, len(c.rounds)-1)
		got := strings.Join(a.Shortfalls(), "; ")
		if (got == "") != (c.want == "") || !strings.HasSuffix(got, c.want) || (run.Unchecked() != "") != c.unchecked {
			t.Errorf("%v: %q, want %q; unchecked: %q", c.rounds, got, c.want, run.Unchecked())
		}
	}
}
