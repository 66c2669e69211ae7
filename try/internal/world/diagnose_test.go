package world

import (
	"slices"
	"testing"

	"trial/sim/program/supervisor"
	"trial/sim/service/promise"
	"trial/try/internal/verdict"
)

func TestRefusalsExcuseOnlyAServiceThatDoesNotWork(t *testing.T) {
	all := []supervisor.Refusal{{Machine: "db", What: "a"}, {Machine: "app-2", What: "b"}, {Machine: "app-1", What: "b"}}
	for _, c := range []struct {
		f    verdict.Failure
		want []supervisor.Refusal
	}{
		{verdict.Failure{}, all[:2]},
		{verdict.Failure{Failure: promise.Failure{Kind: promise.Crashing, Promise: "no-crash-loop"}, Suspect: []string{"app-1"}}, []supervisor.Refusal{all[2], all[0]}},
		{verdict.Failure{Worked: true}, nil},
		{verdict.Failure{Failure: promise.Failure{Promise: "once"}, Suspect: []string{"app-1"}}, nil},
		{verdict.Failure{Failure: promise.Failure{Kind: promise.Rebalancing, Promise: "no-endless-rebalancing"}}, nil},
	} {
		if got := refusalsBefore(&c.f, all); !slices.Equal(got, c.want) {
			t.Errorf("%+v: %v, want %v", c.f, got, c.want)
		}
	}
}
