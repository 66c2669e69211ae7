package internal_test

import (
	"slices"
	"testing"

	"trial/sim/linux/supervisor"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

func TestRefusalsExcuseOnlyAServiceThatDoesNotWork(t *testing.T) {
	all := []supervisor.Refusal{{Machine: "db", What: "a"}, {Machine: "app-2", What: "b"}, {Machine: "app-1", What: "b"}}
	for _, c := range []struct {
		f    ruling.Failure
		want []supervisor.Refusal
	}{
		{ruling.Failure{}, all[:2]},
		{ruling.Failure{Failure: promise.Failure{Kind: promise.Crashing, Promise: "no-crash-loop"}, Suspect: []string{"app-1"}}, []supervisor.Refusal{all[2], all[0]}},
		{ruling.Failure{Worked: true}, nil},
		{ruling.Failure{Failure: promise.Failure{Promise: "once"}, Suspect: []string{"app-1"}}, nil},
		{ruling.Failure{Failure: promise.Failure{Kind: promise.Rebalancing, Promise: "no-endless-rebalancing"}}, nil},
	} {
		if got := world.RefusalsBefore(&c.f, all); !slices.Equal(got, c.want) {
			t.Errorf("%+v: %v, want %v", c.f, got, c.want)
		}
	}
}
