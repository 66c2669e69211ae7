package sequence

import (
	"testing"
	"time"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
)

func TestWhatExtendsTheWaitForAMissingOutput(t *testing.T) {
	end := func(change func(*Wait)) time.Duration {
		w := Wait{Witness: &promise.Witness{Tap: wiretap.New()}}
		change(&w)
		_, end := w.End(0, false)
		return end
	}
	for name, c := range map[string]struct {
		change func(*Wait)
		longer time.Duration
	}{
		"two turns of a slow service": {func(w *Wait) { w.Witness.Pace.Effects = 10 * time.Minute }, 20 * time.Minute},
		"new topics":                  {func(w *Wait) { w.Log.Add(0, faults.Fault{Action: service.AddTopics}, nil) }, rounds.PartitionsNoticed},
		"patience":                    {func(w *Wait) { w.Patient = true }, LastWait},
		"no patience with a limit":    {func(w *Wait) { w.Patient, w.Limit = true, time.Hour }, 0},
	} {
		if got := end(c.change) - end(func(*Wait) {}); got != c.longer {
			t.Errorf("%s: %v longer, want %v", name, got, c.longer)
		}
	}
}
