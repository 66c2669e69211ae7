package unittests_test

import (
	"testing"
	"time"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/sequence"
)

func TestWhatExtendsTheWaitForAMissingOutput(t *testing.T) {
	end := func(change func(*sequence.Wait)) time.Duration {
		w := sequence.Wait{Witness: &promise.Witness{Tap: wiretap.New()}}
		change(&w)
		_, end := w.End(0, false)
		return end
	}
	for name, c := range map[string]struct {
		change func(*sequence.Wait)
		longer time.Duration
	}{
		"two turns of a slow service": {func(w *sequence.Wait) { w.Witness.Pace.Effects = 10 * time.Minute }, 20 * time.Minute},
		"new topics":                  {func(w *sequence.Wait) { w.Log.Add(0, faults.Fault{Action: service.AddTopics}, nil) }, rounds.PartitionsNoticed},
		"patience":                    {func(w *sequence.Wait) { w.Patient = true }, sequence.LastWait},
		"no patience with a limit":    {func(w *sequence.Wait) { w.Patient, w.Limit = true, time.Hour }, 0},
	} {
		if got := end(c.change) - end(func(*sequence.Wait) {}); got != c.longer {
			t.Errorf("%s: %v longer, want %v", name, got, c.longer)
		}
	}
}
