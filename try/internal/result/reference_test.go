package result

import (
	"errors"
	"slices"
	"testing"

	"trial/sim/service/promise"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

func TestAnErrandRunsOnceAndKeepsItsFailure(t *testing.T) {
	runs := 0
	c := &Reader{w: world.New(t.Context(), world.Config{}), refs: &References{}, play: func(e Errand) (*Reference, *world.Outcome) {
		runs++
		if e.Seed == 2 {
			return nil, &world.Outcome{Ruling: ruling.Ruling{Failure: &ruling.Failure{Failure: promise.Failure{Headline: "app-1 has ended", Story: promise.Story{Facts: []promise.Remark{{Text: "its story"}}}}}}}
		}
		return &Reference{chatty: true}, &world.Outcome{}
	}}
	for range 2 {
		passed, failed := c.refer(Errand{Seed: 1}), c.refer(Errand{Seed: 2})
		if !passed.chatty || failed.err == nil || failed.err.Error() != "app-1 has ended" {
			t.Errorf("%+v and %+v", passed, failed)
		}
	}
	if runs != 2 {
		t.Errorf("%d runs for two errands", runs)
	}
}

func TestOnlyReferencesWithTheSameAnswersAreAlike(t *testing.T) {
	first, same := &Reference{answers: map[int]string{1: ""}}, &Reference{answers: map[int]string{1: ""}}
	got := alike(first, &Reference{answers: map[int]string{1: "status 500"}}, same, &Reference{answers: first.answers, err: errors.New("failed")})
	if !slices.Equal(got, []*Reference{first, same}) {
		t.Errorf("%+v", got)
	}
}
