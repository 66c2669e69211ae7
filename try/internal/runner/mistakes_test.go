package runner

import (
	"testing"

	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

func TestFailuresWithOneMistakeAreReportedOnce(t *testing.T) {
	tr := &trial{spec: stand{faults: "1s kill app-2 for 1s"}.spec(t)}
	of := func(kind promise.Symptom, faults string) promise.Mistake {
		schedule, err := service.ParseSchedule(faults, tr.spec.CheckFault)
		if err != nil {
			t.Fatal(err)
		}
		var o outcome
		o.Failure = &ruling.Failure{Failure: promise.Failure{Kind: kind}}
		return tr.mistakeUnder(&o, schedule)
	}
	known := of(promise.Lost, "1s kill app-1 for 1s")
	for name, c := range map[string]struct {
		mistake promise.Mistake
		same    bool
	}{
		"another end of a replica": {of(promise.Lost, "2s power app-2 for 3s"), true},
		"further faults":           {of(promise.Lost, "0s cut app-1 | n1 for 9s; 2s kill app-1 for 1s"), true},
		"no replica ends":          {of(promise.Lost, "0s cut app-1 | n1 for 9s"), false},
		"another failure":          {of(promise.Repeated, "1s kill app-1 for 1s"), false},
	} {
		if got := known.Explains(c.mistake); got != c.same {
			t.Errorf("%s: the same mistake: %v, want %v", name, got, c.same)
		}
	}
}
