package internal_test

import (
	"slices"
	"testing"

	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

func TestAToleratedLossDoesNotHideARepetition(t *testing.T) {
	r, p := observed(t, "once: {topic: out}")
	f := r.Flow(p, "", records("a b c d").By(promise.Key), []promise.Effect{{ID: "a"}, {ID: "c"}, {ID: "c"}})
	ids := f.Tolerated(func(x *ruling.Failure) bool { return x.Kind == promise.Lost })
	if !slices.Equal(ids, []string{"b", "d"}) {
		t.Errorf("%q", ids)
	}
}

func TestEachLostRecordIsExamined(t *testing.T) {
	r, p := observed(t, "once: {topic: out}")
	f := r.Flow(p, "", records("a b c").By(promise.Key), []promise.Effect{{ID: "a"}})
	ids := f.Tolerated(func(x *ruling.Failure) bool { return x.Record.ID() == "b" })
	if !slices.Equal(ids, []string{"b"}) {
		t.Errorf("%q", ids)
	}
}
