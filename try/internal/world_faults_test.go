package internal_test

import (
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
	"trial/try/internal/world"
)

func TestFaultsThatHaveNotHappenedAsWrittenAreListed(t *testing.T) {
	given, err := service.ParseSchedule("1s kill app-1 for 5s; 2s kill app-1 for 1s; 3s stall app-1 for 1s / 1s kill db after commit for 1s",
		func(string, faults.Fault) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	w, hit := &world.World{Config: world.Config{Spec: &spec.Spec{Schedule: given}, Seed: 7}}, promise.Faults{{}}
	w.Injector.Injections = []*rounds.Injection{
		{Fault: given[0][0], Place: service.Place{Round: 1}, Hits: hit},
		{Fault: given[0][1], Place: service.Place{Round: 1}, Why: []string{"it is down"}},
		{Fault: given[0][2], Place: service.Place{Round: 1}},
		{Fault: given[1][0], Place: service.Place{Round: 2}, Hits: hit, Why: []string{"no moment"}},
	}
	want := []world.SkippedFault{
		{Seed: 7, Round: 1, Fault: "2s kill app-1 for 1s", Why: "it is down", Given: true},
		{Seed: 7, Round: 2, Fault: "1s kill db after commit for 1s", Why: "no moment", Happened: true, Given: true},
	}
	if early := w.SkippedFaults(false); !slices.Equal(early, want) {
		t.Errorf("%+v, want %+v", early, want)
	}
	if all := w.SkippedFaults(true); len(all) != 3 || all[1].Happened || !strings.Contains(all[1].Why, "did not fire") {
		t.Errorf("a complete run must also list the fault that still waits: %+v", all)
	}
}
