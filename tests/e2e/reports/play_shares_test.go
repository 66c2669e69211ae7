package reports

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/lessons/play"
)

func TestAShareGroupShowsItsRecords(t *testing.T) {
	s := session(t)
	watchUntil(t, s, "2 s", at(2))
	for _, name := range []string{"s-1", "s-2"} {
		command(t, s, play.Command{Do: "share-consumer " + name + " group.id=shipping topics=payments time=700ms max.poll.records=1 share.acquire.mode=record_limit"})
	}
	has := func(f func(play.Shared) bool) func(*play.State) bool {
		return func(s *play.State) bool { return slices.ContainsFunc(s.Groups[1].Positions[0].Records, f) }
	}
	state := watchUntil(t, s, "a record for each member", func(s *play.State) bool {
		return has(func(r play.Shared) bool { return r.Holder == "s-1" })(s) && has(func(r play.Shared) bool { return r.Holder == "s-2" && r.Expires > s.At })(s)
	})
	if g := state.Groups[1]; !state.Shares || g.Protocol != "share" || g.State != "stable" || len(g.Positions[0].Readers) != 2 || g.Positions[0].Lag < 2 {
		t.Errorf("%+v", g)
	}
	command(t, s, play.Command{Do: "set s-1 fails=all"})
	command(t, s, play.Command{Do: "set s-2 fails=all on.failure=reject"})
	watchUntil(t, s, "a second delivery", has(func(r play.Shared) bool { return r.Deliveries == 2 }))
	state = watchUntil(t, s, "an archived record", has(func(r play.Shared) bool { return r.State == "archived" }))
	if m := state.Groups[1].Members; m[0].Released == 0 || m[1].Rejected == 0 || m[0].Rejected+m[1].Released > 0 {
		t.Errorf("%+v", m)
	}
	if !slices.ContainsFunc(state.Events, func(e play.Event) bool { return strings.HasPrefix(e.Text, "s-2 rejects payments-0, offset ") }) {
		t.Errorf("%+v", state.Events)
	}
	command(t, s, play.Command{Do: "close s-2"})
	watchUntil(t, s, "one reader", func(s *play.State) bool { return slices.Equal(s.Groups[1].Positions[0].Readers, []string{"s-1"}) })
	for line, want := range map[string]string{
		"commit s-1": "acknowledges its records by itself", "set s-1 on.failure=renew": "release or reject", "set billing-1 fails=all": "has no fails",
		"share-consumer x group.id=g topics=orders auto.offset.reset=earliest": "config group g share.auto.offset.reset",
		"config group g share.delivery.count.limit=1":                          "at least 2",
	} {
		if err := s.Start(play.Command{Do: line}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}
