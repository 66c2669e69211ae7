package runner

import (
	"testing"

	"trial/sim/service"
	"trial/try/internal/world"
)

func TestFailuresWithOneMistakeAreReportedOnce(t *testing.T) {
	tr := &trial{spec: stand{}.spec(t)}
	of := func(key, faults string) mistake {
		schedule, err := service.ParseSchedule(faults, tr.spec.CheckFault)
		if err != nil {
			t.Fatal(err)
		}
		var o outcome
		o.Failure = &world.Failure{Key: key}
		return tr.mistakeOf(&o, schedule)
	}
	known := of("lost", "1s kill app-1 for 1s")
	for name, c := range map[string]struct {
		mistake
		same bool
	}{
		"another end of a replica": {of("lost", "2s power app-2 for 3s"), true},
		"further faults":           {of("lost", "0s cut app-1 | n1 for 9s; 2s kill app-1 for 1s"), true},
		"no replica ends":          {of("lost", "0s cut app-1 | n1 for 9s"), false},
		"another failure":          {of("twice", "1s kill app-1 for 1s"), false},
		"another advice":           {mistake{"lost", "x", known.families}, false},
	} {
		if got := known.explains(c.mistake); got != c.same {
			t.Errorf("%s: the same mistake: %v, want %v", name, got, c.same)
		}
	}
}
