package world

import (
	"trial/internal/wiretap"
	"trial/sim/service/known"
	"trial/sim/service/promise"
	"trial/try/internal/verdict"
)

// recognize names the known problem that explains a failure, if there is one. Such a problem only stops work: it loses and repeats nothing.
func (w *World) recognize(f *verdict.Failure) {
	if f.Kind != promise.Lost && f.Kind != promise.Stopped && !f.Missing() {
		return
	}
	s := known.Standstill{Tap: w.Witness.Tap, Now: f.At, Partition: wiretap.Partition{Topic: f.Record.Topic, Number: f.Record.Partition}, Offset: f.Record.Offset}
	for _, m := range w.Machines {
		isOther := f.Service != "" && f.Service != m.Service.Name || f.Kind == promise.Stopped && f.Replica != "" && f.Replica != m.Name()
		if m.Running() && !isOther {
			s.Replicas = append(s.Replicas, known.Replica{Name: m.Name(), Started: m.StartedAt()})
		}
	}
	if p := s.Problem(); p != nil {
		f.ExplainBy(p)
	}
}
