package search

import (
	"testing"

	"trial/sim/linux/exits"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
)

func TestAnAcceptedLackOfCommitsCoversItsOtherSymptoms(t *testing.T) {
	never := exits.Warning{Kind: exits.Duplicates, Service: "app", Subject: string(promise.NeverCommitted)}
	stuck := exits.Warning{Kind: exits.StuckCommit, Service: "app", Subject: "orders"}
	handover := exits.Warning{Kind: exits.Duplicates, Service: "app", Subject: string(promise.NoHandoverCommit)}
	for _, c := range []struct {
		accepted, seen exits.Warning
		want           bool
	}{
		{never, stuck, true}, {never, handover, true}, {stuck, handover, true}, {stuck, stuck, true},
		{handover, stuck, false}, {handover, never, false},
		{stuck, exits.Warning{Kind: exits.StuckCommit, Service: "app", Subject: "refunds"}, false},
		{never, exits.Warning{Kind: exits.StuckCommit, Service: "other", Subject: "orders"}, false},
	} {
		p, o := &Plan{}, &Outcome{}
		entry := p.repairEntry(o, c.accepted)
		entry.Accepted = "known"
		p.Mistakes = baseline.List{entry}
		if got := len(p.acceptingRepair(o, c.seen)) > 0; got != c.want {
			t.Errorf("%+v accepts %+v: %v", c.accepted, c.seen, got)
		}
	}
}
