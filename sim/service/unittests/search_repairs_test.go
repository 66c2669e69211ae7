package unittests_test

import (
	"testing"

	"trial/sim/linux/exits"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/service/search"
)

func TestAnAcceptedLackOfCommitsCoversItsOtherSymptoms(t *testing.T) {
	never := exits.Warning{Kind: exits.Duplicates, Service: "app", Subject: string(promise.NeverCommitted)}
	stuck := exits.Warning{Kind: exits.StuckCommit, Service: "app", Subject: "orders"}
	handover := exits.Warning{Kind: exits.Duplicates, Service: "app", Subject: string(promise.NoHandoverCommit)}
	offers := func(w exits.Warning, accepted ...baseline.Entry) []search.Offer {
		x := &script{habit: only(works), after: func(o *search.Outcome) { o.Warnings = []exits.Warning{w} }}
		return x.search(t.Context(), search.Plan{Mistakes: accepted}).Offers
	}
	for _, c := range []struct {
		accepted, seen exits.Warning
		want           bool
	}{
		{never, stuck, true}, {never, handover, true}, {stuck, handover, true}, {stuck, stuck, true},
		{handover, stuck, false}, {handover, never, false},
		{stuck, exits.Warning{Kind: exits.StuckCommit, Service: "app", Subject: "refunds"}, false},
		{never, exits.Warning{Kind: exits.StuckCommit, Service: "other", Subject: "orders"}, false},
	} {
		entry := offers(c.accepted)[0].Entry
		entry.Accepted = "known"
		if got := len(offers(c.seen, entry)) == 0; got != c.want {
			t.Errorf("%+v accepts %+v: %v", c.accepted, c.seen, got)
		}
	}
}
