package world

import (
	"fmt"

	"trial/checks"
	"trial/engine"
	"trial/internal/xslices"
	"trial/sim/program"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// SkippedFault is a fault of a run that has not happened, or not as it is written.
type SkippedFault struct {
	Seed  uint64 `json:"seed"`
	Round int    `json:"round"`
	Fault string `json:"fault"`
	Why   string `json:"why"`
	// Happened says that it has happened in another way, as without its moment or on only some of its targets.
	Happened bool `json:"happened"`
	Given    bool `json:"given"` // and not generated
}

func (s SkippedFault) String() string {
	what := "did not happen"
	if s.Happened {
		what = "happened in another way"
	}
	return fmt.Sprintf("'%s' of round %d %s: %s", s.Fault, s.Round, what, s.Why)
}

// skippedFaults returns the faults that have not happened as they are written. If the run is not complete, those that still wait do not count.
func (w *World) skippedFaults(complete bool) (list []SkippedFault) {
	for _, in := range w.Injector.Injections {
		if why := in.Reason(complete); why != "" {
			list = append(list, SkippedFault{w.Seed, in.Place.Round, service.WithTime(in.Fault), why, len(in.Hits) > 0, w.Spec.Schedule != nil})
		}
	}
	return list
}

// changed gives a power failure its effect on the files of a machine.
func (w *World) changed(e checks.FaultEvent) {
	if w.Programs != nil {
		w.Programs.Stir()
	}
	if e.Kind == checks.PowerFail {
		if m := w.Machine(w.Stage.NodeName(engine.NodeID(e.Node))); m != nil {
			m.PowerFailed()
		}
	}
}

// AddReplica gives a service another machine.
func (w *World) AddReplica(s *program.Service) {
	m, err := w.Programs.AddMachine(s, s.NextName())
	if err != nil {
		w.Invalid(err)
		return
	}
	w.Machines = append(w.Machines, m)
}

// Invalid ends the run, because a given fault cannot happen.
func (w *World) Invalid(err error) {
	if !w.Over() {
		w.Err = w.Spec.FaultsPlace.Errorf("%v", err)
	}
}

func (w *World) faultEnded(hit promise.Fault) {
	if f := xslices.Find(w.Faults, func(f *promise.Fault) bool { return f.At == hit.At && f.Text == hit.Text }); f != nil {
		f.Ended = hit.Ended
	}
}
