package world

import (
	"cmp"

	"trial/faults"
	"trial/sim/service"
)

// rejectWrongLines rejects a given fault whose line is no statement of the user. Only the end of a run tells that, because a program may
// load a file late.
func (w *World) rejectWrongLines() {
	for _, in := range w.Injector.Injections {
		if w.Spec.Schedule == nil || w.Over() && len(in.Hits) == 0 {
			continue
		}
		for _, moment := range []faults.RequestFault{in.Request, in.Until} {
			if moment.Kind != faults.LineReached {
				continue
			}
			m := w.Machine(cmp.Or(moment.Of, in.Left[0].Node))
			if m == nil {
				continue
			}
			if err := m.CheckLine(moment.Text); err != nil {
				w.outcome.Failure, w.outcome.Err = nil, w.Spec.FaultsPlace.Errorf("fault %q: %v", service.WithTime(in.Fault), err)
				return
			}
		}
	}
}
