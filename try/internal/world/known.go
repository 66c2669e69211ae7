package world

import (
	"trial/internal/service/known"
	"trial/try/internal/ruling"
)

// recognize names the known problem that explains a failure, if there is one.
func (w *World) recognize(f *ruling.Failure) {
	var replicas []known.Replica
	for _, m := range w.Machines {
		if m.Running() && (f.Service == "" || f.Service == m.Service.Name) {
			replicas = append(replicas, known.Replica{Name: m.Name(), Started: m.StartedAt()})
		}
	}
	f.Recognize(w.Witness, replicas)
}
