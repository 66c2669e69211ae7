package runner

import (
	"testing"

	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/service/spec"
)

func TestAKeptFailureOfARenamedTrialIsNoticed(t *testing.T) {
	p := &spec.Promise{Kind: promise.Once, From: "in", Topic: "out"}
	for _, c := range []struct {
		trial, promise, service string
		stray                   bool
	}{
		{"in to out", p.String(), "", true},
		{"gone.yaml", p.String(), "", true},
		{"kept_test.go", p.String(), "", false}, // a file that exists
		{"a to b", "once from a to b", "", false},
		{"in to out", p.String(), "other", false},
	} {
		e := baseline.Entry{Trial: c.trial, Kind: promise.Lost, Promise: c.promise, Service: c.service}
		x := &trial{spec: &spec.Spec{Promises: []*spec.Promise{p}}, o: Options{Others: baseline.List{e}}}
		if x.isStray(e) != c.stray {
			t.Errorf("%+v", c)
		}
		x.o.Mistakes = baseline.List{e}
		if x.isStray(e) {
			t.Errorf("with a copy: %+v", c)
		}
	}
}

func TestTheRunsOfAKeptFailureAreNoSituationsInTheProgress(t *testing.T) {
	shown := 0
	o := Options{Expect: func(int) {}, Progress: func(n int, _ string) { shown = n }}
	x := &executor{trial: &trial{spec: &spec.Spec{Situations: service.Selection{service.LikelyList}}, o: o},
		search: &search.Search{Situations: &service.Search{Coverage: service.Coverage{{Result: service.Accepted}, {Result: service.NotTried}}}}}
	x.showTried()
	x.progress(4, "")
	if shown != 1 {
		t.Error(shown)
	}
}
