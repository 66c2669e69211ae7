package world

import (
	"trial/checks/wiretap"
	"trial/sim/service/known"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

// recognize names the known problem that explains a failure, if there is one.
func (w *World) recognize(f *ruling.Failure) { f.Recognize(w.Witness, w.running(f.Service)) }

// HasKnownStall reports whether a known bug of a library keeps the services from a record. No wait would end that.
func (w *World) HasKnownStall(x promise.Record) bool {
	s := known.Standstill{Tap: w.Witness.Tap, Now: w.Now(), Replicas: w.running(""), Partition: wiretap.Partition{Topic: x.Topic, Number: x.Partition}, Offset: x.Offset}
	return s.Problem() != nil
}

// running returns the instances of a service that run. "" stands for all services.
func (w *World) running(service string) (replicas []known.Replica) {
	for _, m := range w.Machines {
		if m.Running() && (service == "" || service == m.Service.Name) {
			replicas = append(replicas, known.Replica{Name: m.Name(), Started: m.StartedAt()})
		}
	}
	return replicas
}
