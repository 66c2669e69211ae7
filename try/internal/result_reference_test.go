package internal_test

import (
	"errors"
	"slices"
	"testing"

	"trial/sim/service/promise"
	"trial/try/internal/result"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

func TestAnErrandRunsOnceAndKeepsItsFailure(t *testing.T) {
	runs := 0
	c := result.NewReader(world.New(t.Context(), world.Config{}), nil, nil, &result.References{}, func(e result.Errand) (*result.Reference, *world.Outcome) {
		runs++
		if e.Seed == 2 {
			return nil, &world.Outcome{Ruling: ruling.Ruling{Failure: &ruling.Failure{Failure: promise.Failure{Headline: "app-1 has ended", Story: promise.Story{Facts: []promise.Remark{{Text: "its story"}}}}}}}
		}
		return &result.Reference{Chatty: true}, &world.Outcome{}
	})
	for range 2 {
		passed, failed := c.Refer(result.Errand{Seed: 1}), c.Refer(result.Errand{Seed: 2})
		if !passed.Chatty || failed.Err == nil || failed.Err.Error() != "app-1 has ended" {
			t.Errorf("%+v and %+v", passed, failed)
		}
	}
	if runs != 2 {
		t.Errorf("%d runs for two errands", runs)
	}
}

func TestOnlyReferencesWithTheSameAnswersAreAlike(t *testing.T) {
	first, same := &result.Reference{Answers: map[int]string{1: ""}}, &result.Reference{Answers: map[int]string{1: ""}}
	got := result.Alike(first, &result.Reference{Answers: map[int]string{1: "status 500"}}, same, &result.Reference{Answers: first.Answers, Err: errors.New("failed")})
	if !slices.Equal(got, []*result.Reference{first, same}) {
		t.Errorf("%+v", got)
	}
}
